name: poisoned-request-batch
description: |-
  A stale request batch blocks a re-elected controller. Broker 3 dies, and the controller, whose link to ZooKeeper is
  slow, is about to remove it from the ISRs when an operator deletes `/controller`. Its write fails and it resigns,
  but the requests queued for broker 3 stay in its batch. When it is elected again, that batch stops it from sending
  replica states to any broker. No release has a fix; with Faultline's, resigning clears the batches.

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
    defects: [poisoned-request-batch]
    options:
      zookeeper.session.timeout.ms: 6000
      zookeeper.connection.timeout.ms: 6000
      replica.lag.time.max.ms: 30000
      default.replication.factor: 2
      min.insync.replicas: 1
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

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
    - {at: 10s, for: 45s, fault: kill, process: broker3}
    - {at: 14s, for: 16s, fault: impair, from: host-of controller, to: [zk1, zk2, zk3], direction: both, delay: 1s}
    - {at: 27500ms, for: 0s, fault: delete-controller}
    # Kills the successor, so that only the first controller can be elected.
    - {at: 42s, for: 12s, fault: kill, process: controller}

demonstrates: {law: L-ISR-FULL, within: 4}
