name: late-update-of-deleted-topic
description: An UpdateMetadata request arrives after its topic was deleted and created again.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.frankfurt: {site: frankfurt}
    zk1.frankfurt: {site: frankfurt}
    app.london: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 143700us}
    - {from: frankfurt, to: london, delay: 143700us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
  kafka:
    version: fixed
    options:
      replica.lag.time.max.ms: 5000
    brokers:
      1:
        host: kafka1.london
      3:
        host: kafka3.frankfurt
      4:
        host: kafka4.frankfurt
        begins: by-hand
workload:
  topics: 1
  partitions: 4
  replication_factor: 2
  records_per_second: 1
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
  consumers: []
phases:
  warm_up: 46s
  faults: 40s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 0s, for: 40s, fault: cut, from: "host-of broker3", to: "host-of broker1", direction: both}
    - {at: 10s, step: reassign, topic: topic-0, partitions: [3], replicas: [1], admin_api: true}
    - {at: 30s, step: delete-topic, topic: topic-0}
    - {at: 30s, for: forever, fault: host-crash, host: kafka4.frankfurt}
  steps:
    - {at: 40s, step: create-topic, topic: topic-0}
