name: upgraded-quorum-without-volumes
description: |-
  `controllers-without-volumes` after an operator has upgraded kraft.version from 0 to 1. Votes now belong to disks,
  and controller 102 has lost its own. There is no active controller until 103 is back, and no metadata is lost.
base: controllers-without-volumes
schedule:
  faults:
    - {at: 500ms, fault: upgrade-kraft-version}
    - {at: 2s, for: 58s, fault: kill, process: controller101}
    - {at: 5s, for: 95s, fault: kill, process: broker3}
    - {at: 50s, for: 40s, fault: kill, process: controller103}
    - {at: 50s, for: 10s, fault: lose-disk, process: controller102}
    - {at: 105s, fault: remove-controller, process: controller102}
    - {at: 110s, fault: add-controller, process: controller102}
expect:
  permitted_losses: 0
  at_end: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
