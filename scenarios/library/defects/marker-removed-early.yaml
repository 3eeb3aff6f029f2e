name: marker-removed-early
description: |-
  The cleaner removes a commit marker that begins a new segment, although the transaction's records remain in the
  segment before it. A replica that is rebuilt from this log gives them the outcome of the producer's next marker. With
  the fix, the cleaner remembers open transactions across segments.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper: {servers: {1: zk1}}
  kafka:
    version: fixed
    defects: [marker-removed-early]
    options:
      log.cleaner.backoff.ms: 1000
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
    brokers: {1: kafka1}

workload:
  topics:
    - name: accounts
      assignment: [[1]]
      options: {cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01, segment.bytes: 1200, delete.retention.ms: 20000}
  records_per_second: 10
  record_size: 1100B
  producers: [{host: app, transactions: true}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 30s, quiet_hold: 5s}

schedule:
  faults: []

demonstrates: {law: R-COMPACT-EQUAL, within: 1}
