name: abort-escapes-fencing
description: |-
  A new producer never takes over a transactional.id from a busy old one. Each InitProducerId aborts the old producer's
  transaction, and has to be retried. Meanwhile the old producer aborts too, which gives it the new epoch, and begins
  another transaction. Neither commits anything. With the fix, that abort fails with PRODUCER_FENCED.

topology:
  sites: [london]
  hosts:
    kafka: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [abort-escapes-fencing]
    options: {transaction.state.log.replication.factor: 1, transaction.state.log.min.isr: 1}
    controllers: {1: kafka}
    brokers: {1: kafka}

workload:
  topics: 1
  partitions: 5
  replication_factor: 1
  records_per_second: 50
  producers:
    - host: app
      transactions: {id: writer, abort: 50%, on_fatal: stop}
    - host: app
      transactions: {id: writer, abort: 50%, on_fatal: stop, calls: [{at: 1245ms, call: init}]}
  consumers: []

phases: {faults: 10s, quiet_hold: 25s}

schedule: {faults: []}

demonstrates: {law: L-PRODUCE, within: 8}
