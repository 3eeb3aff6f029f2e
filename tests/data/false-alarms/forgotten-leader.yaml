name: forgotten-leader
description: Two of three ZooKeeper servers lose their disks, and a topic is created again under a running leader.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    zk1.frankfurt: {site: frankfurt}
    zk2.london: {site: london}
    zk3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  lan: {delay: 85100us, jitter: 21275us}
  links:
    - {from: london, to: frankfurt, delay: 150400us}
    - {from: frankfurt, to: london, delay: 150400us, jitter: 37600us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.london}
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    options:
      offsets.topic.replication.factor: 1
    brokers:
      1:
        host: kafka1.frankfurt
      2:
        host: kafka2.london
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 1
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
  consumers:
    - host: app.london
      count: 1
      group: readers
      options:
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
phases:
  warm_up: 50s
  faults: 1s
  quiet_hold: 16s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: lose-disk, process: broker2}
    - {at: 0s, for: 200ms, fault: lose-disk, process: zk-leader}
    - {at: 50ms, for: 10ms, fault: lose-disk, process: zk1}
