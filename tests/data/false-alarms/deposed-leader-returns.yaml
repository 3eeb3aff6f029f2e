name: deposed-leader-returns
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.paris: {site: paris}
    kafka3.london: {site: london}
    kafka4.frankfurt: {site: frankfurt}
    zk1.frankfurt: {site: frankfurt}
    zk2.london: {site: london}
    zk3.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
  lan: {delay: 4100us, jitter: 1025us}
  links:
    - {from: london, to: frankfurt, delay: 34700us, jitter: 8675us}
    - {from: london, to: paris, delay: 34700us, jitter: 8675us}
    - {from: frankfurt, to: london, delay: 34700us, jitter: 8675us}
    - {from: frankfurt, to: paris, delay: 34700us, jitter: 8675us}
    - {from: paris, to: london, delay: 34700us, jitter: 8675us}
    - {from: paris, to: frankfurt, delay: 34700us, jitter: 8675us}
cluster:
  zookeeper:
    version: fixed
    options:
      tickTime: 1000
      initLimit: 5
      syncLimit: 2
      commitLogCount: 20
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.london}
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.connection.timeout.ms: 18000
      zookeeper.clientCnxnSocket: org.apache.zookeeper.ClientCnxnSocketNetty
      replica.lag.time.max.ms: 5000
      replica.fetch.wait.max.ms: 1666
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      replica.high.watermark.checkpoint.interval.ms: 20000
      unclean.leader.election.enable: true
      default.replication.factor: 2
      num.partitions: 3
      leader.imbalance.check.interval.seconds: 30
      log.flush.interval.messages: 4294967295
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      num.io.threads: 32
      inter.broker.protocol.version: 2.7-IV1
    brokers:
      1:
        host: kafka1.frankfurt
        options:
          broker.rack: frankfurt
      2:
        host: kafka2.paris
        options:
          broker.rack: paris
      3:
        host: kafka3.london
        options:
          broker.rack: london
      4:
        host: kafka4.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 3
  replication_factor: 2
  records_per_second: 2
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        linger.ms: 50
        buffer.memory: 67108864
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        retry.backoff.ms: 190
        metadata.recovery.rebootstrap.trigger.ms: 35000
        enable.idempotence: false
    - host: app.frankfurt
      count: 1
      options:
        linger.ms: 50
        buffer.memory: 67108864
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        retry.backoff.ms: 190
        metadata.recovery.rebootstrap.trigger.ms: 35000
  consumers:
    - host: app.paris
      count: 1
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
        reconnect.backoff.ms: 19
        socket.connection.setup.timeout.max.ms: 12000
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
        enable.auto.commit: false
        auto.offset.reset: earliest
        reconnect.backoff.ms: 19
        socket.connection.setup.timeout.max.ms: 12000
    - host: app.london
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 10000
        max.poll.interval.ms: 60000
        enable.auto.commit: false
        auto.offset.reset: earliest
        reconnect.backoff.ms: 19
        socket.connection.setup.timeout.max.ms: 12000
  sessions:
    - {host: app.london, count: 1, servers: [1, 2, 3], session_timeout: 18s, pause: 230ms}
phases:
  warm_up: 33s
  faults: 88s
  quiet_hold: 22s
schedule:
  faults:
    - {at: 20691ms, for: 15480ms, fault: kill, process: broker2}
    - {at: 34663ms, for: 7920ms, fault: restart, process: broker3, grace: 7920ms, delay: 0s}
    - {at: 36557ms, for: 8280ms, fault: cut, from: "host-of broker4", to: [zk1.frankfurt, zk2.london, zk3.london], direction: both}
    - {at: 37497ms, for: 6840ms, fault: kill, process: broker3}
    - {at: 38076ms, for: 1ms, fault: reset-connections, from: "host-of broker4", to: [zk1.frankfurt, zk2.london, zk3.london], direction: both}
    - {at: 40811ms, for: 24480ms, fault: kill, process: broker3}
    - {at: 41389ms, for: 236ms, fault: cut, from: [zk1.frankfurt, zk2.london, zk3.london], to: "host-of broker4"}
    - {at: 59546ms, for: 4420ms, fault: cut, from: "host-of broker2", to: "host-of broker3", direction: both}
    - {at: 60221ms, for: 26779ms, fault: restart, process: broker2, grace: 26779ms, delay: 0s}
    - {at: 66917ms, for: 1ms, fault: reset-connections, from: "host-of broker4", to: [zk1.frankfurt, zk2.london, zk3.london], direction: both}
    - {at: 69149ms, for: 17851ms, fault: pause, process: broker3}
    - {at: 86999ms, for: 1ms, fault: host-crash, host: "host-of broker2"}
expect:
  steady_state:
    controllers: 1
    brokers: 4
    zookeeper_leaders: 1
    under_replicated: 0
    offline: 0
