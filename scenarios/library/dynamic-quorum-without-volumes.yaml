name: dynamic-quorum-without-volumes
description: |-
  `controllers-without-volumes` on a dynamic quorum (`kafka-storage.sh format --initial-controllers`). Controller 102
  returns with a new disk, so it is not a voter. There is no active controller until 103 is back, and no metadata is
  lost. An operator then removes the lost disk's voter entry and adds the new one.
base: controllers-without-volumes
cluster:
  kafka:
    initial_controllers: [101, 102, 103]
schedule:
  faults:
    - {at: 2s, for: 58s, fault: kill, process: controller101}
    - {at: 5s, for: 95s, fault: kill, process: broker3}
    - {at: 50s, for: 40s, fault: kill, process: controller103}
    - {at: 50s, for: 10s, fault: lose-disk, process: controller102}
    - {at: 105s, fault: remove-controller, process: controller102}
    - {at: 110s, fault: add-controller, process: controller102}
expect:
  accept: []
  permitted_losses: 0
  at_end: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
