name: expired-divergence
description: A deposed leader returns after retention has deleted the records that replaced its own.
topology:
  sites: [london]
  hosts:
    kafka1.london: {site: london, disk: {fsync: 7900us, fsync_jitter: 3950us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    kafka2.london: {site: london, disk: {fsync: 12ms, fsync_jitter: 6ms, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    kafka3.london: {site: london, disk: {fsync: 49600us, fsync_jitter: 24800us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    kafka4.london: {site: london, disk: {fsync: 9300us, fsync_jitter: 4650us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    kafka5.london: {site: london, disk: {fsync: 7200us, fsync_jitter: 3600us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    kafka6.london: {site: london, disk: {fsync: 3500us, fsync_jitter: 1750us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    controller1.london: {site: london, disk: {fsync: 35300us, fsync_jitter: 17650us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    controller3.london: {site: london, disk: {fsync: 36300us, fsync_jitter: 18150us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    controller4.london: {site: london, disk: {fsync: 3800us, fsync_jitter: 1900us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
    app.london: {site: london, disk: {fsync: 49500us, fsync_jitter: 24750us, read: 100us, bandwidth: 1GB, capacity: 10TB}, thread_delay: 8ms}
  lan: {delay: 88400us, jitter: 22100us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      broker.rack: london
      replica.lag.time.max.ms: 10000
      replica.fetch.wait.max.ms: 2000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      num.replica.fetchers: 2
      log.flush.interval.messages: 1
      log.segment.bytes: 4000
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.retention.ms: 15000
      log.retention.check.interval.ms: 1000
      transaction.state.log.num.partitions: 2
      offsets.topic.num.partitions: 3
      num.io.threads: 32
      metadata.max.idle.interval.ms: 5000
    controllers:
      101: {host: controller1.london}
      103: {host: controller3.london}
      104: {host: controller4.london}
    brokers:
      1:
        host: kafka1.london
      2:
        host: kafka2.london
      3:
        host: kafka3.london
      4:
        host: kafka4.london
      5:
        host: kafka5.london
      6:
        host: kafka6.london
workload:
  topics: 1
  partitions: 5
  replication_factor: 3
  records_per_second: 4
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      client: librdkafka
      options:
        transaction.timeout.ms: 8000
      transactions:
        commit_interval: 100ms
        abort: 50%
        protocol: 1
    - host: app.london
      count: 1
      transactions:
        commit_interval: 3s
        abort: 30%
    - host: app.london
      count: 1
      options:
        transaction.timeout.ms: 20000
        linger.ms: 0
      transactions:
        commit_interval: 100ms
        protocol: 1
    - host: app.london
      count: 1
      client: franz-go
  consumers:
    - host: app.london
      count: 1
      client: librdkafka
      options:
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
supervisor: {restart: 100ms, start_up: 1s..3s}
phases:
  warm_up: 45s
  faults: 54s
  quiet_hold: 28s
schedule:
  faults:
    - {at: 2758ms, for: 21072ms, fault: link-down, host: "host-of leader-of topic-0-3"}
    - {at: 8877ms, for: 39300ms, fault: cut, from: app.london, to: "host-of coordinator-of producer-london-1"}
    - {at: 9514ms, for: 12638ms, fault: cpu, process: broker3, delay: 3100us}
    - {at: 15245ms, for: 23950ms, fault: link-down, host: "host-of controller"}
    - {at: 15493ms, for: 38507ms, fault: cut, from: app.london, to: "host-of coordinator-of producer-london-1", direction: both}
    - {at: 17618ms, for: 26011ms, fault: link-down, host: "host-of controller103"}
    - {at: 21310ms, for: 9926ms, fault: link-down, host: "host-of controller104"}
    - {at: 23854ms, for: 26915ms, fault: link-down, host: "host-of controller"}
expect:
  steady_state:
    controllers: 1
