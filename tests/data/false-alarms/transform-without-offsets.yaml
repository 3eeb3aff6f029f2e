name: transform-without-offsets
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    zk1.frankfurt: {site: frankfurt}
    zk2.london: {site: london}
    zk3.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  zookeeper:
    version: fixed
    options:
      initLimit: 20
      syncLimit: 10
      commitLogCount: 20
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.london}
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.connection.timeout.ms: 18000
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
      replica.lag.time.max.ms: 5000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      num.replica.fetchers: 2
      replica.high.watermark.checkpoint.interval.ms: 20000
      min.insync.replicas: 2
      default.replication.factor: 2
      num.partitions: 2
      leader.imbalance.check.interval.seconds: 5
      log.flush.interval.messages: 50
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      transaction.state.log.num.partitions: 2
      transaction.state.log.replication.factor: 2
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      num.io.threads: 32
    brokers:
      1:
        host: kafka1.frankfurt
        options:
          broker.rack: frankfurt
      2:
        host: kafka2.london
        options:
          broker.rack: london
workload:
  topics: 2
  partitions: 2
  replication_factor: 2
  records_per_second: 20
  bursts:
    records_per_second: 80
    before: 100ms
    after: 100ms
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.london
      count: 1
      topics: [topic-0]
      client: franz-go
      options:
        transaction.timeout.ms: 20000
        max.in.flight.requests.per.connection: 2
        linger.ms: 5
        request.timeout.ms: 30000
        delivery.timeout.ms: 120000
      transactions:
        commit_interval: 500ms
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      client: librdkafka
      transactions:
        abort: 10%
    - host: app.london
      count: 1
      topics: [topic-0]
      options:
        max.in.flight.requests.per.connection: 1
    - host: app.london
      count: 1
      topics: [topic-0]
      client: sarama
      options:
        acks: all
  consumers:
    - host: app.london
      count: 1
      options:
        isolation.level: read_committed
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      group: readers
      client: franz-go
      options:
        isolation.level: read_committed
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 6000
        max.poll.interval.ms: 30000
        enable.auto.commit: false
    - host: app.frankfurt
      count: 1
      group: readers
      client: franz-go
      options:
        isolation.level: read_committed
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 6000
        max.poll.interval.ms: 30000
        enable.auto.commit: false
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 10000
      transform:
        to: topic-1
        transactions:
          commit_interval: 3s
          abort: 50%
        options:
          transaction.timeout.ms: 8000
          max.in.flight.requests.per.connection: 2
          linger.ms: 0
          delivery.timeout.ms: 30000
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 10000
      transform:
        to: topic-1
        transactions:
          commit_interval: 3s
          abort: 50%
        options:
          transaction.timeout.ms: 8000
          max.in.flight.requests.per.connection: 2
          linger.ms: 0
          delivery.timeout.ms: 30000
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 10000
      transform:
        to: topic-1
        transactions:
          commit_interval: 3s
          abort: 50%
        options:
          transaction.timeout.ms: 8000
          max.in.flight.requests.per.connection: 2
          linger.ms: 0
          delivery.timeout.ms: 30000
  sessions:
    - {host: app.london, count: 1, servers: [1, 2, 3], session_timeout: 6s, pause: 827ms}
    - {host: app.frankfurt, count: 1, servers: [1, 2, 3], session_timeout: 6s, pause: 827ms}
supervisor: {start_up: 100ms..500ms}
phases:
  warm_up: 50500ms
  faults: 109s
  quiet_hold: 25s
schedule:
  faults:
    - {at: 1277ms, for: 106723ms, fault: cut, from: london, to: frankfurt}
    - {at: 12460ms, for: 1283ms, fault: host-crash, host: kafka2.london, unsynced: lose}
    - {at: 12460ms, for: 1283ms, fault: host-crash, host: zk2.london, unsynced: lose}
    - {at: 12460ms, for: 1283ms, fault: host-crash, host: zk3.london, unsynced: lose}
expect:
  steady_state:
    controllers: 1
    brokers: 2
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
  at_end:
    controllers: 1
    brokers: 2
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
