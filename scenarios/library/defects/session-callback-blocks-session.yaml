name: session-callback-blocks-session
description: |-
  A deadlock keeps a broker from ever registering again. The controller loses ZooKeeper while it has an ISR change to
  write, and its session expires. The handler that creates the new session waits for the controller's event thread,
  which is waiting for a session. The broker keeps running, unregistered. With the fix, session expiry wakes threads
  that wait for a connection.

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
    defects: [session-callback-blocks-session]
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

demonstrates: {law: L-ALL-REGISTERED, within: 2}
