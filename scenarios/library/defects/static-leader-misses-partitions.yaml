name: static-leader-misses-partitions
description: |-
  A group never reads a partition that was added while its static leader restarted. The leader returns without a
  rebalance, and takes the topic's new size for the one that it had assigned. With the fix, the coordinator rebalances.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    quorum: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [static-leader-misses-partitions]
    options: {offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1}
    controllers: {101: quorum}
    brokers: {1: kafka1}

workload:
  topics:
    - {name: orders, assignment: [[1]]}
  records_per_second: 4
  admin: app
  producers: [{host: app}]
  consumers:
    - host: app
      group: billing
      options: {auto.offset.reset: earliest, group.instance.id: billing-1}

phases: {faults: 15s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 1s, for: 10s, fault: kill, process: consumer-london-1}
  steps:
    - {at: 3s, step: add-partitions, topic: orders, count: 2}

demonstrates: {law: L-GROUP-STABLE, within: 1}
