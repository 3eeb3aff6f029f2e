name: lagging-mirror
description: |-
  MirrorMaker 2 copies London's cluster to Frankfurt. The link fails, London loses power 20 s later, and an operator
  fails over.
base: dr-active-passive
clusters:
  active: {workload: {partitions: 2, records_per_second: 10}}
  standby: {workload: {partitions: 2, records_per_second: 10}}
phases: {faults: 2m}
schedule:
  faults:
    - {at: 10s, for: forever, fault: cut, between: [london, frankfurt]}
    - {at: 30s, for: forever, fault: host-crash, host: london}
    - {at: 60s, fault: fail-over, cluster: standby, within: 5s..10s}
