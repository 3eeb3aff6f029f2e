name: translate-from-stale-sync
description: |-
  MirrorMaker checkpoints go backwards after a restart. A mirror far from its source is killed. It rereads the offset
  syncs from the beginning, which is slow over that distance, and translates offsets with those it has read so far.
  The group's checkpoints rewind to much older offsets. With the fix, it waits until it has read them all.

topology:
  sites: [london, sydney]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    server.syd: {site: sydney}
    mirror.syd: {site: sydney}
  links:
    - {between: [london, sydney], delay: 130ms}

clusters:
  active:
    zookeeper: {servers: {1: {host: server.lon}}}
    kafka:
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.lon}}
    workload:
      topics: 1
      partitions: 10
      replication_factor: 1
      records_per_second: 100
      record_size: 100B
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 1000}}]
  standby:
    zookeeper: {servers: {1: {host: server.syd}}}
    kafka:
      defects: [translate-from-stale-sync]
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.syd}}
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
    hosts: [mirror.syd]
    options: {replication.factor: 1, offset.lag.max: 0, emit.checkpoints.interval.seconds: 1, consumer.max.partition.fetch.bytes: 2000}

phases: {faults: 80s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 40s, for: 1s, fault: kill, process: mirror-active-standby-1}

demonstrates: {law: M-CHECKPOINT-MONOTONIC, within: 3}
