name: wait-for-own-ephemeral
description: |-
  A broker waits for its own session to expire. Broker 1 loses its session and re-registers over a slow link, and a
  firewall resets the connection while the response is in flight. The retry, in the same session, finds a znode with
  the broker's own data and waits for the owning session to end. With the fix, the broker checks whether it is the
  owner.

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
    defects: [wait-for-own-ephemeral]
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
    - {at: 10s, for: 10s, fault: cut, between: [kafka1, [zk1, zk2, zk3]]}
    - {at: 18s, for: 25s, fault: impair, from: kafka1, to: [zk1, zk2, zk3], direction: both, delay: 500ms}
    - {at: 22700ms, for: 0s, fault: reset-connections, between: [kafka1, [zk1, zk2, zk3]]}
    - {at: 25900ms, for: 0s, fault: reset-connections, between: [kafka1, [zk1, zk2, zk3]]}
    - {at: 29100ms, for: 0s, fault: reset-connections, between: [kafka1, [zk1, zk2, zk3]]}
    - {at: 32300ms, for: 0s, fault: reset-connections, between: [kafka1, [zk1, zk2, zk3]]}

demonstrates: {law: L-ALL-REGISTERED, within: 12}
