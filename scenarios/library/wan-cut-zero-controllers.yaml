name: wan-cut-zero-controllers
description: |-
  The stretch cluster loses its WAN for a minute: the test after which an operator saw no active controller for hours.
  It lasted until all brokers were restarted ("brain-dead"). With the rules of Kafka 3.6.2 and ZooKeeper 3.8.2, the
  cluster behaves as it should: both sides stall, the ensemble elects a leader when the partition heals, every session
  survives, and the controller and all epochs are unchanged.
base: wan-cut-one-controller
schedule:
  faults:
    - {at: 10s, for: 60s, fault: cut, between: [london, frankfurt]}
expect:
  accept: []
  throughout: {controllers: 1}
  controller_changes: 0
  registrations: 0
  leader_elections: 0
  truncations: 0
  quorum_losses: ">= 1"
  zookeeper_elections: ">= 1"
  isr_shrinks: "<= 100"
  longest_outage: ">= 55s"
phases:
