name: compaction-outruns-replica
description: |-
  Deleted keys come back on a replica. Broker 2 is isolated for longer than `delete.retention.ms`, which
  is scaled down from a day. It keeps its old records, fetches across the gaps where their tombstones were, and rejoins
  the ISR. With Faultline's fix, it still receives the tombstones.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper: {servers: {1: zk1}}
  kafka:
    version: fixed
    defects: [compaction-outruns-replica]
    options:
      log.cleaner.backoff.ms: 1000
      replica.lag.time.max.ms: 5000
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - name: accounts
      assignment: [[1, 2]]
      options: {cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01, segment.ms: 1000, delete.retention.ms: 5000}
  records_per_second: 10
  producers: [{host: app, options: {record.keys: 200, record.tombstone.ratio: 0.3}}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 55s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 5s, for: 45s, fault: cut, between: [kafka2, [kafka1, zk1]]}

demonstrates: {law: R-COMPACT-EQUAL, within: 1}
