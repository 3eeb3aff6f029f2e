name: znode-version-behind
description: |-
  Brokers ignore the controller after a rollback. Two brokers leave and rejoin the ISR while ZooKeeper is cut off, and
  a new controller writes all these changes at once. The znode's version stays below the partition epoch. With the
  fix, the controller repeats the write.
base: migration-reply-lost

cluster: {kafka: {defects: [znode-version-behind]}}
phases: {faults: 90s}

schedule:
  steps:
    - {at: 0s, step: migrate, to: kraft-brokers}
    - {at: 55s, step: roll-back-migration, to: zookeeper-controller}
  faults:
    - {at: 30s, for: 12s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}
    - {at: 30s, fault: restart, process: broker1, grace: 3s}
    - {at: 34s, fault: restart, process: broker3, grace: 3s}
    - {at: 39s, for: 5s, fault: kill, process: controller}
    - {at: 80s, for: 5s, fault: stop, process: broker3}

demonstrates: {law: L-ISR-FULL, within: 1}
