name: small
description: Three combined nodes with short timeouts and a light load, so that a schedule is cheap on whole Kafka.

topology:
  sites: [site]
  hosts:
    kafka1: {site: site}
    kafka2: {site: site}
    kafka3: {site: site}
    app: {site: site}
  lan: {delay: 5ms, jitter: 2ms}

cluster:
  kafka:
    mode: kraft
    version: 4.4.0
    controllers: {1: kafka1, 2: kafka2, 3: kafka3}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}
    options:
      min.insync.replicas: 2
      replica.lag.time.max.ms: 4000
      broker.session.timeout.ms: 6000
      metadata.max.idle.interval.ms: 5000

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 6
  producers:
    - {host: app, options: {acks: all, request.timeout.ms: 10000}}
  consumers:
    - {host: app, options: {auto.offset.reset: earliest, request.timeout.ms: 10000}}

phases: {warm_up: 10s, quiet_limit: 120s}
