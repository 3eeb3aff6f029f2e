name: hybrid-misses-deletion
description: |-
  A ZooKeeper-mode broker keeps the log of a topic that was deleted while it was down, even after a new controller's
  full request. With the fix, that request makes it drop the log.
base: migration-reply-lost

cluster: {kafka: {defects: [hybrid-misses-deletion]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 25s, step: delete-topic, topic: audit}
  faults:
    - {at: 15s, for: 15s, fault: stop, process: broker3}
    - {at: 40s, fault: restart, process: controller, grace: 10s}

demonstrates: {law: O-NO-STRAY, within: 1}
