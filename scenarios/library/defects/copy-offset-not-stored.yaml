name: copy-offset-not-stored
description: |-
  ZooKeeper-mode brokers lose their controller permanently. The controller commits the copy, and is killed before its
  offset reaches /migration. Its successors stay inactive. With the fix, they trust the metadata log.
base: migration-reply-lost

cluster: {kafka: {defects: [copy-offset-not-stored]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write, nodes: [1, 2]}
    - {at: 20s, step: migrate, to: dual-write, mistakes: [no-dual-write-check]}
  faults:
    - {at: 19s, for: 10s, fault: delay, between: [kraft11, [kraft12, kraft13]], delay: 400ms}
    - {at: 19s, for: 10s, fault: delay, between: [kraft12, kraft13], delay: 400ms}
    - {at: 22s, for: 10s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}
    - {at: 25s, for: 10s, fault: kill, process: controller}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 3}
