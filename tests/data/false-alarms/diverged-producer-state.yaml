name: diverged-producer-state
description: A deposed leader keeps the sequence of an uncommitted batch, and later acknowledges its retry.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london, thread_delay: 15900us}
    kafka2.frankfurt: {site: frankfurt, thread_delay: 15900us}
    controller1.london: {site: london, thread_delay: 15900us}
    controller3.london: {site: london, thread_delay: 15900us}
    app.london: {site: london, thread_delay: 15900us}
    app.frankfurt: {site: frankfurt, thread_delay: 15900us}
  lan: {delay: 37ms, jitter: 9250us}
  links:
    - {from: london, to: frankfurt, delay: 92200us, jitter: 23050us}
    - {from: frankfurt, to: london, delay: 92200us, jitter: 23050us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.fetch.wait.max.ms: 2000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      default.replication.factor: 2
      num.partitions: 5
      leader.imbalance.check.interval.seconds: 30
      log.flush.interval.messages: 4294967295
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.roll.ms: 2000
      log.retention.ms: 15000
      log.retention.check.interval.ms: 1000
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.session.timeout.ms: 10000
      group.consumer.heartbeat.interval.ms: 2000
      group.consumer.min.heartbeat.interval.ms: 2000
      num.io.threads: 32
      controller.quorum.election.timeout.ms: 500
      controller.quorum.fetch.timeout.ms: 1000
      metadata.max.idle.interval.ms: 5000
      metadata.log.max.record.bytes.between.snapshots: 10000
      metadata.max.retention.bytes: 10000
      broker.heartbeat.interval.ms: 1000
      broker.session.timeout.ms: 4500
    controllers:
      101: {host: controller1.london}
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
workload:
  topics: 1
  partitions: 5
  replication_factor: 2
  records_per_second: 4
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      options:
        transaction.timeout.ms: 8000
        batch.size: 26000
      transactions:
        commit_interval: 2s
        abort: 30%
        protocol: 1
    - host: app.frankfurt
      count: 1
      client: sarama
      options:
        acks: all
        max.in.flight.requests.per.connection: 1
        delivery.timeout.ms: 120000
  consumers:
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        isolation.level: read_committed
        fetch.min.bytes: 110
        max.poll.interval.ms: 30000
        enable.auto.commit: false
        auto.commit.interval.ms: 1000
        group.protocol: consumer
        group.instance.id: readers-1
        auto.offset.reset: earliest
        reconnect.backoff.ms: 180
supervisor: {restart: 1s, start_up: 2s..6s}
phases:
  warm_up: 36s
  faults: 73s
  quiet_hold: 26s
schedule:
  faults:
    - {at: 1803ms, for: 8190ms, fault: cut, from: "host-of broker2", to: [controller1.london, controller3.london], direction: both}
    - {at: 7908ms, for: 2151ms, fault: host-crash, host: "host-of broker2", unsynced: lose}
    - {at: 9419ms, for: 21869ms, fault: impair, from: "host-of broker2", to: [controller1.london, controller3.london], direction: both, delay: 538900us}
    - {at: 26100ms, for: 45900ms, fault: cut, from: app.london, to: "host-of coordinator-of producer-london-1", direction: both}
expect:
  steady_state:
    controllers: 1
    brokers: 2
    under_replicated: 0
    offline: 0
