name: truncated-by-empty-leader
description: Servers with empty disks elect a leader that truncates the last full log before it is established.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.paris: {site: paris}
    kafka3.london: {site: london}
    zk1.paris: {site: paris}
    zk2.london: {site: london}
    zk3.frankfurt: {site: frankfurt}
    zk4.paris: {site: paris}
    zk5.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
  lan: {delay: 28100us, jitter: 7025us}
  links:
    - {from: london, to: frankfurt, delay: 121600us, jitter: 30400us}
    - {from: london, to: paris, delay: 121600us, jitter: 30400us}
    - {from: frankfurt, to: london, delay: 121600us, jitter: 30400us}
    - {from: frankfurt, to: paris, delay: 121600us, jitter: 30400us}
    - {from: paris, to: london, delay: 121600us, jitter: 30400us}
    - {from: paris, to: frankfurt, delay: 121600us, jitter: 30400us}
cluster:
  zookeeper:
    version: fixed
    options:
      tickTime: 3000
      snapCount: 200
    servers:
      1: {host: zk1.paris}
      2: {host: zk2.london}
      3: {host: zk3.frankfurt}
      4: {host: zk4.paris}
      5: {host: zk5.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 9000
      zookeeper.connection.timeout.ms: 9000
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
      replica.lag.time.max.ms: 10000
      replica.fetch.wait.max.ms: 2000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      min.insync.replicas: 2
      default.replication.factor: 2
      num.partitions: 2
      leader.imbalance.check.interval.seconds: 5
      log.flush.interval.messages: 1
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      num.io.threads: 32
      inter.broker.protocol.version: 2.1
    brokers:
      1:
        host: kafka1.frankfurt
        options:
          broker.rack: frankfurt
      2:
        host: kafka2.paris
        options:
          broker.rack: paris
      3:
        host: kafka3.london
        options:
          broker.rack: london
workload:
  topics: 1
  partitions: 1
  replication_factor: 2
  records_per_second: 1
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 2
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
        enable.idempotence: false
    - host: app.london
      count: 1
      options:
        buffer.memory: 67108864
        enable.idempotence: false
  consumers:
    - host: app.london
      count: 1
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
  sessions:
    - {host: app.london, count: 1, servers: [1, 2, 3, 4, 5], session_timeout: 6s, pause: 1800ms}
    - {host: app.frankfurt, count: 1, servers: [1, 2, 3, 4, 5], session_timeout: 6s, pause: 1800ms}
supervisor: {restart: 1s, start_up: 1s..3s}
phases:
  warm_up: 51s
  faults: 9s
  quiet_hold: 16s
schedule:
  faults:
    - {at: 1789ms, for: 365ms, fault: lose-disk, process: zk4}
    - {at: 1800ms, for: 1147ms, fault: lose-disk, process: zk-leader}
    - {at: 1812ms, for: 694ms, fault: lose-disk, process: zk-leader}
    - {at: 1814ms, for: 923ms, fault: lose-disk, process: zk1}
    - {at: 2422ms, for: 3041ms, fault: lose-disk, process: zk5}
    - {at: 3580ms, for: 663ms, fault: lose-disk, process: zk3}
    - {at: 3710ms, for: 2623ms, fault: lose-disk, process: zk1}
    - {at: 8228ms, for: 772ms, fault: lose-disk, process: zk-leader}
expect:
  steady_state:
    controllers: 1
    brokers: 3
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
