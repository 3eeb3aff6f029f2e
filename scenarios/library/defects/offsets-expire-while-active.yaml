name: offsets-expire-while-active
description: |-
  A running group loses the offset of an idle partition. It commits only after it has read records, and the producer is
  down for longer than `offsets.retention.minutes`. With the fix, the offsets of subscribed topics never expire.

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
    defects: [offsets-expire-while-active]
    options:
      offsets.topic.num.partitions: 1
      offsets.topic.replication.factor: 1
      offsets.retention.check.interval.ms: 1000
      offsets.retention.minutes: 1
    brokers: {1: kafka1}

workload:
  topics: [{name: orders, assignment: [[1]]}]
  records_per_second: 5
  producers: [{host: app}]
  consumers:
    - {host: billing, group: billing, options: {enable.auto.commit: false}}

phases: {faults: 75s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 0s, for: 70s, fault: kill, process: producer-london-1}

demonstrates: {law: G-OFFSET-RETAINED, within: 1}
