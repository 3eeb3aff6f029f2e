name: offsets-expire-on-load
description: |-
  A restarted coordinator removes offsets that are seconds old. The brokers still write the offset format of Kafka 2.0,
  and the producer is down, so the group commits nothing new. With the fix, loaded offsets have no expiry time.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    zk1: {site: london}
    app: {site: london}
    billing: {site: london}

cluster:
  zookeeper: {servers: {1: zk1}}
  kafka:
    version: fixed
    defects: [offsets-expire-on-load]
    options:
      offsets.topic.num.partitions: 1
      offsets.topic.replication.factor: 1
      offsets.retention.check.interval.ms: 1000
      inter.broker.protocol.version: "2.0"
    brokers: {1: kafka1}

workload:
  topics: [{name: orders, assignment: [[1]]}]
  records_per_second: 5
  producers: [{host: app}]
  consumers:
    - {host: billing, group: billing, options: {enable.auto.commit: false}}

phases: {faults: 30s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 0s, for: 25s, fault: kill, process: producer-london-1}
    - {at: 2s, for: 5s, fault: stop, process: broker1}

demonstrates: {law: G-OFFSET-RETAINED, within: 1}
