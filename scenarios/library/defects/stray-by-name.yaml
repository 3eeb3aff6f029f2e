name: stray-by-name
description: |-
  A ZooKeeper-mode broker keeps the old log of a topic that was deleted and created again while it was down, even
  after a new controller's full request. Only that request could drop it (see stray-blocks-new-topic). With the fix,
  it compares topic ids.
base: migration-reply-lost

cluster: {kafka: {defects: [stray-by-name, stray-blocks-new-topic]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 25s, step: delete-topic, topic: audit}
    - {step: create-topic, topic: audit}
  faults:
    - {at: 15s, for: 15s, fault: stop, process: broker3}
    - {at: 40s, fault: restart, process: controller, grace: 10s}

demonstrates: {law: L-ISR-FULL, within: 1}
