name: forgotten-isr-expansion
description: |-
  Writes with acks=all are lost although nothing crashes. Two followers rejoin the ISR while the leader has a slow
  link to the controller, and the leader forgets that it has proposed the second. A network partition then leaves that
  follower with the controller, which elects it. The old leader keeps acknowledging writes without it. With the fix,
  those writes wait for the follower.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    controller1: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [forgotten-isr-expansion]
    options:
      min.insync.replicas: 2
    controllers: {101: controller1}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
  records_per_second: 4
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 80s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 1s, for: 12s, fault: pause, process: broker2}
    - {at: 1s, for: 12100ms, fault: pause, process: broker3}
    - {at: 1s, for: 20s, fault: delay, between: [kafka1, controller1], delay: 400ms}
    - {at: 16700ms, for: 60s, fault: cut, between: [[kafka1, kafka2, app], [kafka3, controller1]]}

demonstrates: {law: R-QUORUM-SUPERSET, within: 1}
