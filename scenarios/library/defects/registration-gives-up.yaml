name: registration-gives-up
description: |-
  A broker gives up registering when its znode already exists. Broker 1 loses its session, and ZooKeeper's responses
  are briefly lost while it re-registers. A server creates a session and the broker's znode, but the broker never
  finds out. In its next session it finds the znode and gives up, as releases before 2.2.0 do for any znode owned by
  another session.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    kafka4: {site: london}
    zk1: {site: london}
    zk2: {site: london}
    zk3: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    servers: {1: zk1, 2: zk2, 3: zk3}
  kafka:
    defects: [registration-gives-up]
    options:
      zookeeper.session.timeout.ms: 6000
      zookeeper.connection.timeout.ms: 6000
      replica.lag.time.max.ms: 5000
      default.replication.factor: 2
      min.insync.replicas: 1
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
    brokers: {1: kafka1, 2: kafka2, 3: kafka3, 4: kafka4}

workload:
  topics: 2
  partitions: 4
  replication_factor: 2
  records_per_second: 50
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 60s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 10s, for: 10s, fault: cut, between: [kafka1, [zk1, zk2, zk3]]}
    - {at: 20s, for: 30s, fault: impair, from: kafka1, to: [zk1, zk2, zk3], direction: both, delay: 300ms}
    # Only responses are lost.
    - {at: 22400ms, for: 3s, fault: cut, from: [zk1, zk2, zk3], to: kafka1}

demonstrates: {law: L-ALL-REGISTERED, within: 8}
