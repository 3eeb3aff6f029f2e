name: copy-without-transaction
description: |-
  A part of the copy stays in the metadata log. With inter.broker.protocol.version 3.5 the copy is no transaction, and
  the controllers are cut off from each other before its last batch. With the fix, it is atomic.
base: migration-reply-lost

cluster: {kafka: {defects: [copy-without-transaction], options: {inter.broker.protocol.version: '3.5'}}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write, nodes: [1, 2]}
    - {at: 20s, step: migrate, to: dual-write, mistakes: [no-dual-write-check]}
  faults:
    - {at: 19s, for: 10s, fault: delay, between: [kraft11, [kraft12, kraft13]], delay: 400ms}
    - {at: 19s, for: 10s, fault: delay, between: [kraft12, kraft13], delay: 400ms}
    - {at: 21700ms, for: 10s, fault: partition, groups: [kraft11, kraft12, kraft13]}

demonstrates: {law: O-COPY-ATOMIC, within: 3}
