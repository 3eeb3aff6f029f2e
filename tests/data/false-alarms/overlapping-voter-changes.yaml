name: overlapping-voter-changes
description: A leader dies with an uncommitted removal while a voter is stopped and another change waits.
topology:
  sites: [zone-a, zone-b]
  hosts:
    kafka3.zone-b: {site: zone-b}
    controller1.zone-a: {site: zone-a}
    controller2.zone-b: {site: zone-b}
    controller3.zone-a: {site: zone-a}
  links:
    - {from: zone-a, to: zone-b, delay: 73100us}
    - {from: zone-b, to: zone-a, delay: 73100us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    controllers:
      101: {host: controller1.zone-a}
      102: {host: controller2.zone-b}
      103: {host: controller3.zone-a}
    brokers:
      3:
        host: kafka3.zone-b
workload:
  topics:
    - {name: orders, partitions: 1, replication_factor: 1}
  records_per_second: 0
  record_size: 1kB
  admin: kafka3.zone-b
  producers: []
  consumers: []
start:
  stopped: [controller102]
phases:
  warm_up: 80s
  faults: 1s
  quiet_hold: 9500ms
schedule:
  faults:
    - {at: 0s, for: 0s, fault: upgrade-kraft-version}
    - {at: 10ms, for: 0s, fault: remove-controller, process: controller103}
    - {at: 100ms, for: 0s, fault: add-controller, process: controller103}
    - {at: 120ms, for: 10ms, fault: kill, process: controller}
