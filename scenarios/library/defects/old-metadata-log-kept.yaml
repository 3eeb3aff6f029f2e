name: old-metadata-log-kept
description: |-
  A second migration never starts. The brokers have kept the metadata log of the first quorum, and cannot follow the
  new one. With the fix, they erase it when they start.
base: migration-reply-lost

cluster: {kafka: {defects: [old-metadata-log-kept]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 20s, step: roll-back-migration}
    - {step: migrate, to: dual-write, mistakes: [no-dual-write-check]}
  faults:
    - {at: 12s, fault: restart, process: controller, grace: 5s}

demonstrates: {law: L-MIGRATION-DONE, within: 3}
