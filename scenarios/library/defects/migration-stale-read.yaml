name: migration-stale-read
description: |-
  Dual write stops after a failover. The new controller reads /migration again after its claim, but the old
  controller's delayed write arrives later still. With the fix, the new controller overwrites /migration, which fences
  that write.
base: migration-reply-lost

cluster: {kafka: {defects: [migration-stale-read]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
  faults:
    - {at: 15s, for: 20s, fault: delay, between: [[kraft11, kraft12, kraft13], zk1], delay: 250ms}
    - {at: 19s, for: 2s, fault: delay, from: host-of controller, to: zk1, delay: 3s}
    - {at: 20s, fault: restart, process: controller, grace: 10s}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 3}
