name: zookeeper-to-kraft
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.paris: {site: paris}
    kafka2.london: {site: london}
    zk1.london: {site: london}
    zk2.london: {site: london}
    zk3.paris: {site: paris}
    zk4.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
    controller101.london: {site: london}
    controller102.paris: {site: paris}
    controller103.paris: {site: paris}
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
      initLimit: 20
      syncLimit: 10
      commitLogCount: 20
    servers:
      1: {host: zk1.london}
      2: {host: zk2.london}
      3: {host: zk3.paris}
      4: {host: zk4.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 9000
      zookeeper.connection.timeout.ms: 9000
      replica.lag.time.max.ms: 5000
      replica.fetch.wait.max.ms: 1666
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      replica.high.watermark.checkpoint.interval.ms: 20000
      unclean.leader.election.enable: true
      min.insync.replicas: 2
      default.replication.factor: 2
      num.partitions: 3
      leader.imbalance.check.interval.seconds: 30
      log.flush.interval.messages: 4294967295
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      controlled.shutdown.enable: false
      num.io.threads: 32
    migration:
      options:
        metadata.max.idle.interval.ms: 5000
      controllers:
        101: {host: controller101.london}
        102: {host: controller102.paris}
        103: {host: controller103.paris}
    brokers:
      1:
        host: kafka1.paris
        options:
          broker.rack: paris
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
    records_per_second: 192
    before: 100ms
    after: 100ms
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 2
        buffer.memory: 67108864
        enable.idempotence: false
    - host: app.frankfurt
      count: 1
      options:
        linger.ms: 5
        buffer.memory: 67108864
        enable.idempotence: false
  consumers:
    - host: app.paris
      count: 1
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
supervisor: {restart: 100ms, start_up: 2s..6s}
phases:
  warm_up: 36s
  faults: 136s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 3870ms, for: 4542ms, fault: cut, from: "host-of broker2", to: [kafka1.paris, kafka2.london, zk1.london, zk2.london, zk3.paris, zk4.london, controller101.london, controller102.paris, controller103.paris], direction: both}
    - {at: 4917ms, step: migrate, to: dual-write}
    - {at: 61276ms, for: 5868ms, fault: cut, from: "host-of broker2", to: controller101.london, direction: both}
    - {at: 83016ms, for: 5158ms, fault: host-crash, host: kafka1.paris, unsynced: lose}
    - {at: 83016ms, for: 5158ms, fault: host-crash, host: zk3.paris, unsynced: lose}
    - {at: 83016ms, for: 5158ms, fault: host-crash, host: controller102.paris, unsynced: lose}
    - {at: 83016ms, for: 5158ms, fault: host-crash, host: controller103.paris, unsynced: lose}
    - {at: 86949ms, for: 16413ms, fault: cut, from: "host-of broker2", to: [kafka1.paris, kafka2.london, zk1.london, zk2.london, zk3.paris, zk4.london, controller101.london, controller102.paris, controller103.paris], direction: both}
    - {at: 104695ms, for: 21084ms, fault: cut, from: "host-of broker2", to: [kafka1.paris, kafka2.london, zk1.london, zk2.london, zk3.paris, zk4.london, controller101.london, controller102.paris, controller103.paris], direction: both}
    - {at: 118654ms, for: 16463ms, fault: flap, from: "host-of broker2", to: [kafka1.paris, kafka2.london, zk1.london, zk2.london, zk3.paris, zk4.london, controller101.london, controller102.paris, controller103.paris], direction: both, down: 2190700us, up: 9510100us}
expect:
  steady_state:
    controllers: 1
    brokers: 2
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
