name: expiry-retry-ends-session
description: |-
  A member that has just rejoined is expired again. Its session ends while the coordinator cannot replicate, so that write
  times out and is retried. The retry replaces the timer of the new session. With the fix, the new timer stays.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    controller: {site: london}
    app: {site: london}
    reader: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [expiry-retry-ends-session]
    options:
      offsets.topic.num.partitions: 1
      offsets.topic.replication.factor: 2
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.session.timeout.ms: 10000
    controllers: {101: controller}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - {name: orders, assignment: [[1, 2]]}
  records_per_second: 4
  admin: app
  producers: [{host: app}]
  consumers:
    - {host: reader, group: billing, options: {group.protocol: consumer, auto.offset.reset: earliest}}

phases: {faults: 30s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 1s, for: 10s, fault: pause, process: consumer-london-1}
    - {at: 2s, for: 25s, fault: cut, between: [kafka1, kafka2]}

demonstrates: {law: G-MEMBER-FENCING-CORRECT, within: 4}
