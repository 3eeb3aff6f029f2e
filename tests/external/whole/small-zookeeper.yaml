name: small-zookeeper
description: Three hosts with a broker and a ZooKeeper server each, and a light load, for cheap migrations on whole Kafka.

topology:
  sites: [site]
  hosts:
    kafka1: {site: site}
    kafka2: {site: site}
    kafka3: {site: site}
    app: {site: site}
  lan: {delay: 5ms, jitter: 2ms}

cluster:
  zookeeper:
    servers: {1: kafka1, 2: kafka2, 3: kafka3}
  kafka:
    version: 3.9.1
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}
    options:
      min.insync.replicas: 2
      replica.lag.time.max.ms: 4000

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 2
  producers:
    - {host: app, options: {acks: all, request.timeout.ms: 10000}}
  consumers:
    - {host: app, options: {auto.offset.reset: earliest, request.timeout.ms: 10000}}
