name: unclean-election-in-copy
description: "The batch that copies the metadata also holds an unclean election."
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.paris: {site: paris}
    kafka2.frankfurt: {site: frankfurt}
    zk1.frankfurt: {site: frankfurt}
    zk2.paris: {site: paris}
    zk3.london: {site: london}
    app.london: {site: london}
    controller101.frankfurt: {site: frankfurt}
    controller102.paris: {site: paris}
    controller103.london: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: london, to: paris, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms}
    - {from: frankfurt, to: paris, delay: 15ms}
    - {from: paris, to: london, delay: 15ms}
    - {from: paris, to: frankfurt, delay: 15ms}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.paris}
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      unclean.leader.election.enable: true
      leader.imbalance.check.interval.seconds: 2
    migration:
      controllers:
        101: {host: controller101.frankfurt}
        102: {host: controller102.paris}
        103: {host: controller103.london}
    brokers:
      1:
        host: kafka1.paris
      2:
        host: kafka2.frankfurt
workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 5
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
  consumers: []
phases:
  warm_up: 30s
  faults: 28s
  quiet_hold: 10s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 4500ms, step: migrate, to: dual-write}
    - {at: 7s, for: 8s, fault: cut, from: [zk1.frankfurt, zk2.paris, zk3.london], to: controller103.london, direction: both}
    - {at: 8s, for: 20s, fault: pause, process: controller}
    - {at: 10510ms, for: 10ms, fault: kill, process: broker2}
