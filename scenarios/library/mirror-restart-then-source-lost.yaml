name: mirror-restart-then-source-lost
description: |-
  Consumers skip records when they fail over after a MirrorMaker restart. MirrorMaker runs next to its source and
  writes to a distant target. Its worker is killed at random times, and each time duplicates up to a minute of
  records. After five minutes the source loses power for two minutes, and an operator fails over. A group whose offset
  was translated into an incomplete second copy skips the records that exist only in the first. Whether this happens
  depends on the seed.

topology:
  sites: [london, sydney]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    mirror.lon: {site: london}
    server.syd: {site: sydney}
    app.syd: {site: sydney}
  links:
    - {between: [london, sydney], delay: 130ms}

clusters:
  active:
    zookeeper: &zookeeper
      version: fixed
      servers: {1: {host: server.lon}}
    kafka: &kafka
      version: fixed
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.lon}}
    workload: &workload
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 36
      record_size: 1kB
      producers: [{host: app.lon}]
      # A job that commits its offset every 130 seconds.
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 130000}}]
  standby:
    zookeeper:
      <<: *zookeeper
      servers: {1: {host: server.syd}}
    kafka:
      <<: *kafka
      brokers: {1: {host: server.syd}}
    workload:
      <<: *workload
      begins: fail-over
      producers: [{host: app.syd}]
      consumers: [{host: app.syd, group: orders, options: {auto.offset.reset: earliest}}]

mirrors:
  - from: active
    to: standby
    hosts: [mirror.lon]
    options:
      replication.factor: 1
      emit.checkpoints.interval.seconds: 5
      sync.group.offsets.enabled: true
      sync.group.offsets.interval.seconds: 5

phases: {faults: 7m, quiet_limit: 10m}

schedule:
  faults:
    - {at: 5m, for: 2m, fault: host-crash, host: london, unsynced: keep}
    - {at: 5m30s, fault: fail-over, cluster: standby, within: 5s..10s}
  chaos:
    faults: 1..4
    lengths: 1s..10s
    weights: {kill-mirror: 1}

demonstrates: {law: M-CHECKPOINT-SAFE, within: 40}
