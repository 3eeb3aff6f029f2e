name: offsets-read-too-early
description: |-
  A consumer gets an older offset than the one that its coordinator acknowledged. Both brokers are killed, and
  cannot reach each other afterwards. The leader's high watermark therefore stays at its last checkpoint. The consumer
  rejoins, and does not ask for stable offsets. With the fix, the coordinator answers from its whole log.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    controller: {site: london}
    app: {site: london}
    reader: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [offsets-read-too-early]
    options:
      offsets.topic.num.partitions: 1
      offsets.topic.replication.factor: 2
      min.insync.replicas: 2
      log.flush.interval.messages: 1
      replica.high.watermark.checkpoint.interval.ms: 20000
    controllers: {101: controller}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - {name: orders, assignment: [[1, 2], [2, 1]]}
  records_per_second: 4
  admin: app
  producers: [{host: app}]
  consumers:
    - {host: reader, count: 2, group: billing, client: sarama, options: {auto.offset.reset: earliest}}

phases: {faults: 50s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 5s, for: 2s, fault: kill, process: [broker1, broker2]}
    - {at: 5s, for: 40s, fault: cut, between: [kafka1, kafka2]}

demonstrates: {law: G-COMMIT-DURABLE, within: 8}
