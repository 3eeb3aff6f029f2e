name: driver-drops-election
description: |-
  A new controller never starts dual write. It is elected while the controllers are cut off from ZooKeeper, and its
  session expires before it has read /migration. With the fix, it handles the election again.
base: migration-reply-lost

cluster: {kafka: {defects: [driver-drops-election]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
  faults:
    - {at: 15s, for: 30s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}
    - {at: 16s, for: 35s, fault: kill, process: controller}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 1}
