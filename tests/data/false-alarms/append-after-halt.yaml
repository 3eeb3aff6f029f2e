description: A broker halts for its metadata log directory while writes to its other directory are queued.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london, thread_delay: 19500us}
    kafka2.frankfurt: {site: frankfurt, thread_delay: 19500us}
    kafka3.london: {site: london, thread_delay: 19500us}
    controller1.london: {site: london, thread_delay: 19500us}
    controller3.london: {site: london, thread_delay: 19500us}
    controller5.london: {site: london, thread_delay: 19500us}
    app.london: {site: london, thread_delay: 19500us}
  lan: {delay: 90900us, jitter: 22725us}
  links:
    - {from: london, to: frankfurt, delay: 126ms, jitter: 31500us}
    - {from: frankfurt, to: london, delay: 126ms, jitter: 31500us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      controller.socket.timeout.ms: 21000
      replica.lag.time.max.ms: 5000
      replica.fetch.wait.max.ms: 1666
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      num.replica.fetchers: 2
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      replica.high.watermark.checkpoint.interval.ms: 20000
      min.insync.replicas: 2
      default.replication.factor: 3
      num.partitions: 5
      leader.imbalance.check.interval.seconds: 2
      log.flush.interval.messages: 50
      log.dirs: "/data/1,/data/2"
      num.recovery.threads.per.data.dir: 4
      log.cleaner.min.compaction.lag.ms: 2600
      log.cleaner.max.compaction.lag.ms: 9300
      offsets.topic.num.partitions: 3
      num.io.threads: 32
      controller.quorum.retry.backoff.ms: 54
      metadata.max.idle.interval.ms: 5000
      broker.heartbeat.interval.ms: 1000
      broker.session.timeout.ms: 4500
    controllers:
      101: {host: controller1.london}
      103: {host: controller3.london}
      105: {host: controller5.london}
    initial_controllers: [101, 103, 105]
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
        host: kafka3.london
        options:
          broker.rack: london
workload:
  topics: 1
  partitions: 5
  replication_factor: 3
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
      options:
        linger.ms: 50
        buffer.memory: 67108864
        enable.idempotence: false
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 2
        linger.ms: 0
        buffer.memory: 67108864
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 2
        linger.ms: 50
        buffer.memory: 67108864
        enable.idempotence: false
  consumers: []
supervisor: {start_up: 2s..6s}
phases:
  warm_up: 38s
  faults: 19s
  quiet_hold: 10500ms
schedule:
  faults:
    - {at: 2730ms, for: 16270ms, fault: fail-disk, host: kafka3.london, dir: "/data/2"}
    - {at: 8526ms, for: 2534ms, fault: fail-disk, host: kafka2.frankfurt, dir: "/data/1"}
