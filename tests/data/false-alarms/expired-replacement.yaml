name: expired-replacement
description: After an unclean election, retention deletes the record that replaced a consumer's last one.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    zk1.london: {site: london}
    zk3.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.london}
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      unclean.leader.election.enable: true
      log.retention.ms: 4000
      log.retention.check.interval.ms: 1000
    brokers:
      2:
        host: kafka2.london
      3:
        host: kafka3.frankfurt
workload:
  topics: 1
  partitions: 2
  replication_factor: 2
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
      options:
        request.timeout.ms: 10000
  consumers:
    - host: app.frankfurt
      count: 1
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 35s
  faults: 22s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 1s, for: 20s, fault: cut, from: "host-of controller", to: [zk1.london, zk3.london], direction: both}
    - {at: 20s, step: rolling-restart, nodes: [2], timeout: 40s, grace: 30s}
    - {at: 21s, for: 500ms, fault: kill, process: broker3}
