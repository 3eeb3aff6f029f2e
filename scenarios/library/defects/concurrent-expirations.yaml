name: concurrent-expirations
description: |-
  Two broker sessions that expire together leave a fenced broker in the ISR. Frankfurt is partitioned, and then the
  active controller dies. Its successor gives every broker a new session, so those of Frankfurt's two brokers expire
  at the same instant. Each is removed from the ISRs as if the other were still there, so removing the second puts the
  first back. Since 3.0, brokers are fenced one at a time.

topology:
  sites: [london, frankfurt]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: frankfurt}
    kafka4: {site: frankfurt}
    controller1: {site: london}
    controller2: {site: london}
    controller3: {site: london}
    app: {site: london}
  links:
    - {between: [london, frankfurt], delay: 8ms}

cluster:
  kafka:
    mode: kraft
    defects: [concurrent-expirations]
    controllers: {101: controller1, 102: controller2, 103: controller3}
    options: {default.replication.factor: 4, min.insync.replicas: 2}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3, 4: kafka4}

workload:
  topics: 1
  partitions: 4
  replication_factor: 4
  records_per_second: 20
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 50s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 5s, for: 40s, fault: cut, between: [london, frankfurt]}
    - {at: 6s, for: 5s, fault: kill, process: controller}

demonstrates: {law: C-EPOCH-MONOTONIC, within: 4}
