name: acknowledged-without-successor
description: An acknowledgement arrives after the only replica has lost its disk, and no broker leads again.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    app.london: {site: london}
  lan: {delay: 15ms, jitter: 3750us}
  links:
    - {from: london, to: frankfurt, delay: 74200us}
    - {from: frankfurt, to: london, delay: 74200us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.lag.time.max.ms: 10000
    controllers:
      102: {host: controller2.frankfurt}
    initial_controllers: [102]
    brokers:
      1:
        host: kafka1.london
        replacement: app.london
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 1
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
  consumers: []
phases:
  warm_up: 40s
  faults: 1s
  quiet_hold: 24s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: lose-disk, process: controller102}
  steps:
    - {at: 150ms, step: replace-broker, broker: 1, timeout: 40s}
