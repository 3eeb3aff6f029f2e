name: no-broker-generation
description: |-
  Without broker epochs, the controller misses a quick restart. Broker 3 is killed and restarts. Its znode disappears
  and is recreated before the controller, whose link to ZooKeeper is slow, reads it. The controller mistakes the new
  process for the old one and sends it nothing. With the fix, the czxid reveals the restart.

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
    defects: [no-broker-generation]
    options:
      zookeeper.session.timeout.ms: 12000
      zookeeper.connection.timeout.ms: 6000
      replica.lag.time.max.ms: 5000
      default.replication.factor: 2
      min.insync.replicas: 1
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
    - {at: 8s, for: 35s, fault: impair, from: host-of controller, to: [zk1, zk2, zk3], direction: both, delay: 1500ms}
    - {at: 10s, for: 3s, fault: kill, process: broker3}

demonstrates: {law: C-STALE-REQUEST-REJECTED, within: 2}
