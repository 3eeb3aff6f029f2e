name: unnoticed-truncation
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka2.london: {site: london}
    zk3.paris: {site: paris}
    zk4.paris: {site: paris}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: london, to: paris, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: paris, delay: 15ms, jitter: 200us}
    - {from: paris, to: london, delay: 15ms, jitter: 200us}
    - {from: paris, to: frankfurt, delay: 15ms, jitter: 200us}
cluster:
  zookeeper:
    version: fixed
    options:
      tickTime: 1000
    servers:
      3: {host: zk3.paris}
      4: {host: zk4.paris}
  kafka:
    version: fixed
    options:
      broker.rack: london
      zookeeper.connection.timeout.ms: 18000
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
      replica.lag.time.max.ms: 5000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      num.partitions: 5
      leader.imbalance.check.interval.seconds: 10
      log.flush.interval.messages: 4294967295
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      transaction.state.log.num.partitions: 3
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 1
      num.io.threads: 32
    brokers:
      2:
        host: kafka2.london
workload:
  topics: 2
  partitions: 5
  replication_factor: 1
  records_per_second: 1
  record_size: 1kB
  end_offsets_every: 500ms
  admin: app.london
  producers:
    - host: app.london
      count: 1
      topics: [topic-0]
      client: franz-go
      options:
        transaction.timeout.ms: 20000
        max.in.flight.requests.per.connection: 1
        linger.ms: 5
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
      transactions:
        commit_interval: 3s
        abort: 10%
    - host: app.paris
      count: 1
      topics: [topic-0]
      options:
        max.in.flight.requests.per.connection: 1
        linger.ms: 50
  consumers:
    - host: app.frankfurt
      count: 1
      client: sarama
      options:
        isolation.level: read_committed
        auto.offset.reset: earliest
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 10000
        max.poll.interval.ms: 30000
        auto.commit.interval.ms: 1000
      transform:
        to: topic-1
        transactions:
          commit_interval: 500ms
          abort: 30%
        options:
          max.in.flight.requests.per.connection: 1
          linger.ms: 50
          request.timeout.ms: 5000
          delivery.timeout.ms: 15000
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 10000
        max.poll.interval.ms: 30000
        auto.commit.interval.ms: 1000
      transform:
        to: topic-1
        transactions:
          commit_interval: 500ms
          abort: 30%
        options:
          max.in.flight.requests.per.connection: 1
          linger.ms: 50
          request.timeout.ms: 5000
          delivery.timeout.ms: 15000
supervisor: {start_up: 100ms..500ms}
phases:
  warm_up: 30s
  faults: 43s
  quiet_hold: 25s
schedule:
  faults:
    - {at: 1056ms, for: 31172ms, fault: host-crash, host: "host-of controller"}
    - {at: 1328ms, for: 18391ms, fault: kill, process: "leader-of topic-1-4"}
    - {at: 3054ms, for: 24085ms, fault: kill, process: controller}
    - {at: 3528ms, for: 38635ms, fault: fail-disk, host: "host-of controller", errno: EROFS}
expect:
  steady_state:
    controllers: 1
    brokers: 1
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
  at_end:
    controllers: 1
    brokers: 1
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
