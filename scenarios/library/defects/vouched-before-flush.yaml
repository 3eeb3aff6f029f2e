name: vouched-before-flush
description: |-
  KRaft voters acknowledge records before flushing them. All controllers lose power at once, and the committed
  metadata was only in their page caches, so they elect a leader that knows nothing of the cluster. With the fix, each
  voter flushes what it has fetched before it fetches more.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    controller1: {site: london}
    controller2: {site: london}
    controller3: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    defects: [vouched-before-flush]
    controllers: {101: controller1, 102: controller2, 103: controller3}
    options: {default.replication.factor: 3, min.insync.replicas: 2}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 20
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 40s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 10s, for: 5s, fault: host-crash, host: controller1, unsynced: lose}
    - {at: 10s, for: 5s, fault: host-crash, host: controller2, unsynced: lose}
    - {at: 10s, for: 5s, fault: host-crash, host: controller3, unsynced: lose}

demonstrates: {law: K-LEADER-COMPLETE, within: 2}
