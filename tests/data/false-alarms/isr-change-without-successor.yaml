name: isr-change-without-successor
description: A deposed leader has an ISR change pending, and the partition's last in-sync replica is lost.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.london: {site: london}
    zk1.london: {site: london}
    zk2.frankfurt: {site: frankfurt}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 36200us}
    - {from: frankfurt, to: london, delay: 36200us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      transaction.state.log.num.partitions: 3
    brokers:
      1:
        host: kafka1.frankfurt
      2:
        host: kafka2.london
      3:
        host: kafka3.london
workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 1
  record_size: 1kB
  admin: app.frankfurt
  producers:
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      transactions: true
  consumers: []
phases:
  warm_up: 38s
  faults: 6s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 0s, for: 6s, fault: cut, from: "host-of coordinator-of producer-frankfurt-1", to: [zk1.london, zk2.frankfurt], direction: both}
    - {at: 0s, for: 10ms, fault: kill, process: "leader-of __transaction_state-2"}
    - {at: 0s, for: forever, fault: kill, process: broker3}
