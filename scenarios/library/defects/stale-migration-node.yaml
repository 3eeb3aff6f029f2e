name: stale-migration-node
description: |-
  A second migration skips the copy, and would delete every topic from ZooKeeper, because the rollback of the first
  left /migration. With the fix, the metadata log decides whether the copy is complete.
base: migration-reply-lost

cluster: {kafka: {defects: [stale-migration-node]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {step: roll-back-migration, mistakes: [keep-migration-znode]}
    - {step: migrate, to: dual-write}

demonstrates: {law: O-COPY-ATOMIC, within: 1}
