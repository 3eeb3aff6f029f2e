name: unregistered-accepts-stale
description: |-
  A broker leads in an old leader epoch. A deposed controller keeps retrying a request that it could not deliver, and
  reaches the restarted broker before that has registered with the quorum. With the fix, the broker rejects the
  request.
base: migration-reply-lost

cluster: {kafka: {defects: [unregistered-accepts-stale]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {step: elect-leaders, type: preferred}
  faults:
    - {at: 15s, for: 36s, fault: cut, from: host-of controller, to: kafka1, ports: {dst: [9092]}, mode: reset}
    - {at: 15s, fault: restart, process: broker3, grace: 5s}
    - {at: 20s, for: 6s, fault: pause, process: controller}
    - {at: 30s, fault: restart, process: broker1, grace: 8s}
    - {at: 42s, for: 8s, fault: stop, process: broker1}
    - {at: 49s, for: 10s, fault: cut, from: kafka1, to: [kraft11, kraft12, kraft13], ports: {dst: [9093]}}

demonstrates: {law: R-EPOCH-CACHE-MONOTONIC, within: 1}
