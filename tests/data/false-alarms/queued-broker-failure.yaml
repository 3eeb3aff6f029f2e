name: queued-broker-failure
description: ZooKeeper is paused twice, so the controller elects a broker before it has handled its failure.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka2.london: {site: london}
    kafka4.london: {site: london}
    zk1.london: {site: london}
    zk2.frankfurt: {site: frankfurt}
    zk3.london: {site: london}
  lan: {delay: 6500us, jitter: 1625us}
  links:
    - {from: london, to: frankfurt, delay: 107100us}
    - {from: frankfurt, to: london, delay: 107100us}
cluster:
  zookeeper:
    version: fixed
    options:
      syncLimit: 10
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      leader.imbalance.check.interval.seconds: 30
    brokers:
      2:
        host: kafka2.london
      4:
        host: kafka4.london
workload:
  topics: 1
  partitions: 3
  replication_factor: 1
  records_per_second: 0
  record_size: 1kB
  admin: kafka2.london
  producers: []
  consumers: []
phases:
  warm_up: 1m
  faults: 23s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 0s, step: reassign, topic: topic-0, partitions: [2], replicas: [2, 4], admin_api: true}
    - {at: 2s, for: 10s, fault: pause, process: zk-leader}
    - {at: 12500ms, for: 10s, fault: pause, process: zk-leader}
