name: driver-stops-polling
description: |-
  The migration never starts. The controllers are cut off from ZooKeeper during their first read of /migration, and
  their sessions expire. With the fix, they try again.
base: migration-reply-lost

cluster: {kafka: {defects: [driver-stops-polling]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 40s, step: migrate, to: dual-write, mistakes: [no-dual-write-check]}
  faults:
    - {at: 0s, for: 5s, fault: delay, between: [[kraft11, kraft12, kraft13], zk1], delay: 250ms}
    - {at: 1200ms, for: 30s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}

demonstrates: {law: L-MIGRATION-DONE, within: 1}
