name: reassignment-over-flapping-wan
description: |-
  A topic moves from the brokers in one data centre to those in another, with a throttle, while the link between them
  flaps.
base: two-sites-witness
workload:
  topics:
    - {name: orders, assignment: [[1, 2], [2, 1], [1, 2], [2, 1]]}
  partitions:
  replication_factor:
  admin: app.dc1
phases: {warm_up: 2m, faults: 3m}
schedule:
  steps:
    - id: move
      at: 5s
      step: reassign
      throttle: 80kB/s
      plan:
        version: 1
        partitions:
          - {topic: orders, partition: 0, replicas: [3, 4]}
          - {topic: orders, partition: 1, replicas: [4, 3]}
          - {topic: orders, partition: 2, replicas: [3, 4]}
          - {topic: orders, partition: 3, replicas: [4, 3]}
    - {step: verify-reassignment, timeout: 10m}
  faults:
    - {at: 15s, for: 2m, fault: flap, between: [dc1, dc2], down: 15s, up: 15s}
