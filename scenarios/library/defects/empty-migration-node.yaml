name: empty-migration-node
description: |-
  The migration never starts, because a tool has created /migration without data. With the fix, the driver takes that
  for the initial state.
base: migration-reply-lost

cluster: {kafka: {defects: [empty-migration-node]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write, mistakes: [empty-migration-znode, no-dual-write-check]}

demonstrates: {law: L-MIGRATION-DONE, within: 1}
