name: late-update-metadata
description: |-
  A delayed UpdateMetadata request overwrites newer metadata. The brokers of the two sites are partitioned for a
  minute, while ZooKeeper traffic passes. The controller times out an UpdateMetadata after request.timeout.ms and
  retries on a new connection. The kernel still holds the first request and delivers it when the partition heals,
  after all later ones. The broker accepts it and serves a stale ISR. With the fix, it drops updates older than its
  current state.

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
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.lon}
      2: {host: zk2.lon}
      3: {host: zk3.fra}
      4: {host: zk4.fra}
  kafka:
    version: fixed
    defects: [late-update-metadata]
    options:
      zookeeper.connection.timeout.ms: 18000
      num.replica.fetchers: 4
      min.insync.replicas: 3
      default.replication.factor: 4
      num.partitions: 10
    brokers:
      1:
        host: kafka1.lon
        options:
          broker.rack: london
      2:
        host: kafka2.lon
        options:
          broker.rack: london
      3:
        host: kafka3.fra
        options:
          broker.rack: frankfurt
      4:
        host: kafka4.fra
        options:
          broker.rack: frankfurt
workload:
  topics: 2
  partitions: 10
  replication_factor: 4
  records_per_second: 40
  record_size: 1kB
  admin: app.lon
  producers:
    - host: app.lon
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        buffer.memory: 67108864
    - host: app.fra
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        buffer.memory: 67108864
    - host: app.lon
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
    - host: app.fra
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
  consumers:
    - host: app.lon
      count: 1
      options:
        auto.offset.reset: earliest
    - host: app.fra
      count: 1
      options:
        auto.offset.reset: earliest
phases:
  random_timers: false
  warm_up: 30s
  faults: 70s
  quiet_hold: 30s
schedule:
  faults:
    - {at: 10s, for: 1m, fault: cut, from: [kafka1.lon, kafka2.lon], to: [kafka3.fra, kafka4.fra], direction: both}

demonstrates: {law: L-METADATA-CONVERGES, within: 4}
