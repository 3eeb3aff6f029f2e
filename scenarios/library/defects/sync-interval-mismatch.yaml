name: sync-interval-mismatch
description: |-
  MirrorMaker emits too few offset syncs for its translation to be useful. The only fault is a one-second pause of the
  mirror. It emits no new offset sync while source and target offsets stay the same distance apart, yet group offsets
  are translated to at most one past the last sync. A consumer that fails over therefore starts near the beginning.
  With the fix, there is an offset sync every `offset.lag.max` records.

topology:
  sites: [london, frankfurt]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    kafka1.fra: {site: frankfurt}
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
      partitions: 2
      replication_factor: 1
      records_per_second: 100
      record_size: 1kB
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 1000}}]
  standby:
    zookeeper: {servers: {1: {host: zk.fra}}}
    kafka:
      defects: [sync-interval-mismatch]
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: kafka1.fra}}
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
    options: {replication.factor: 1, offset.lag.max: 10, emit.checkpoints.interval.seconds: 5}

phases: {faults: 60s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 1s, for: 1s, fault: pause, process: mirror-active-standby-1}

demonstrates: {law: M-REREAD-BOUND, within: 1}
