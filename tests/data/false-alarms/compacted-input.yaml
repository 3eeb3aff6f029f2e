name: compacted-input
description: Compaction removes inputs of a transform before it has read them.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt, disk: {fsync: 5300us, fsync_jitter: 2650us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    kafka2.london: {site: london, disk: {fsync: 28ms, fsync_jitter: 14ms, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    kafka3.frankfurt: {site: frankfurt, disk: {fsync: 11200us, fsync_jitter: 5600us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    controller1.frankfurt: {site: frankfurt, disk: {fsync: 5600us, fsync_jitter: 2800us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    controller2.london: {site: london, disk: {fsync: 2700us, fsync_jitter: 1350us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    controller3.london: {site: london, disk: {fsync: 28100us, fsync_jitter: 14050us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    controller4.london: {site: london, disk: {fsync: 7300us, fsync_jitter: 3650us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    controller5.london: {site: london, disk: {fsync: 52900us, fsync_jitter: 26450us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    app.london: {site: london, disk: {fsync: 2300us, fsync_jitter: 1150us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
    app.frankfurt: {site: frankfurt, disk: {fsync: 4900us, fsync_jitter: 2450us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 36200us}
  lan: {delay: 3400us, jitter: 850us}
  links:
    - {from: london, to: frankfurt, delay: 23400us, jitter: 5850us}
    - {from: frankfurt, to: london, delay: 23400us, jitter: 5850us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.lag.time.max.ms: 5000
      replica.fetch.wait.max.ms: 1666
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      min.insync.replicas: 2
      default.replication.factor: 3
      num.partitions: 10
      leader.imbalance.check.interval.seconds: 10
      log.flush.interval.messages: 50
      log.segment.bytes: 4000
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.cleanup.policy: compact
      log.cleaner.backoff.ms: 1000
      log.cleaner.min.cleanable.ratio: 0.0
      transaction.state.log.num.partitions: 3
      offsets.topic.num.partitions: 3
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.session.timeout.ms: 10000
      group.consumer.heartbeat.interval.ms: 2000
      group.consumer.min.heartbeat.interval.ms: 2000
      controlled.shutdown.enable: false
      num.io.threads: 32
      controller.quorum.append.linger.ms: 0
      metadata.max.idle.interval.ms: 5000
    controllers:
      101: {host: controller1.frankfurt}
      102: {host: controller2.london}
      103: {host: controller3.london}
      104: {host: controller4.london}
      105: {host: controller5.london}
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
workload:
  topics: 2
  partitions: 10
  replication_factor: 3
  records_per_second: 4
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      options:
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        record.keys: 20
      transactions:
        abort: 30%
    - host: app.london
      count: 1
      topics: [topic-0]
      options:
        max.in.flight.requests.per.connection: 2
        linger.ms: 0
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        record.keys: 20
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      options:
        transaction.timeout.ms: 8000
        request.timeout.ms: 10000
        delivery.timeout.ms: 30000
        record.keys: 20
      transactions:
        abort: 10%
        protocol: 1
  consumers:
    - host: app.frankfurt
      count: 1
      client: franz-go
      options:
        isolation.level: read_committed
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
          commit_interval: 100ms
          abort: 10%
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
          commit_interval: 100ms
          abort: 10%
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 38s
  faults: 10s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 1637ms, for: 2865ms, fault: cut, from: app.frankfurt, to: "host-of coordinator-of transformers", direction: both}
    - {at: 4521ms, for: 142ms, fault: cut, from: london, to: frankfurt, direction: both}
    - {at: 6020ms, for: 3516ms, fault: partition, groups: [[kafka1.frankfurt, kafka3.frankfurt, controller2.london, controller4.london], [kafka2.london, controller1.frankfurt, controller2.london, controller3.london, controller5.london]]}
expect:
  steady_state:
    controllers: 1
    brokers: 3
    under_replicated: 0
    offline: 0
