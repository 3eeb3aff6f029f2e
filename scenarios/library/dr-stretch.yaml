name: dr-stretch
description: |-
  One cluster stretched over three sites. Each site has a replica of every partition and a ZooKeeper server, so any
  two sites are enough. London loses power for 2 minutes. `sim dr` measures the permanent loss of London.

topology:
  sites: [london, frankfurt, dublin]
  hosts:
    zk1.lon: {site: london}
    kafka1.lon: {site: london}
    kafka2.lon: {site: london}
    app.lon: {site: london}
    zk2.fra: {site: frankfurt}
    kafka3.fra: {site: frankfurt}
    kafka4.fra: {site: frankfurt}
    app.fra: {site: frankfurt}
    zk3.dub: {site: dublin}
    kafka5.dub: {site: dublin}
    kafka6.dub: {site: dublin}
  links:
    - {between: [london, frankfurt], delay: 15ms, jitter: 200us}
    - {between: [london, dublin], delay: 6ms, jitter: 200us}
    - {between: [dublin, frankfurt], delay: 13ms, jitter: 200us}

cluster:
  zookeeper:
    version: fixed
    options: {tickTime: 2000, initLimit: 10, syncLimit: 5}
    servers:
      1: {host: zk1.lon}
      2: {host: zk2.fra}
      3: {host: zk3.dub}
  kafka:
    version: fixed
    options:
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
    brokers:
      1: {host: kafka1.lon, options: {broker.rack: london}}
      2: {host: kafka2.lon, options: {broker.rack: london}}
      3: {host: kafka3.fra, options: {broker.rack: frankfurt}}
      4: {host: kafka4.fra, options: {broker.rack: frankfurt}}
      5: {host: kafka5.dub, options: {broker.rack: dublin}}
      6: {host: kafka6.dub, options: {broker.rack: dublin}}
workload:
  topics: 1
  partitions: 10
  replication_factor: 3
  records_per_second: 50
  record_size: 1kB
  producers:
    - {host: app.lon, options: {acks: all}}
    - {host: app.fra, options: {acks: all}}
  consumers:
    - {host: app.lon, options: {auto.offset.reset: earliest}}
    - {host: app.fra, options: {auto.offset.reset: earliest}}

phases: {faults: 3m, quiet_limit: 3m}

schedule:
  faults:
    - {at: 60s, for: 2m, fault: host-crash, host: london}
