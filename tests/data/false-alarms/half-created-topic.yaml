name: half-created-topic
description: The controller dies while it creates a topic, and the producers see only one of its partitions.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka4.london: {site: london}
    zk1.frankfurt: {site: frankfurt}
    zk2.london: {site: london}
    zk3.frankfurt: {site: frankfurt}
    app.london: {site: london}
  lan: {delay: 199700us, jitter: 49925us}
  links:
    - {from: london, to: frankfurt, delay: 199900us, jitter: 49975us}
    - {from: frankfurt, to: london, delay: 199900us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.london}
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    brokers:
      1:
        host: kafka1.frankfurt
      2:
        host: kafka2.london
      4:
        host: kafka4.london
workload:
  topics:
    - {name: orders, partitions: 2, replication_factor: 1}
  records_per_second: 1
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
    - host: app.london
      count: 1
  consumers:
    - host: app.london
      count: 1
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 42s
  faults: 6s
  quiet_hold: 23s
schedule:
  faults:
    - {at: 5s, for: 10ms, fault: kill, process: broker2}
