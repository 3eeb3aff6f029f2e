base: small.yaml
name: search
description: The cluster of the campaigns with `--profile wide`. Its periodic tasks run often, and its own load is minimal.

cluster:
  kafka:
    options:
      log.dirs: /first,/second
      offsets.topic.num.partitions: 2
      log.retention.check.interval.ms: 1000
      log.cleaner.backoff.ms: 2000
      group.initial.rebalance.delay.ms: 0

workload:
  records_per_second: 2
  producers:
    - {host: app, transactions: {abort: 20%}, options: {request.timeout.ms: 10000}}
  consumers:
    - host: app
      group: readers
      options:
        auto.offset.reset: earliest
        isolation.level: read_committed
        request.timeout.ms: 10000
        session.timeout.ms: 10000

phases: {faults: 30s}
