name: zookeeper-to-kraft
description: "Generated configuration 470 of the profile `migration` on zookeeper-to-kraft."
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.paris: {site: paris}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.paris: {site: paris}
    kafka5.london: {site: london}
    kafka6.frankfurt: {site: frankfurt}
    zk1.paris: {site: paris}
    zk2.london: {site: london}
    zk3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
    controller101.paris: {site: paris}
    controller102.london: {site: london}
    controller103.frankfurt: {site: frankfurt}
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
      tickTime: 3000
      initLimit: 5
      syncLimit: 2
    servers:
      1: {host: zk1.paris}
      2: {host: zk2.london}
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      zookeeper.connection.timeout.ms: 6000
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
      replica.lag.time.max.ms: 5000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      min.insync.replicas: 4
      default.replication.factor: 5
      num.partitions: 10
      leader.imbalance.check.interval.seconds: 5
      log.flush.interval.messages: 50
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 5
      num.io.threads: 32
    migration:
      controllers:
        101: {host: controller101.paris}
        102: {host: controller102.london}
        103: {host: controller103.frankfurt}
    brokers:
      1:
        host: kafka1.paris
        options:
          broker.rack: paris
      2:
        host: kafka2.london
        options:
          broker.rack: london
      3:
        host: kafka3.frankfurt
        options:
          broker.rack: frankfurt
      4:
        host: kafka4.paris
        options:
          broker.rack: paris
      5:
        host: kafka5.london
        options:
          broker.rack: london
      6:
        host: kafka6.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 10
  replication_factor: 5
  records_per_second: 8
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
    - host: app.paris
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
  consumers:
    - host: app.paris
      count: 1
      options:
        auto.offset.reset: earliest
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 30s
  faults: 217s
  quiet_hold: 11s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 7869ms, step: migrate, to: dual-write}
    - {at: 53178ms, step: migrate, to: kraft-brokers}
    - {at: 132641ms, step: roll-back-migration, to: zookeeper, mistakes: [keep-controller-epoch]}
    - {at: 155729ms, step: set-config, options: {unclean.leader.election.enable: true}, continue_on_error: true}
    - {at: 161690ms, for: 54803ms, fault: impair, from: london, to: paris, direction: both, slot: {min: 181400us, max: 322400us, packets: 37}}
  steps:
    - {at: 163550ms, step: set-config, unset: [unclean.leader.election.enable], continue_on_error: true}
expect:
  steady_state:
    controllers: 1
    brokers: 6
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
