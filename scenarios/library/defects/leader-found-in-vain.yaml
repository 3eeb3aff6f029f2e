name: leader-found-in-vain
description: |-
  A broker stops receiving metadata after a brief partition from the quorum leader. Only one of three controllers is a
  bootstrap server. Broker 1 cannot reach the leader for 5 s, asks the bootstrap controller, and learns who leads. It
  keeps asking that controller anyway, so it never learns what happens to broker 3. With the fix, it returns to the
  leader.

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
    defects: [leader-found-in-vain]
    controllers: {101: controller1, 102: controller2, 103: controller3}
    initial_controllers: [101, 102, 103]
    bootstrap_controllers: [101]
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
    - {at: 5s, for: 5s, fault: cut, between: [kafka1, host-of controller]}
    - {at: 15s, for: 15s, fault: kill, process: broker3}

demonstrates: {law: L-METADATA-CONVERGES, within: 6}
