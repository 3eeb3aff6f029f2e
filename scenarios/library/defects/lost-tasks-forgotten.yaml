name: lost-tasks-forgotten
description: |-
  A MirrorMaker task is never reassigned. One of two workers is killed and returns immediately. The rebalance delay is
  zero, but its task is still held back and no later rebalance is scheduled, so half of the topic is no longer
  mirrored. With the fix, the task is reassigned immediately.

topology:
  sites: [london, frankfurt]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    server.fra: {site: frankfurt}
    mirror1.fra: {site: frankfurt}
    mirror2.fra: {site: frankfurt}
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
      records_per_second: 20
      record_size: 100B
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 1000}}]
  standby:
    zookeeper: {servers: {1: {host: server.fra}}}
    kafka:
      defects: [lost-tasks-forgotten]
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
    hosts: [mirror1.fra, mirror2.fra]
    options: {replication.factor: 1, tasks.max: 2, scheduled.rebalance.max.delay.ms: 0}

phases: {faults: 30s, quiet_hold: 5s, quiet_limit: 1m, random_timers: false}

schedule:
  faults:
    - {at: 15s, for: 1s, fault: kill, process: mirror-active-standby-2}

demonstrates: {law: L-MM-CAUGHT-UP, within: 6}
