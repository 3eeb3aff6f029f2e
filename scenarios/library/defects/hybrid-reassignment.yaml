name: hybrid-reassignment
description: |-
  A reassignment never completes in dual write. The KRaft controller keeps the leader epoch, so the ZooKeeper-mode
  leader ignores the new replica. With the fix, it accepts a newer partition epoch.
base: migration-reply-lost

cluster: {kafka: {defects: [hybrid-reassignment]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 20s, step: reassign, topic: audit, partitions: 0, replicas: [2, 1]}

demonstrates: {law: L-REASSIGNMENT-DONE, within: 1}
