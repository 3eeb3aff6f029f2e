name: soft-failure-late-isr-write
description: |-
  A deposed controller completes an ISR write. It loses ZooKeeper while it has an ISR change to write; its session
  expires and another broker is elected. When it reconnects, it finishes the write in its new session before handling
  the expiry, and ZooKeeper accepts it. With the fix, the write is abandoned with its session.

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
    defects: [soft-failure-late-isr-write]
    options:
      zookeeper.session.timeout.ms: 6000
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
    # Broker 2 falls behind, and its leaders ask the controller to shrink the ISRs.
    - {at: 10s, for: 15s, fault: cut, between: [kafka2, [kafka1, kafka3, kafka4]]}
    # Meanwhile the controller loses ZooKeeper for longer than its session timeout.
    - {at: 14s, for: 15s, fault: cut, between: [host-of controller, [zk1, zk2, zk3]]}

demonstrates: {law: C-ZOMBIE-NO-EFFECT, within: 4}
