name: two-of-three-controllers-lost
description: |-
  Two of three controllers and half of the brokers, all in London, lose their disks and stay down for 90 s.
  The third one is no majority: nobody leads, no broker is fenced, and no partition takes
  writes. `remove-controller` does not help, since a change of the voters takes a leader as well. When London has new machines with empty disks
  that is still so: the votes belonged to the old ones. The quorum is lost, and the cluster with it.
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
  longest_outage: ">= 90s"
  at_end: {controllers: 0, brokers:, under_replicated:, offline:}
