name: assignment-on-wall-clock
description: |-
  A group stops consuming after its coordinator's clock is corrected. It gets an assignment while that clock is an hour
  ahead, and the next one is not due before a second after that time. A consumer that restarts therefore gets no
  partitions. With the fix, an assignment from the future delays no other.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    controller: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [assignment-on-wall-clock]
    options:
      offsets.topic.num.partitions: 1
      offsets.topic.replication.factor: 1
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.session.timeout.ms: 10000
    controllers: {101: controller}
    brokers: {1: kafka1}

workload:
  topics:
    - {name: orders, assignment: [[1]]}
  records_per_second: 1
  admin: app
  producers: [{host: app}]
  consumers:
    - {host: app, group: billing, options: {group.protocol: consumer, auto.offset.reset: earliest}}

phases: {faults: 30s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 1s, for: 20s, fault: clock-jump, host: kafka1, by: 1h}
    - {at: 2s, for: 1s, fault: kill, process: consumer-london-1}
    - {at: 25s, for: 1s, fault: kill, process: consumer-london-1}

demonstrates: {law: L-GROUP-STABLE, within: 1}
