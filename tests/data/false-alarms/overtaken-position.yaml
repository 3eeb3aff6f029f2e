name: overtaken-position
description: Retention overtakes a member's position while its periodic commit is in flight.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.paris: {site: paris}
    kafka2.frankfurt: {site: frankfurt}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.frankfurt: {site: frankfurt}
    controller1.paris: {site: paris}
    controller2.london: {site: london}
    controller3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  lan: {delay: 51700us, jitter: 12925us}
  links:
    - {from: london, to: frankfurt, delay: 75400us}
    - {from: london, to: paris, delay: 75400us}
    - {from: frankfurt, to: london, delay: 75400us, jitter: 18850us}
    - {from: frankfurt, to: paris, delay: 75400us, jitter: 18850us}
    - {from: paris, to: london, delay: 75400us, jitter: 18850us}
    - {from: paris, to: frankfurt, delay: 75400us, jitter: 18850us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.lag.time.max.ms: 5000
      replica.fetch.wait.max.ms: 1666
      num.replica.fetchers: 2
      replica.high.watermark.checkpoint.interval.ms: 1000
      log.segment.bytes: 4000
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.retention.ms: 4000
      log.retention.check.interval.ms: 1000
      transaction.state.log.num.partitions: 2
      transaction.state.log.replication.factor: 2
      offsets.topic.num.partitions: 3
      num.io.threads: 32
      controller.quorum.election.timeout.ms: 500
      controller.quorum.fetch.timeout.ms: 1000
      metadata.max.idle.interval.ms: 5000
      broker.session.timeout.ms: 18000
    controllers:
      101: {host: controller1.paris}
      102: {host: controller2.london}
      103: {host: controller3.frankfurt}
    initial_controllers: [101, 102, 103]
    brokers:
      1:
        host: kafka1.paris
        options:
          broker.rack: paris
      2:
        host: kafka2.frankfurt
        options:
          broker.rack: frankfurt
      3:
        host: kafka3.frankfurt
        options:
          broker.rack: frankfurt
      4:
        host: kafka4.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 1
  replication_factor: 2
  records_per_second: 4
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.london
      count: 1
      client: librdkafka
    - host: app.frankfurt
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        enable.idempotence: false
  consumers:
    - host: app.frankfurt
      count: 1
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
    - host: app.frankfurt
      count: 1
      group: readers
      client: sarama
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 6000
        auto.commit.interval.ms: 5000
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      group: readers
      client: sarama
supervisor: {start_up: 100ms..500ms}
phases:
  warm_up: 35s
  faults: 7s
  quiet_hold: 23s
schedule:
  faults:
    - {at: 718ms, for: 1219ms, fault: cut, from: app.frankfurt, direction: both}
    - {at: 2104ms, for: 417ms, fault: cut, from: app.frankfurt, direction: both}
    - {at: 2781ms, for: 1386ms, fault: cut, from: app.frankfurt, direction: both}
    - {at: 3187ms, for: 1546ms, fault: cut, from: app.frankfurt, direction: both}
    - {at: 4818ms, for: 758ms, fault: cut, from: app.frankfurt, direction: both}
