name: removed-candidate
description: |-
  A candidate that was removed from the voters cannot restart. Three nodes are both broker and controller. The quorum
  leader is paused until the other two stand for election at once, and its vote decides between them. An operator
  removes the loser from the voters, for example to move it, and restarts it. Neither its controller nor its broker
  starts, because `quorum-state` says it is a candidate but it is not a voter. With the fix, it follows the winner.

topology:
  sites: [london]
  hosts:
    node1: {site: london}
    node2: {site: london}
    node3: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    defects: [removed-candidate]
    controllers: {1: node1, 2: node2, 3: node3}
    initial_controllers: [1, 2, 3]
    options: {default.replication.factor: 3, min.insync.replicas: 2}
    brokers: {1: node1, 2: node2, 3: node3}

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 10
  record_size: 100B
  producers: [{host: app}]
  consumers: []

phases: {warm_up: 20s, faults: 60s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 1s, for: 2s, fault: pause, process: controller}
    - {at: 20s, fault: remove-controller, process: controller2}
    - {at: 25s, for: 10s, fault: restart, process: broker2}

demonstrates: {law: L-ALL-REGISTERED, within: 16}
