name: zero-offset-not-checkpointed
description: |-
  MirrorMaker does not checkpoint offset 0. A job commits its offsets every 100 seconds. For partitions that were
  still empty it commits offset 0, so it gets no offset at the target. The site is lost, and the job fails over and
  starts at the end of those remote partitions. With the fix, it starts at their first record.

topology:
  sites: [london, frankfurt]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    server.fra: {site: frankfurt}
    app.fra: {site: frankfurt}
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
      partitions: 150
      replication_factor: 1
      records_per_second: 1
      record_size: 100B
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 100000}}]
  standby:
    zookeeper: {servers: {1: {host: server.fra}}}
    kafka:
      defects: [zero-offset-not-checkpointed]
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.fra}}
    workload:
      begins: fail-over
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 1
      record_size: 100B
      producers: [{host: app.fra}]
      consumers: [{host: app.fra, group: orders, options: {auto.offset.reset: latest}}]

mirrors:
  - from: active
    to: standby
    hosts: [mirror.fra]
    options: {replication.factor: 1, emit.checkpoints.interval.seconds: 5, sync.group.offsets.enabled: true, sync.group.offsets.interval.seconds: 5}

phases: {faults: 7m, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 150s, for: 1m, fault: host-crash, host: london, unsynced: keep}
    - {at: 155s, fault: fail-over, cluster: standby, within: 5s..10s}

demonstrates: {law: M-CHECKPOINT-SAFE, within: 3}
