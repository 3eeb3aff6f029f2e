name: self-removal-deadlock
description: |-
  A quorum of two voters never elects a leader again. An operator removes its leader just after the other voter was
  killed. The leader appends its own removal, and is restarted. As an observer it starts no election, and its longer log
  makes it refuse its vote to the other. With the fix, it leaves its removal to the next leader.

topology:
  sites: [london]
  hosts:
    quorum1: {site: london}
    quorum2: {site: london}
    kafka: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [self-removal-deadlock]
    controllers: {1: quorum1, 2: quorum2}
    initial_controllers: [1, 2]
    brokers: {3: kafka}

workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 1
  producers: [{host: kafka}]
  consumers: []

phases: {faults: 20s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 1s, for: 10s, fault: kill, process: controller2}
    - {at: 1200ms, fault: remove-controller, process: controller1}
    - {at: 2s, for: 5s, fault: kill, process: controller1}

demonstrates: {law: L-ONE-CONTROLLER, within: 8}
