name: stale-end-offset
description: A fenced broker reports an old end offset of a partition whose only in-sync replica is lost.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka4.london: {site: london}
    controller1.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 26100us}
    - {from: frankfurt, to: london, delay: 26100us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    controllers:
      101: {host: controller1.frankfurt}
    brokers:
      1:
        host: kafka1.frankfurt
      4:
        host: kafka4.london
workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 1
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
  consumers:
    - host: app.london
      count: 1
phases:
  warm_up: 32s
  faults: 70s
  quiet_hold: 14s
schedule:
  faults:
    - {at: 0s, for: 20s, fault: cut, from: kafka4.london, to: controller1.frankfurt, direction: both}
    - {at: 10s, for: 1m, fault: kill, process: controller}
    - {at: 43500ms, for: forever, fault: kill, process: broker1}
