name: driver-misses-leadership
description: |-
  The migration never starts. A controller is elected while its driver waits for its first read of /migration, and the
  driver stays inactive. With the fix, it handles the election afterwards.
base: migration-reply-lost

cluster: {kafka: {defects: [driver-misses-leadership]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write, mistakes: [no-dual-write-check]}
  faults:
    - {at: 0s, for: 5s, fault: delay, between: [[kraft11, kraft12, kraft13], zk1], delay: 250ms}

demonstrates: {law: L-MIGRATION-DONE, within: 3}
