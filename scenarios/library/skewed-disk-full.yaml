name: skewed-disk-full
description: |-
  Data skew fills the disk of one broker of the stretch cluster, and then those of the others. Every broker has a
  replica of every partition, so a hot partition fills all disks at the same rate; only their free space differs. A
  broker with a full disk loses its only log directory and halts. It stays down until an operator frees space and
  restarts all brokers.

topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.lon: {site: london}
    kafka2.lon: {site: london}
    kafka3.fra: {site: frankfurt}
    kafka4.fra: {site: frankfurt}
    zk1.lon: {site: london}
    zk2.lon: {site: london}
    zk3.fra: {site: frankfurt}
    zk4.fra: {site: frankfurt}
    app.lon: {site: london}
    app.fra: {site: frankfurt}
  links:
    - {between: [london, frankfurt], delay: 15ms, jitter: 200us}

cluster:
  zookeeper:
    version: 3.8.2
    options:
      tickTime: 2000
      initLimit: 10
      syncLimit: 5
    servers:
      1: {host: zk1.lon}
      2: {host: zk2.lon}
      3: {host: zk3.fra}
      4: {host: zk4.fra}
  kafka:
    version: 3.6.2
    options:
      zookeeper.session.timeout.ms: 18000
      zookeeper.connection.timeout.ms: 18000
      default.replication.factor: 4
      min.insync.replicas: 3
      num.partitions: 10
      num.replica.fetchers: 4
      auto.create.topics.enable: true
    brokers:
      1: {host: kafka1.lon, options: {broker.rack: london}}
      2: {host: kafka2.lon, options: {broker.rack: london}}
      3: {host: kafka3.fra, options: {broker.rack: frankfurt}}
      4: {host: kafka4.fra, options: {broker.rack: frankfurt}}

workload:
  topics: 10
  partitions: 10
  replication_factor: 4
  records_per_second: 200
  record_size: 1kB
  skew: 60%
  admin: app.lon
  producers:
    # These producers keep the default delivery timeout of two minutes.
    - host: app.lon
      count: 1
      options:
        acks: all
        max.in.flight.requests.per.connection: 1
        batch.size: 16384
        buffer.memory: 67108864
    - host: app.fra
      count: 1
      options:
        acks: all
        max.in.flight.requests.per.connection: 1
        batch.size: 16384
        buffer.memory: 67108864
    # Producers with shorter timeouts get more indeterminate writes.
    - host: app.lon
      count: 1
      options:
        acks: all
        max.in.flight.requests.per.connection: 1
        batch.size: 16384
        buffer.memory: 67108864
        delivery.timeout.ms: 30000
        request.timeout.ms: 10000
    - host: app.fra
      count: 1
      options:
        acks: all
        max.in.flight.requests.per.connection: 1
        batch.size: 16384
        buffer.memory: 67108864
        delivery.timeout.ms: 30000
        request.timeout.ms: 10000
  consumers:
    - host: app.lon
      options: {auto.offset.reset: earliest}
    - host: app.fra
      options: {auto.offset.reset: earliest}

# Only the operator restarts brokers.
supervisor: {restart: never}

schedule:
  faults:
    # Free space on each disk, which the load uses up. Space is freed when the fault ends.
    - {at: 10s, for: 280s, fault: fill-disk, host: kafka1.lon, leave: 10MB}
    - {at: 10s, for: 280s, fault: fill-disk, host: kafka2.lon, leave: 25MB}
    - {at: 10s, for: 280s, fault: fill-disk, host: kafka3.fra, leave: 25MB}
    - {at: 10s, for: 280s, fault: fill-disk, host: kafka4.fra, leave: 25MB}

rollback: {restart: [broker1, broker2, broker3, broker4]}

expect:
  permitted_losses: 0
  steady_state: {controllers: 1, brokers: 4, zookeeper_leaders: 1, under_replicated: 0, offline: 0}
  at_end: {controllers: 1, brokers: 4, zookeeper_leaders: 1, under_replicated: 0, offline: 0}
  # Eventually no broker is left, and so no controller. ZooKeeper has its own hosts and only sees sessions close.
  throughout: {controllers: 0..1, brokers: 0..4, zookeeper_leaders: 1}
  sessions_expired: 4
  registrations: 4
  lossy_restarts: 0
  quorum_losses: 0
  longest_outage: ">= 100s"
