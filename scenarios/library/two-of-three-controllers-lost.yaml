name: two-of-three-controllers-lost
description: |-
  Two of three controllers and half of the brokers, all in London, lose their disks and stay down for 90 s. The third
  controller is not a majority, so there is no leader, no broker is fenced, and no partition accepts writes.
  `remove-controller` does not help, since changing the voters also needs a leader. Nor do new machines in London,
  because the votes belonged to the lost disks. The quorum is lost, and the cluster with it.
base: two-of-five-controllers-lost
topology:
  hosts:
    controller4.fra:
    controller5.par:
cluster:
  kafka:
    controllers: {104: null, 105: null}
    initial_controllers: [101, 102, 103]
phases: {faults: 110s, quiet_limit: 60s}
schedule:
  faults:
    - {at: 10s, for: 90s, fault: lose-disk, process: [controller101, controller102, broker1, broker2]}
    - {at: 30s, fault: remove-controller, process: controller101}
expect:
  accept: [not-recovered]
  longest_outage: ">= 90s"
  at_end: {controllers: 0, brokers:, under_replicated:, offline:}
