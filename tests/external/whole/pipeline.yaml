base: small.yaml
description: An exactly-once pipeline that aborts often. Stalls in the group coordinator show KAFKA-17507 on 3.9.0.

cluster:
  kafka:
    options: {offsets.topic.num.partitions: 2, transaction.state.log.num.partitions: 2}

workload:
  topics: [{name: orders, partitions: 2}, {name: invoices, partitions: 2}]
  records_per_second: 10
  producers:
    - {host: app, topics: [orders]}
  consumers:
    - host: app
      group: billing
      topics: [orders]
      options: {auto.offset.reset: earliest}
      transform: {to: invoices, transactions: {abort: 40%, commit_interval: 100ms}}
    - {host: app, topics: [invoices], options: {isolation.level: read_committed, auto.offset.reset: earliest}}

phases: {warm_up: 15s, faults: 40s}

schedule:
  faults:
    - at: 0s
      for: 40s
      fault: stall-threads
      process: [broker1, broker2, broker3]
      longest: 1s
      methods: [kafka.coordinator.group.GroupMetadataManager, org.apache.kafka.server.util.KafkaScheduler]
