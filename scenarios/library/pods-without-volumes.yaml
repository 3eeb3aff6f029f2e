name: pods-without-volumes
description: |-
  ZooKeeper loses committed data when a server loses its volume. Server 1 is down while a broker dies and its
  partitions fail over. Then the two servers that recorded this go down too. Server 2 returns without its volume, and
  server 1 with its stale one. They form a majority and elect server 1, so everything committed in the meantime is
  lost, and server 3 truncates its log when it returns. The controller has cached newer znode versions than ZooKeeper
  has, so no ISR expands again. The invariants report this as a known hazard.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    zk1: {site: london}
    zk2: {site: london}
    zk3: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    servers: {1: zk1, 2: zk2, 3: zk3}
  kafka:
    options:
      default.replication.factor: 3
      min.insync.replicas: 2
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics: 1
  partitions: 6
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 120s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 2s, for: 58s, fault: kill, process: zk1}
    - {at: 5s, for: 95s, fault: kill, process: broker3}
    - {at: 50s, for: 40s, fault: kill, process: zk3}
    - {at: 50s, for: 10s, fault: lose-disk, process: zk2}

expect:
  accept: [lost-metadata, not-recovered]
  permitted_losses: 10000
  steady_state: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
