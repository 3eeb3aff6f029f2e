name: zookeeper-to-kraft
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    zk1.london: {site: london}
    zk2.frankfurt: {site: frankfurt}
    zk3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    controller101.london: {site: london}
    controller102.london: {site: london}
    controller103.london: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  zookeeper:
    version: fixed
    options:
      tickTime: 1000
      initLimit: 20
      syncLimit: 10
      commitLogCount: 20
      snapCount: 200
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
      3: {host: zk3.frankfurt}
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
      num.replica.fetchers: 2
      replica.high.watermark.checkpoint.interval.ms: 20000
      min.insync.replicas: 2
      default.replication.factor: 2
      num.partitions: 3
      leader.imbalance.check.interval.seconds: 2
      log.flush.interval.messages: 4294967295
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      num.io.threads: 32
    migration:
      options:
        metadata.max.idle.interval.ms: 5000
      controllers:
        101: {host: controller101.london}
        102: {host: controller102.london}
        103: {host: controller103.london}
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
  topics: 1
  partitions: 3
  replication_factor: 2
  records_per_second: 2
  bursts:
    records_per_second: 100
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
      options:
        linger.ms: 5
        buffer.memory: 67108864
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 2
        linger.ms: 5
        buffer.memory: 67108864
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        enable.idempotence: false
    - host: app.london
      count: 1
      options:
        buffer.memory: 67108864
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        enable.idempotence: false
    - host: app.london
      count: 1
      options:
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
  consumers:
    - host: app.london
      count: 1
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
        enable.auto.commit: false
        auto.commit.interval.ms: 1000
        auto.offset.reset: earliest
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
        enable.auto.commit: false
        auto.commit.interval.ms: 1000
        auto.offset.reset: earliest
phases:
  warm_up: 30s
  faults: 51s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 4222ms, for: 46226ms, fault: impair, from: "host-of leader-of topic-0-2", to: [zk1.london, zk2.frankfurt, zk3.frankfurt, controller101.london, controller102.london, controller103.london], direction: both, delay: 22900us}
    - {at: 4605ms, step: migrate, to: dual-write}
    - {at: 15276ms, step: set-config, topic: topic-0, options: {min.insync.replicas: 2}, continue_on_error: true}
    - {at: 15290ms, step: set-config, topic: topic-0, unset: [min.insync.replicas], continue_on_error: true}
    - {at: 17055ms, for: 19070ms, fault: cut, from: "host-of leader-of topic-0-2", to: [zk1.london, zk2.frankfurt, zk3.frankfurt, controller101.london, controller102.london, controller103.london]}
    - {at: 27056ms, for: 23685ms, fault: flap, from: "host-of leader-of topic-0-2", to: [kafka1.frankfurt, kafka2.london, zk1.london, zk2.frankfurt, zk3.frankfurt, controller101.london, controller102.london, controller103.london], direction: both, down: 12530600us, up: 139800us}
  steps:
    - {at: 34932ms, step: migrate, to: kraft-brokers}
expect:
  steady_state:
    controllers: 1
    brokers: 2
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
