name: marker-skipped-at-start
description: |-
  A committed transaction hangs after both brokers have restarted. Its marker waits for broker 2, which is stopped.
  The coordinator returns first and becomes the controller. It loads the transaction before it has heard of the offline
  partition, takes that for deleted, and skips the marker. With Faultline's fix, it waits for the metadata.

topology:
  sites: [london, frankfurt]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    zk1: {site: frankfurt}
    app: {site: london}
  links:
    - {between: [london, frankfurt], delay: 15ms}

cluster:
  zookeeper: {servers: {1: zk1}}
  kafka:
    version: fixed
    # A controller that noticed the restart would send the coordinator all partitions at once.
    defects: [marker-skipped-at-start, unnoticed-restart]
    options:
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - {name: orders, assignment: [[2]]}
  records_per_second: 4
  admin: app
  producers:
    - host: app
      transactions:
        calls:
          - {at: 1s, call: send, partition: orders-0}
          - {at: 5s, call: commit}
  consumers: [{host: app, options: {isolation.level: read_committed, auto.offset.reset: earliest}}]

phases: {faults: 30s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 3s, for: 22s, fault: stop, process: broker2}
    - {at: 8s, for: 5s, fault: stop, process: broker1}
  steps:
    # Broker 1 is the transaction coordinator from here on.
    - {at: 0s, step: reassign, topic: __transaction_state, partitions: 0, replicas: [1]}

demonstrates: {law: T-NO-ORPHAN, within: 1}
