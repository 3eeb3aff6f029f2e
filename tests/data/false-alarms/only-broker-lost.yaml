name: only-broker-lost
description: The only broker of a cluster with ZooKeeper is lost, so there can be no controller.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    zk3.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 139800us}
    - {from: frankfurt, to: london, delay: 139800us}
cluster:
  zookeeper:
    version: fixed
    servers:
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    brokers:
      1:
        host: kafka1.london
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 0
  record_size: 1kB
  admin: kafka1.london
  producers: []
  consumers: []
phases:
  warm_up: 59s
  faults: 1s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 0s, for: forever, fault: host-crash, host: kafka1.london}
