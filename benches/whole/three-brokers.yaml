name: three-brokers
description: Three combined KRaft nodes, a producer of 10 records per second, and a consumer group.

topology:
  sites: [site]
  hosts: {kafka1: {site: site}, kafka2: {site: site}, kafka3: {site: site}, app: {site: site}}

cluster:
  kafka:
    mode: kraft
    version: 3.9.1
    options: {min.insync.replicas: 2}
    controllers: {1: kafka1, 2: kafka2, 3: kafka3}
    brokers: {1: {host: kafka1}, 2: {host: kafka2}, 3: {host: kafka3}}

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 10
  producers: [{host: app}]
  consumers: [{host: app, group: readers}]

phases: {faults: 60s}
