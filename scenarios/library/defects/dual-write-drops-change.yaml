name: dual-write-drops-change
description: |-
  A change never reaches ZooKeeper. The controllers are cut off from ZooKeeper just as a topic's configuration
  changes, and the session expires with that write. Later writes succeed, so /migration advances past the gap. With
  the fix, the controller syncs ZooKeeper again.
base: migration-reply-lost

cluster: {kafka: {defects: [dual-write-drops-change]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 20s, step: set-config, topic: orders, options: {retention.ms: 86400000}}
  faults:
    - {at: 20s, for: 30s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}

demonstrates: {law: O-DUAL-WRITE, within: 3}
