description: A topic is deleted and created again just before a rollback, and ZooKeeper gets only the deletion.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.london: {site: london}
    kafka2.paris: {site: paris}
    kafka3.paris: {site: paris}
    kafka4.paris: {site: paris}
    kafka5.paris: {site: paris}
    kafka6.paris: {site: paris}
    zk1.london: {site: london}
    zk2.frankfurt: {site: frankfurt}
    zk3.paris: {site: paris}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
    controller101.london: {site: london}
    controller102.frankfurt: {site: frankfurt}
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
      zookeeper.fastleader.minNotificationInterval: 120
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
      3: {host: zk3.paris}
  kafka:
    version: fixed
    options:
      zookeeper.connection.timeout.ms: 18000
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
      replica.lag.time.max.ms: 10000
      replica.fetch.wait.max.ms: 2000
      replica.socket.timeout.ms: 12000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      min.insync.replicas: 3
      default.replication.factor: 4
      num.partitions: 10
      log.flush.interval.messages: 50
      log.flush.offset.checkpoint.interval.ms: 2400
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 4
      controlled.shutdown.enable: false
      num.io.threads: 32
    migration:
      options:
        metadata.max.idle.interval.ms: 5000
      controllers:
        101: {host: controller101.london}
        102: {host: controller102.frankfurt}
        103: {host: controller103.paris}
    brokers:
      1:
        host: kafka1.london
        options:
          broker.rack: london
      2:
        host: kafka2.paris
        options:
          broker.rack: paris
      3:
        host: kafka3.paris
        options:
          broker.rack: paris
      4:
        host: kafka4.paris
        options:
          broker.rack: paris
      5:
        host: kafka5.paris
        options:
          broker.rack: paris
      6:
        host: kafka6.paris
        options:
          broker.rack: paris
workload:
  topics: 1
  partitions: 2
  replication_factor: 4
  records_per_second: 1
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        linger.ms: 5
        buffer.memory: 67108864
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
        retry.backoff.ms: 77
        retry.backoff.max.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 2147483647
        enable.idempotence: false
    - host: app.paris
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        linger.ms: 50
        buffer.memory: 67108864
        retry.backoff.ms: 77
        retry.backoff.max.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 2147483647
        enable.idempotence: false
  consumers:
    - host: app.frankfurt
      count: 1
      options:
        fetch.max.wait.ms: 2000
        send.buffer.bytes: "-1"
        auto.offset.reset: earliest
        retry.backoff.max.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 2147483647
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        send.buffer.bytes: "-1"
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        auto.offset.reset: earliest
        retry.backoff.max.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 2147483647
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        send.buffer.bytes: "-1"
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        auto.offset.reset: earliest
        retry.backoff.max.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 2147483647
supervisor: {restart: 1s}
phases:
  quiet_limit: 40s
  warm_up: 30s
  faults: 95s
  quiet_hold: 21s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 30296ms, for: 5958ms, fault: cut, from: "host-of zk-leader", to: [kafka1.london, kafka2.paris, kafka3.paris, kafka4.paris, kafka5.paris, kafka6.paris, zk1.london, zk2.frankfurt, zk3.paris, controller101.london, controller102.frankfurt, controller103.paris], direction: both}
    - {at: 31279ms, for: 54838ms, fault: kill, process: broker5}
  steps:
    - {at: 33677ms, step: migrate, to: dual-write}
    - {at: 51279ms, step: set-config, topic: topic-0, options: {min.insync.replicas: 1}, continue_on_error: true}
    - {at: 52119ms, step: set-config, topic: topic-0, unset: [min.insync.replicas], continue_on_error: true}
    - {at: 66536ms, step: verify-reassignment, timeout: 40s, continue_on_error: true}
    - {at: 79985ms, step: delete-topic, topic: topic-0, continue_on_error: true}
    - {at: 86041ms, step: create-topic, topic: topic-0, continue_on_error: true}
    - {at: 94436ms, step: roll-back-migration, to: zookeeper-controller, mistakes: [no-dual-write-check, no-isr-check]}
expect:
  steady_state:
    controllers: 1
    brokers: 6
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
