name: migration-version-race
description: |-
  Dual write stops after a failover. The old controller's last write to /migration is delayed until its successor has
  read the version. With the fix, the successor overwrites /migration after its claim.
base: migration-reply-lost

cluster: {kafka: {defects: [migration-version-race]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
  faults:
    - {at: 15s, for: 20s, fault: delay, between: [[kraft11, kraft12, kraft13], zk1], delay: 250ms}
    - {at: 19s, for: 2s, fault: delay, from: host-of controller, to: zk1, delay: 2s}
    - {at: 20s, fault: restart, process: controller, grace: 10s}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 3}
