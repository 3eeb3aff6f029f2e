name: offset-sync-dropped
description: |-
  MirrorMaker drops offset syncs when many are due at once. After a long partition from its source, a mirror catches
  up and produces many offset syncs. Only ten may be in flight, and the rest are dropped as if they had been written.
  Until the next ones are due, a consumer that fails over starts far behind. With the fix, offset syncs are queued.

topology:
  sites: [london, frankfurt]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    server.fra: {site: frankfurt}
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
      partitions: 20
      replication_factor: 1
      records_per_second: 40
      record_size: 100B
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 1000}}]
  standby:
    zookeeper: {servers: {1: {host: server.fra}}}
    kafka:
      defects: [offset-sync-dropped]
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.fra}}
    workload:
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 0
      record_size: 100B
      producers: []
      consumers: []

mirrors:
  - from: active
    to: standby
    hosts: [mirror.fra]
    options: {replication.factor: 1, offset.lag.max: 200, emit.checkpoints.interval.seconds: 1}

phases: {faults: 460s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 20s, for: 368s, fault: cut, between: [london, frankfurt]}

demonstrates: {law: M-REREAD-BOUND, within: 2}
