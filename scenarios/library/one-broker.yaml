name: one-broker
description: |-
  One node that is both broker and controller, as in Kafka's quick start, without faults. Tests that inject no fault can use
  it in place of an embedded broker or a container.

topology:
  sites: [local]
  hosts:
    kafka: {site: local}
    app: {site: local}

cluster:
  kafka:
    mode: kraft
    version: 4.1.1
    controllers: {1: kafka}
    brokers: {1: kafka}
    options:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      group.initial.rebalance.delay.ms: 0

workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 10
  producers:
    - {host: app}
  consumers:
    - {host: app, group: orders, options: {auto.offset.reset: earliest}}

phases: {faults: 30s}

expect:
  permitted_losses: 0
  at_end: {controllers: 1, brokers: 1, under_replicated: 0, offline: 0}
