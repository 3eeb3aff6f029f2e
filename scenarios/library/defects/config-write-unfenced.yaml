name: config-write-unfenced
description: |-
  A configuration change is lost. The brokers are cut off from the controllers during the copy, so one of them still
  writes the change to ZooKeeper itself. With the fix, that write fails once a KRaft controller holds /controller.
base: migration-reply-lost

cluster: {kafka: {defects: [config-write-unfenced]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write, nodes: [1, 2]}
    - {at: 20s, step: migrate, to: dual-write, mistakes: [no-dual-write-check]}
    - {at: 27s, step: set-config, topic: orders, options: {retention.ms: 86400000}, continue_on_error: true}
  faults:
    - {at: 19s, for: 10s, fault: delay, between: [[kraft11, kraft12, kraft13], zk1], delay: 250ms}
    - {at: 22s, for: 7s, fault: cut, between: [[kraft11, kraft12, kraft13], brokers]}

demonstrates: {law: O-ONE-WRITER, within: 1}
