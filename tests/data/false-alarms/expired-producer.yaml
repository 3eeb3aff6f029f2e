name: expired-producer
description: A replica that has fetched none of a producer's batches becomes the leader.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka5.frankfurt: {site: frankfurt}
    zk3.frankfurt: {site: frankfurt}
    zk4.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 26ms}
    - {from: frankfurt, to: london, delay: 26ms}
cluster:
  zookeeper:
    version: fixed
    servers:
      3: {host: zk3.frankfurt}
      4: {host: zk4.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      log.retention.ms: 4000
      log.retention.check.interval.ms: 1000
    brokers:
      1:
        host: kafka1.london
      3:
        host: kafka3.frankfurt
      5:
        host: kafka5.frankfurt
workload:
  topics: 1
  partitions: 1
  replication_factor: 3
  records_per_second: 1
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
    - host: app.london
      count: 1
  consumers: []
phases:
  warm_up: 38s
  faults: 2s
  quiet_hold: 23s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: kill, process: broker1}
    - {at: 200ms, for: 10ms, fault: host-crash, host: "host-of broker3", unsynced: lose}
