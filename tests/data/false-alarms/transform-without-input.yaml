name: transform-without-input
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.london: {site: london}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.frankfurt: {site: frankfurt}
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
      replica.high.watermark.checkpoint.interval.ms: 1000
      default.replication.factor: 2
      num.partitions: 10
      leader.imbalance.check.interval.seconds: 5
      log.flush.interval.messages: 50
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      transaction.state.log.num.partitions: 3
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      num.io.threads: 32
      controller.quorum.election.timeout.ms: 2000
      controller.quorum.fetch.timeout.ms: 5000
      metadata.max.idle.interval.ms: 100
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.frankfurt}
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
        host: kafka4.london
        options:
          broker.rack: london
workload:
  topics: 2
  partitions: 9
  replication_factor: 2
  records_per_second: 8
  bursts:
    records_per_second: 92
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      topics: [topic-0]
      client: librdkafka
      options:
        transaction.timeout.ms: 8000
        max.in.flight.requests.per.connection: 1
        linger.ms: 50
        request.timeout.ms: 30000
        delivery.timeout.ms: 120000
      transactions:
        id: writer
        commit_interval: 3s
        abort: 10%
        on_fatal: stop
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      options:
        transaction.timeout.ms: 8000
      transactions:
        commit_interval: 500ms
        abort: 50%
        protocol: 1
    - host: app.london
      count: 1
      topics: [topic-0]
      client: franz-go
      options:
        transaction.timeout.ms: 20000
      transactions:
        abort: 10%
        protocol: 1
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      client: librdkafka
      options:
        transaction.timeout.ms: 8000
        max.in.flight.requests.per.connection: 1
        linger.ms: 50
        request.timeout.ms: 30000
        delivery.timeout.ms: 120000
      transactions:
        id: writer
        commit_interval: 3s
        abort: 10%
        on_fatal: stop
        calls:
          - {at: 3663ms, call: init}
  consumers:
    - host: app.frankfurt
      count: 1
      options:
        isolation.level: read_committed
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        max.poll.interval.ms: 30000
        group.instance.id: transformers-1
      transform:
        to: topic-1
        transactions:
          commit_interval: 3s
          protocol: 1
        options:
          transaction.timeout.ms: 20000
          max.in.flight.requests.per.connection: 2
          linger.ms: 5
          delivery.timeout.ms: 30000
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        max.poll.interval.ms: 30000
        group.instance.id: transformers-2
      transform:
        to: topic-1
        transactions:
          commit_interval: 3s
          protocol: 1
        options:
          transaction.timeout.ms: 20000
          max.in.flight.requests.per.connection: 2
          linger.ms: 5
          delivery.timeout.ms: 30000
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      client: franz-go
      options:
        max.poll.interval.ms: 30000
        group.instance.id: transformers-3
      transform:
        to: topic-1
        transactions:
          commit_interval: 3s
          protocol: 1
        options:
          transaction.timeout.ms: 20000
          max.in.flight.requests.per.connection: 2
          linger.ms: 5
          delivery.timeout.ms: 30000
supervisor: {restart: 1s, start_up: 2s..6s}
phases:
  warm_up: 30s
  faults: 18s
  quiet_hold: 25s
schedule:
  faults:
    - {at: 2941ms, for: 10556ms, fault: impair, from: london, to: frankfurt, direction: both, corrupt: 12.7%}
    - {at: 6470ms, for: 1280ms, fault: host-crash, host: kafka2.london}
    - {at: 6470ms, for: 1280ms, fault: host-crash, host: kafka4.london}
    - {at: 6470ms, for: 1280ms, fault: host-crash, host: controller1.london}
    - {at: 17672ms, for: 79ms, fault: restart, process: broker1, grace: 79ms, delay: 0s}
    - {at: 17830ms, for: 79ms, fault: restart, process: broker3, grace: 79ms, delay: 0s}
    - {at: 17909ms, for: 79ms, fault: restart, process: broker4, grace: 79ms, delay: 0s}
expect:
  steady_state:
    controllers: 1
    brokers: 4
    under_replicated: 0
    offline: 0
