name: finalized-too-early
description: |-
  The controllers are restarted without the migration flag while the brokers still run in ZooKeeper mode. The first of
  them to be elected finalises the migration, and the brokers get no more requests. With the fix, it resigns.
base: migration-reply-lost

cluster: {kafka: {defects: [finalized-too-early]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {step: migrate, to: finalized, nodes: [11, 12], mistakes: [finalize-early]}
  faults:
    - {at: 30s, fault: restart, process: controller13, grace: 10s}

demonstrates: {law: O-FINAL, within: 3}
