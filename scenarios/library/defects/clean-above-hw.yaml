name: clean-above-hw
description: |-
  A replica loses committed values to records that are never committed. Broker 1 is cut off while it leads, takes acks=1
  writes, and cleans its log with them. As a follower, it then truncates those writes. With the fix, the cleaner stops
  at the high watermark.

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
    defects: [clean-above-hw]
    options:
      log.cleaner.backoff.ms: 1000
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - name: accounts
      assignment: [[1, 2]]
      options: {cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01, segment.ms: 1000}
  records_per_second: 10
  producers: [{host: app, options: {record.keys: 200, acks: 1, enable.idempotence: false}}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 40s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 5s, for: 30s, fault: cut, between: [kafka1, [kafka2, zk1]]}

demonstrates: {law: R-COMPACT-EQUAL, within: 1}
