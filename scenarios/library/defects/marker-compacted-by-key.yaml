name: marker-compacted-by-key
description: |-
  A record whose key is the 32-bit integer 1 overwrites the commit markers before it, because their keys have the same
  bytes. With the fix, the cleaner never compares the keys of markers.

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
    defects: [marker-compacted-by-key]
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
      options: {cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01, segment.ms: 30000}
  records_per_second: 10
  producers: [{host: app, transactions: true, options: {record.keys: 50}}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 30s, quiet_hold: 5s}

schedule:
  faults: []

demonstrates: {law: R-COMPACT-EQUAL, within: 1}
