name: commit-before-flush
description: |-
  MirrorMaker loses records by committing offsets before the target acknowledges them. The worker cannot reach one of
  the target brokers, but commits the offsets of the records it has read through the other. It is then killed, and
  resumes past records that never arrived. With the fix, it commits only what the target has acknowledged.

topology:
  sites: [london, frankfurt]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    kafka1.fra: {site: frankfurt}
    kafka2.fra: {site: frankfurt}
    zk.fra: {site: frankfurt}
    mirror.fra: {site: frankfurt}
  links:
    - {between: [london, frankfurt], delay: 15ms}

clusters:
  active:
    zookeeper: {servers: {1: {host: server.lon}}}
    kafka:
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.lon}}
    workload:
      topics: 1
      partitions: 6
      replication_factor: 1
      records_per_second: 50
      record_size: 1kB
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest}}]
  standby:
    zookeeper: {servers: {1: {host: zk.fra}}}
    kafka:
      defects: [commit-before-flush]
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: kafka1.fra}, 2: {host: kafka2.fra}}
    workload:
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 0
      record_size: 1kB
      producers: []
      consumers: []

mirrors:
  - from: active
    to: standby
    hosts: [mirror.fra]
    options: {replication.factor: 1, offset.flush.interval.ms: 1000}

phases: {faults: 60s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 5s, for: 20s, fault: cut, between: [mirror.fra, kafka1.fra]}
    - {at: 20s, for: 5s, fault: kill, process: mirror-active-standby-1}

demonstrates: {law: M-NO-LOSS, within: 8}
