topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.london: {site: london, disk: {write_back: never}}
    zk2.frankfurt: {site: frankfurt}
    zk3.london: {site: london, disk: {write_back: never}}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  zookeeper:
    version: fixed
    options:
      tickTime: 3000
      commitLogCount: 20
      snapCount: 200
    servers:
      2: {host: zk2.frankfurt}
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.connection.timeout.ms: 18000
      min.insync.replicas: 3
      default.replication.factor: 4
      num.partitions: 2
      auto.leader.rebalance.enable: false
      leader.imbalance.check.interval.seconds: 30
      log.flush.interval.messages: 50
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 4
      transaction.state.log.min.isr: 3
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 4
      num.io.threads: 32
      inter.broker.protocol.version: 2.4
    brokers:
      1:
        host: kafka1.frankfurt
        options:
          broker.rack: frankfurt
      2:
        host: kafka2.london
        options:
          broker.rack: london
      3:
        host: kafka3.frankfurt
        options:
          broker.rack: frankfurt
      4:
        host: kafka4.london
        options:
          broker.rack: london
workload:
  topics: 1
  partitions: 1
  replication_factor: 4
  records_per_second: 1
  record_size: 1kB
  end_offsets_every: 500ms
  admin: app.frankfurt
  producers:
    - host: app.frankfurt
      count: 1
      client: sarama
      options:
        delivery.timeout.ms: 120000
      transactions:
        commit_interval: 3s
        abort: 30%
    - host: app.frankfurt
      count: 1
      client: franz-go
  consumers:
    - host: app.frankfurt
      count: 1
      options:
        isolation.level: read_committed
        auto.offset.reset: earliest
supervisor: {restart: 1s, start_up: 100ms..500ms}
phases:
  warm_up: 40500ms
  faults: 76s
  quiet_hold: 25s
schedule:
  faults:
    - {at: 32039ms, for: 42961ms, fault: host-crash, host: kafka3.frankfurt}
    - {at: 48842ms, for: 26158ms, fault: host-crash, host: kafka4.london, unsynced: lose}
    - {at: 48842ms, for: 26158ms, fault: host-crash, host: zk3.london, unsynced: lose}
    - {at: 55863ms, for: 4784ms, fault: restart, process: broker1, grace: 4784ms, delay: 0s}
    - {at: 60647ms, for: 4784ms, fault: restart, process: broker2, grace: 4784ms, delay: 0s}
expect:
  steady_state:
    controllers: 1
    brokers: 4
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
  at_end:
    controllers: 1
    brokers: 4
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
