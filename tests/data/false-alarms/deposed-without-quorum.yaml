name: deposed-without-quorum
description: The only voter loses its disk before a leader has learnt of its successor.
topology:
  sites: [zone-a, zone-b]
  hosts:
    kafka1.zone-b: {site: zone-b}
    kafka3.zone-a: {site: zone-a}
    controller3.zone-b: {site: zone-b}
    app.zone-b: {site: zone-b}
  links:
    - {from: zone-a, to: zone-b, delay: 1ms}
    - {from: zone-b, to: zone-a, delay: 1ms}
cluster:
  kafka:
    mode: kraft
    version: fixed
    controllers:
      103: {host: controller3.zone-b}
    initial_controllers: [103]
    brokers:
      1:
        host: kafka1.zone-b
      3:
        host: kafka3.zone-a
workload:
  topics:
    - {name: orders, partitions: 1, replication_factor: 2, assignment: [[3, 1]]}
  records_per_second: 1
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.zone-b
  producers:
    - host: app.zone-b
      count: 1
  consumers:
    - host: app.zone-b
      count: 1
start:
  partitions:
    orders-0: {isr: [1], size: 27683B, lag: {3: 630B}}
phases:
  warm_up: 75s
  faults: 11s
  quiet_hold: 8500ms
schedule:
  faults:
    - {at: 1s, for: 10s, fault: cut, from: "host-of broker1", to: controller3.zone-b, direction: both}
    - {at: 10s, for: 10ms, fault: lose-disk, process: controller103}
