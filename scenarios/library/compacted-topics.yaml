name: compacted-topics
description: |-
  Two compacted topics with tombstones, one of them transactional. A broker and a consumer group are away while the
  cleaners run, and catch up across the gaps. An operator then deletes records. Segments roll every 5 s instead of every
  week. With `--set delete.retention.ms=5000`, the broker misses tombstones and keeps deleted keys.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    controller1: {site: london}
    controller2: {site: london}
    controller3: {site: london}
    app: {site: london}
    cache: {site: london}

cluster:
  kafka:
    mode: kraft
    version: 4.1.1
    controllers: {101: controller1, 102: controller2, 103: controller3}
    options:
      min.insync.replicas: 2
      offsets.topic.num.partitions: 1
      transaction.state.log.num.partitions: 1
      log.roll.ms: 5000
      log.cleaner.backoff.ms: 2000
      log.cleaner.min.cleanable.ratio: 0.1
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics:
    - {name: accounts, assignment: [[1, 2, 3]], options: {cleanup.policy: compact}}
    - {name: sessions, assignment: [[2, 3, 1]], options: {cleanup.policy: [compact, delete]}}
  records_per_second: 20
  admin: app
  producers:
    - host: app
      topics: [accounts]
      transactions: {abort: 20%}
      options: {record.keys: 30, record.tombstone.ratio: 0.2}
    - host: app
      topics: [sessions]
      options: {record.keys: 150, record.tombstone.ratio: 0.2, linger.ms: 300}
  consumers:
    - {host: cache, group: cache, options: {isolation.level: read_committed, auto.offset.reset: earliest}}
    - {host: app, options: {auto.offset.reset: earliest}}

phases: {faults: 70s}

schedule:
  faults:
    - {at: 5s, for: 45s, fault: host-crash, host: kafka3}
    - {at: 5s, for: 45s, fault: host-crash, host: cache}
  steps:
    - {at: 65s, step: delete-records, topic: sessions, offset: 500}

expect:
  permitted_losses: 0
