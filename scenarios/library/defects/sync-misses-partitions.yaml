name: sync-misses-partitions
description: |-
  A new controller cannot sync ZooKeeper. A partition is added while the controllers are cut off from ZooKeeper, and
  the controller is killed. Its successor updates a znode that does not exist. With the fix, it creates the znode.
base: migration-reply-lost

cluster: {kafka: {defects: [sync-misses-partitions]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 21s, step: add-partitions, topic: audit, count: 2}
  faults:
    - {at: 20s, for: 8s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}
    - {at: 23s, for: 10s, fault: kill, process: controller}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 1}
