name: frozen-high-watermark
description: A leader restarts with an old high watermark, and its ISR stays below the minimum.
topology:
  sites: [zone-a, zone-b]
  hosts:
    kafka1.zone-a: {site: zone-a}
    kafka2.zone-b: {site: zone-b}
    kafka3.zone-b: {site: zone-b}
    controller2.zone-a: {site: zone-a}
    controller3.zone-a: {site: zone-a}
    app.zone-a: {site: zone-a}
    app.zone-b: {site: zone-b}
  links:
    - {from: zone-a, to: zone-b, delay: 175300us}
    - {from: zone-b, to: zone-a, delay: 175300us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.high.watermark.checkpoint.interval.ms: 20000
      unclean.leader.election.enable: true
      min.insync.replicas: 2
    controllers:
      102: {host: controller2.zone-a}
      103: {host: controller3.zone-a}
    brokers:
      1:
        host: kafka1.zone-a
      2:
        host: kafka2.zone-b
      3:
        host: kafka3.zone-b
workload:
  topics:
    - {name: orders, partitions: 2, replication_factor: 2}
  records_per_second: 1
  record_size: 1kB
  admin: app.zone-a
  producers:
    - host: app.zone-b
      count: 1
  consumers:
    - host: app.zone-a
      count: 1
phases:
  warm_up: 90s
  faults: 30s
  quiet_hold: 11500ms
schedule:
  faults:
    - {at: 0s, for: 10s, fault: cut, from: app.zone-a, to: kafka2.zone-b, direction: both}
    - {at: 18s, for: 8s, fault: fill-disk, host: "host-of leader-of orders-1", leave: 0B}
    - {at: 20s, for: forever, fault: kill, process: broker3}
    - {at: 29s, for: 800ms, fault: cut, from: controller3.zone-a, to: kafka2.zone-b, direction: both}
