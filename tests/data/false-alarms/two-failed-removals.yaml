name: two-failed-removals
description: An uncommitted removal leaves no majority, and the removal of the stopped voter then finds no leader.
topology:
  sites: [zone-a, zone-b, zone-c]
  hosts:
    kafka2.zone-b: {site: zone-b}
    kafka3.zone-c: {site: zone-c}
    controller1.zone-a: {site: zone-a}
    controller2.zone-b: {site: zone-b}
    controller3.zone-c: {site: zone-c}
  links:
    - {from: zone-a, to: zone-b, delay: 29300us}
    - {from: zone-a, to: zone-c, delay: 29300us}
    - {from: zone-b, to: zone-a, delay: 29300us}
    - {from: zone-b, to: zone-c, delay: 29300us}
    - {from: zone-c, to: zone-a, delay: 29300us}
    - {from: zone-c, to: zone-b, delay: 29300us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      controller.quorum.election.timeout.ms: 2000
    controllers:
      101: {host: controller1.zone-a}
      102: {host: controller2.zone-b}
      103: {host: controller3.zone-c}
    brokers:
      2:
        host: kafka2.zone-b
      3:
        host: kafka3.zone-c
workload:
  topics:
    - {name: orders, partitions: 1, replication_factor: 2}
  records_per_second: 0
  record_size: 1kB
  admin: kafka2.zone-b
  producers: []
  consumers: []
start:
  stopped: [controller102]
phases:
  warm_up: 77s
  faults: 20s
  quiet_hold: 9500ms
schedule:
  faults:
    - {at: 0s, for: 15s, fault: pause, process: broker2}
    - {at: 0s, for: 0s, fault: upgrade-kraft-version}
    - {at: 10s, for: 0s, fault: remove-controller, process: controller101}
    - {at: 20s, for: 0s, fault: remove-controller, process: controller102}
