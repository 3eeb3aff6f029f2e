name: sync-after-unstored-copy
description: "A controller syncs ZooKeeper after its predecessor copied the metadata, but could not store that."
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    zk1.london: {site: london}
    zk2.frankfurt: {site: frankfurt}
    zk3.london: {site: london}
    zk4.frankfurt: {site: frankfurt}
    zk5.london: {site: london}
    app.london: {site: london}
    controller101.frankfurt: {site: frankfurt}
    controller102.london: {site: london}
    controller103.london: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}
cluster:
  zookeeper:
    version: fixed
    options:
      tickTime: 3000
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
      3: {host: zk3.london}
      4: {host: zk4.frankfurt}
      5: {host: zk5.london}
  kafka:
    version: fixed
    options:
      leader.imbalance.check.interval.seconds: 2
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
    migration:
      controllers:
        101: {host: controller101.frankfurt}
        102: {host: controller102.london}
        103: {host: controller103.london}
    brokers:
      1:
        host: kafka1.frankfurt
      2:
        host: kafka2.london
workload:
  topics: 1
  partitions: 8
  replication_factor: 2
  records_per_second: 0
  record_size: 1kB
  admin: app.london
  producers: []
  consumers:
    - host: app.london
      count: 1
      group: readers
      options:
        auto.commit.interval.ms: 1000
phases:
  warm_up: 40s
  faults: 100s
  quiet_hold: 23s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 53213ms, step: migrate, to: dual-write}
    - {at: 57130ms, for: 20s, fault: partition, groups: [[controller101.frankfurt], [zk2.frankfurt, zk3.london]]}
    - {at: 57123ms, for: 20s, fault: cut, from: frankfurt, to: zk5.london}
