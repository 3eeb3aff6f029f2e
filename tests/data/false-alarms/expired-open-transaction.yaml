name: expired-open-transaction
description: Retention deletes the records of a transaction whose coordinator is lost.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.london: {site: london, disk: {fsync: 34200us, fsync_jitter: 17100us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka2.frankfurt: {site: frankfurt, disk: {fsync: 44600us, fsync_jitter: 22300us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka3.paris: {site: paris, disk: {fsync: 3900us, fsync_jitter: 1950us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    controller1.paris: {site: paris, disk: {fsync: 19600us, fsync_jitter: 9800us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    controller2.frankfurt: {site: frankfurt, disk: {fsync: 10200us, fsync_jitter: 5100us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    controller3.london: {site: london, disk: {fsync: 3800us, fsync_jitter: 1900us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    app.london: {site: london, disk: {fsync: 6800us, fsync_jitter: 3400us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    app.frankfurt: {site: frankfurt, disk: {fsync: 29ms, fsync_jitter: 14500us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    app.paris: {site: paris, disk: {fsync: 17100us, fsync_jitter: 8550us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
  lan: {delay: 22200us, jitter: 5550us}
  links:
    - {from: london, to: frankfurt, delay: 36500us, jitter: 9125us}
    - {from: london, to: paris, delay: 36500us, jitter: 9125us}
    - {from: frankfurt, to: london, delay: 36500us, jitter: 9125us}
    - {from: frankfurt, to: paris, delay: 36500us, jitter: 9125us}
    - {from: paris, to: london, delay: 36500us, jitter: 9125us}
    - {from: paris, to: frankfurt, delay: 36500us, jitter: 9125us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.lag.time.max.ms: 5000
      replica.fetch.wait.max.ms: 1666
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      unclean.leader.election.enable: true
      default.replication.factor: 2
      num.partitions: 10
      auto.leader.rebalance.enable: false
      leader.imbalance.check.interval.seconds: 2
      log.flush.interval.messages: 4294967295
      log.segment.bytes: 4000
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.retention.ms: 15000
      log.retention.check.interval.ms: 1000
      transaction.state.log.num.partitions: 3
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.session.timeout.ms: 10000
      group.consumer.heartbeat.interval.ms: 2000
      group.consumer.min.heartbeat.interval.ms: 2000
      num.io.threads: 32
      controller.quorum.election.timeout.ms: 2000
      controller.quorum.fetch.timeout.ms: 5000
      metadata.max.idle.interval.ms: 5000
      broker.session.timeout.ms: 18000
    controllers:
      101: {host: controller1.paris}
      102: {host: controller2.frankfurt}
      103: {host: controller3.london}
    brokers:
      1:
        host: kafka1.london
        options:
          broker.rack: london
      2:
        host: kafka2.frankfurt
        options:
          broker.rack: frankfurt
      3:
        host: kafka3.paris
        options:
          broker.rack: paris
workload:
  topics: 2
  partitions: 1
  replication_factor: 2
  records_per_second: 4
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.paris
      count: 1
      topics: [topic-0]
      options:
        transaction.timeout.ms: 20000
        linger.ms: 0
      transactions:
        commit_interval: 5s
        abort: 30%
        protocol: 1
    - host: app.london
      count: 1
      topics: [topic-0]
      options:
        max.in.flight.requests.per.connection: 2
        linger.ms: 0
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        enable.idempotence: false
  consumers:
    - host: app.london
      count: 1
      options:
        isolation.level: read_committed
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      group: readers
      client: franz-go
      options:
        isolation.level: read_committed
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 10000
    - host: app.paris
      count: 1
      group: readers
      client: franz-go
      options:
        isolation.level: read_committed
        partition.assignment.strategy: RangeAssignor
        session.timeout.ms: 10000
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        max.poll.interval.ms: 30000
        group.protocol: consumer
      transform:
        to: topic-1
        transactions:
          abort: 50%
        options:
          transaction.timeout.ms: 8000
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        max.poll.interval.ms: 30000
        group.protocol: consumer
      transform:
        to: topic-1
        transactions:
          abort: 50%
        options:
          transaction.timeout.ms: 8000
supervisor: {restart: 1s}
phases:
  warm_up: 38s
  faults: 25s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 753ms, for: 23154ms, fault: impair, from: "host-of broker2", to: [controller1.paris, controller2.frankfurt, controller3.london], delay: 524600us}
    - {at: 2387ms, for: 21004ms, fault: impair, from: "host-of controller103", to: "host-of broker2", direction: both, delay: 449500us}
    - {at: 4371ms, for: 2344ms, fault: host-crash, host: kafka2.frankfurt}
    - {at: 13841ms, for: forever, fault: host-crash, host: kafka3.paris}
    - {at: 14335ms, for: 6037ms, fault: cut, from: "host-of coordinator-of readers", to: [kafka1.london, kafka2.frankfurt, kafka3.paris, controller1.paris, controller2.frankfurt, controller3.london], direction: both}
    - {at: 14363ms, for: 6998ms, fault: cut, from: app.london, direction: both}
    - {at: 14633ms, for: 9367ms, fault: cut, from: "host-of coordinator-of readers", to: [kafka1.london, kafka2.frankfurt, kafka3.paris, controller1.paris, controller2.frankfurt, controller3.london], direction: both}
    - {at: 14700ms, for: 3517ms, fault: cut, from: "host-of broker2", to: [kafka1.london, kafka2.frankfurt, kafka3.paris, controller1.paris, controller2.frankfurt, controller3.london], direction: both}
expect:
  steady_state:
    controllers: 1
    brokers: 3
    under_replicated: 0
    offline: 0
