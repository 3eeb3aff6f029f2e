name: leader-resumes-same-epoch
description: |-
  A restarted Raft leader resumes its epoch with a shorter log. The active controller's host loses power while its
  disk is slow, and is back before the others notice. It has lost its last record, which the others have. It keeps
  leading in the same epoch and writes a different record at that offset. With the fix, it resigns and can only be
  elected in a new epoch.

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
    defects: [leader-resumes-same-epoch]
    controllers: {101: controller1, 102: controller2, 103: controller3}
    # The others wait until its host is back.
    options: {default.replication.factor: 3, min.insync.replicas: 2, controller.quorum.fetch.timeout.ms: 20000}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 20
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 40s, faults: 40s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 5s, for: 20s, fault: slow-disk, host: host-of controller, sync: 300ms}
    - {at: 10s, for: 1s, fault: host-crash, host: host-of controller, unsynced: lose}

demonstrates: {law: C-ONE-PER-EPOCH, within: 1}
