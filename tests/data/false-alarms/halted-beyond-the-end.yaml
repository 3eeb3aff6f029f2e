name: halted-beyond-the-end
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.frankfurt: {site: frankfurt}
    kafka5.frankfurt: {site: frankfurt}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.lag.time.max.ms: 5000
      replica.high.watermark.checkpoint.interval.ms: 1000
      min.insync.replicas: 2
      default.replication.factor: 2
      num.partitions: 5
      leader.imbalance.check.interval.seconds: 2
      log.flush.interval.messages: 4294967295
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      transaction.state.log.num.partitions: 3
      transaction.state.log.replication.factor: 2
      transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      controlled.shutdown.enable: false
      num.io.threads: 32
      controller.quorum.election.timeout.ms: 500
      controller.quorum.fetch.timeout.ms: 1000
      controller.quorum.append.linger.ms: 0
      metadata.max.idle.interval.ms: 2000
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.london}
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
        host: kafka4.frankfurt
        options:
          broker.rack: frankfurt
      5:
        host: kafka5.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 1
  bursts:
    records_per_second: 80
    before: 100ms
    after: 100ms
  record_size: 1kB
  end_offsets_every: 500ms
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
      client: franz-go
      options:
        transaction.timeout.ms: 20000
      transactions:
        commit_interval: 3s
        abort: 10%
    - host: app.london
      count: 1
      client: sarama
      options:
        acks: all
    - host: app.frankfurt
      count: 1
      client: sarama
      options:
        acks: all
        max.in.flight.requests.per.connection: 1
        delivery.timeout.ms: 120000
        enable.idempotence: true
    - host: app.frankfurt
      count: 1
      client: librdkafka
      options:
        transaction.timeout.ms: 20000
      transactions:
        commit_interval: 500ms
        abort: 30%
  consumers:
    - host: app.frankfurt
      count: 1
      client: sarama
      options:
        isolation.level: read_committed
        auto.offset.reset: earliest
supervisor: {restart: 1s, start_up: 1s..3s}
phases:
  warm_up: 30s
  faults: 115s
  quiet_hold: 25s
schedule:
  faults:
    - {at: 16539ms, for: 512ms, fault: slow-disk, host: "host-of broker4", latency: 3927400us}
    - {at: 16602ms, for: 2250ms, fault: kill, process: broker3}
    - {at: 31207ms, for: 1350ms, fault: host-crash, host: "host-of broker2", unsynced: lose}
    - {at: 33504ms, for: 4604ms, fault: cut, from: "host-of broker2", to: "host-of broker1", direction: both}
    - {at: 34358ms, for: 633ms, fault: slow-disk, host: "host-of broker1", latency: 2047600us}
    - {at: 34358ms, for: 633ms, fault: slow-disk, host: "host-of broker2", latency: 2047600us}
    - {at: 34358ms, for: 633ms, fault: slow-disk, host: "host-of broker4", latency: 2047600us}
    - {at: 34358ms, for: 633ms, fault: slow-disk, host: "host-of broker5", latency: 2047600us}
    - {at: 34868ms, for: 30240ms, fault: cut, from: "host-of broker2", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both}
    - {at: 34890ms, for: 13230ms, fault: restart, process: broker1, grace: 13230ms, delay: 0s}
    - {at: 59195ms, for: 25290ms, fault: host-crash, host: "host-of broker3"}
    - {at: 74246ms, for: 10080ms, fault: restart, process: broker4, grace: 10080ms, delay: 0s}
    - {at: 76430ms, for: 37570ms, fault: cut, from: "host-of broker3", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both}
    - {at: 86902ms, for: 10260ms, fault: restart, process: broker4, grace: 10260ms, delay: 0s}
    - {at: 90827ms, for: 21420ms, fault: restart, process: broker3, grace: 21420ms, delay: 0s}
expect:
  steady_state:
    controllers: 1
    brokers: 5
    under_replicated: 0
    offline: 0
