name: expired-stable-offset
description: Retention deletes the first record of a transaction that cannot end, just before the final read.
topology:
  sites: [london]
  hosts:
    kafka2.london: {site: london}
    kafka3.london: {site: london}
    kafka4.london: {site: london}
    controller1.london: {site: london}
    controller2.london: {site: london}
    controller3.london: {site: london, disk: {fsync: 3200us, fsync_jitter: 1600us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 6ms}
    app.london: {site: london}
  lan: {delay: 88600us, jitter: 22150us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      log.segment.bytes: 4000
      log.retention.ms: 4000
      transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
      offsets.topic.num.partitions: 3
      metadata.max.idle.interval.ms: 5000
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.london}
      103: {host: controller3.london}
    initial_controllers: [101, 102, 103]
    brokers:
      2:
        host: kafka2.london
      3:
        host: kafka3.london
      4:
        host: kafka4.london
workload:
  topics: 2
  partitions: 5
  replication_factor: 3
  records_per_second: 4
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      topics: [topic-0]
      client: franz-go
      options:
        max.in.flight.requests.per.connection: 2
      transactions:
        commit_interval: 5s
    - host: app.london
      count: 1
      topics: [topic-0]
  consumers:
    - host: app.london
      count: 1
      client: librdkafka
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      group: readers
      options:
        isolation.level: read_committed
        fetch.max.wait.ms: 2000
        max.poll.interval.ms: 30000
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        session.timeout.ms: 20000
        max.poll.interval.ms: 30000
      transform:
        to: topic-1
        transactions:
          commit_interval: 200ms
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        session.timeout.ms: 20000
        max.poll.interval.ms: 30000
        auto.commit.interval.ms: 1000
        group.instance.id: transformers-2
      transform:
        to: topic-1
        transactions:
          commit_interval: 200ms
supervisor: {start_up: 2s..6s}
phases:
  warm_up: 45s
  faults: 31s
  quiet_hold: 28s
schedule:
  faults:
    - {at: 2724ms, for: 1230ms, fault: kill, process: "leader-of __transaction_state-1"}
    - {at: 2963ms, for: 0s, fault: remove-controller, process: controller103}
    - {at: 13876ms, for: 476ms, fault: lose-disk, process: controller101}
