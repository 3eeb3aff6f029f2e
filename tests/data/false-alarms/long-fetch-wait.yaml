description: The idle followers of a group's offsets partition fetch in turns, each every 2 s.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt, disk: {fsync: 2400us, fsync_jitter: 1200us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka2.london: {site: london, disk: {fsync: 2600us, fsync_jitter: 1300us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka3.frankfurt: {site: frankfurt, disk: {fsync: 56900us, fsync_jitter: 28450us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka4.london: {site: london, disk: {fsync: 10ms, fsync_jitter: 5ms, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka5.frankfurt: {site: frankfurt, disk: {fsync: 48ms, fsync_jitter: 24ms, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    zk1.london: {site: london, disk: {fsync: 36600us, fsync_jitter: 18300us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    zk2.frankfurt: {site: frankfurt, disk: {fsync: 2300us, fsync_jitter: 1150us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    zk3.frankfurt: {site: frankfurt, disk: {fsync: 6ms, fsync_jitter: 3ms, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    app.london: {site: london, disk: {fsync: 21500us, fsync_jitter: 10750us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    app.frankfurt: {site: frankfurt, disk: {fsync: 11ms, fsync_jitter: 5500us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
  lan: {delay: 41200us, jitter: 10300us}
  links:
    - {from: london, to: frankfurt, delay: 44600us, jitter: 11150us}
    - {from: frankfurt, to: london, delay: 44600us, jitter: 11150us}
cluster:
  zookeeper:
    version: fixed
    options:
      initLimit: 20
      syncLimit: 10
      zookeeper.fastleader.maxNotificationInterval: 43000
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 9000
      zookeeper.connection.timeout.ms: 9000
      replica.fetch.wait.max.ms: 2000
      replica.fetch.backoff.ms: 67
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      replica.high.watermark.checkpoint.interval.ms: 1000
      min.insync.replicas: 3
      default.replication.factor: 4
      num.partitions: 2
      auto.leader.rebalance.enable: false
      leader.imbalance.check.interval.seconds: 30
      log.flush.interval.messages: 1
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 4
      transaction.state.log.min.isr: 3
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 4
      num.io.threads: 32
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
      5:
        host: kafka5.frankfurt
        begins: by-hand
        options:
          broker.rack: frankfurt
workload:
  topics: 2
  partitions: 2
  replication_factor: 4
  records_per_second: 4
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      options:
        reconnect.backoff.max.ms: 4100
      transactions:
        commit_interval: 10ms
        abort: 30%
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      options:
        transaction.timeout.ms: 20000
        reconnect.backoff.max.ms: 4100
      transactions:
        commit_interval: 10ms
        abort: 10%
  consumers:
    - host: app.london
      count: 1
      client: sarama
      options:
        isolation.level: read_committed
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        max.poll.records: 39
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 20000
        max.poll.interval.ms: 30000
      transform:
        to: topic-1
        transactions:
          abort: 10%
        options:
          transaction.timeout.ms: 20000
          reconnect.backoff.max.ms: 4100
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        max.poll.records: 39
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 20000
        max.poll.interval.ms: 30000
      transform:
        to: topic-1
        transactions:
          abort: 10%
        options:
          transaction.timeout.ms: 20000
          reconnect.backoff.max.ms: 4100
  sessions:
    - {host: app.london, count: 1, servers: [1, 2, 3], session_timeout: 6s, pause: 298ms}
supervisor: {restart: 1s, start_up: 1s..3s}
phases:
  warm_up: 63s
  faults: 73s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 135ms, for: 18248ms, fault: impair, from: [app.london, app.frankfurt], to: "host-of leader-of topic-1-1", direction: both, delay: 1723600us}
    - {at: 7912ms, for: 9520ms, fault: cut, from: app.frankfurt, to: "host-of coordinator-of producer-frankfurt-1", direction: both}
    - {at: 10784ms, for: 31500ms, fault: cut, from: app.london, to: "host-of coordinator-of producer-frankfurt-1"}
    - {at: 15318ms, for: 11213ms, fault: kill, process: "coordinator-of producer-frankfurt-1"}
    - {at: 15778ms, for: 9728ms, fault: restart, process: consumer-london-2, grace: 4864ms, delay: 4768ms}
    - {at: 15801ms, for: 7041ms, fault: flow-delay, from: "host-of leader-of topic-1-1", to: [kafka1.frankfurt, kafka2.london, kafka3.frankfurt, kafka4.london, kafka5.frankfurt], direction: both, flows: 53%, delay: 1955500us}
    - {at: 16006ms, step: rolling-restart, nodes: [1], timeout: 40s, grace: 30s, continue_on_error: true}
    - {at: 16844ms, step: elect-leaders, type: preferred, continue_on_error: true}
    - {at: 20974ms, for: 8369ms, fault: kill, process: "coordinator-of producer-frankfurt-1"}
    - {at: 25200ms, for: 46800ms, fault: cut, from: app.frankfurt, to: "host-of coordinator-of producer-frankfurt-1", direction: both}
    - {at: 25903ms, for: 32100ms, fault: cut, from: app.frankfurt, to: "host-of coordinator-of producer-frankfurt-1", direction: both}
    - {at: 36600ms, for: 35400ms, fault: cut, from: app.london, to: "host-of leader-of topic-1-1"}
