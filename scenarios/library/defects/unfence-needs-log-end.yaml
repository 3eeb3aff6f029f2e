name: unfence-needs-log-end
description: |-
  A restarted broker stays fenced in an idle cluster. The controller writes a record twice a second, and brokers only
  learn from it that the previous one is committed, so the broker is always one record behind. With the fix, it only
  needs to catch up to its own registration.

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
    # From 4.1, brokers learn of commits immediately.
    version: 3.9.1
    defects: [unfence-needs-log-end]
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

phases: {warm_up: 20s, faults: 20s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 5s, for: 1s, fault: kill, process: broker1}

demonstrates: {law: L-ALL-REGISTERED, within: 8}
