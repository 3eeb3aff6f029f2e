name: linear-offset-translation
description: |-
  MirrorMaker translates a group's offset past the end of the remote topic. The link is too slow, so the remote topic
  lags far behind the group that reads the source. The group's offset is translated by its distance from the last
  offset sync, and lands past the log end: a consumer that fails over waits and then skips records. With the fix, a
  translated offset is at most one past the offset sync.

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
      records_per_second: 100
      record_size: 1kB
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest}}]
  standby:
    zookeeper: {servers: {1: {host: zk.fra}}}
    kafka:
      defects: [linear-offset-translation]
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
    options: {replication.factor: 1, emit.checkpoints.interval.seconds: 5}

phases: {faults: 60s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 5s, for: 30s, fault: rate, between: [london, frankfurt], rate: 500kbit, queue: 10, shared: true}

demonstrates: {law: M-CHECKPOINT-IN-LOG, within: 2}
