name: stale-hw-after-full-truncation
description: |-
  A follower's high watermark ends up below its log start offset. Broker 3 is partitioned for so long that retention
  deletes the records it needs. It deletes its log and restarts at the leader's log start offset, but keeps its old
  high watermark. With the fix, the high watermark moves too.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    options: {tickTime: 1000}
    servers:
      1: {host: zk1}
  kafka:
    defects: [stale-hw-after-full-truncation]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
      replica.lag.time.max.ms: 5000
      log.segment.bytes: 4000
      log.retention.ms: 4000
      log.retention.check.interval.ms: 1000
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 8
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 34s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 25s, fault: cut, between: [kafka3, [kafka1, kafka2]]}

demonstrates: {law: R-HW-IN-LOG, within: 1}
