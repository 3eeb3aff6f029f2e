name: hw-survives-topic
description: |-
  Consumers read records that are not committed. A topic is created again while broker 2 is stopped, and broker 1 is
  killed before its next checkpoint. It then gives the new log the high watermark of the deleted one. With Faultline's
  fix, a log's entry in the checkpoint is deleted with it.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    controller1: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [hw-survives-topic]
    options: {min.insync.replicas: 2}
    controllers: {101: controller1}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - {name: orders, assignment: [[1, 2]]}
  records_per_second: 4
  admin: app
  producers: [{host: app, options: {acks: 1}}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 40s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 0s, for: 35s, fault: stop, process: broker2}
    - {at: 9s, for: 1s, fault: kill, process: broker1}
  steps:
    - {at: 7s, step: delete-topic, topic: orders}
    - {at: 7s, step: create-topic, topic: orders}

demonstrates: {law: R-COMMITTED-READ-ONLY, within: 2}
