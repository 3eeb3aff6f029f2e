name: batch-before-leadership
description: A transactional batch waits for another partition's verification while its broker becomes the leader.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london, disk: {fsync: 8700us, fsync_jitter: 4350us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka2.frankfurt: {site: frankfurt, disk: {fsync: 30200us, fsync_jitter: 15100us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    kafka3.frankfurt: {site: frankfurt, disk: {fsync: 3100us, fsync_jitter: 1550us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    controller1.frankfurt: {site: frankfurt}
    controller2.london: {site: london, disk: {fsync: 6200us, fsync_jitter: 3100us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    controller3.london: {site: london, disk: {fsync: 19ms, fsync_jitter: 9500us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    controller4.london: {site: london, disk: {fsync: 32500us, fsync_jitter: 16250us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  lan: {delay: 76900us, jitter: 19225us}
  links:
    - {from: london, to: frankfurt, delay: 78700us, jitter: 19675us}
    - {from: frankfurt, to: london, delay: 78700us, jitter: 19675us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.fetch.wait.max.ms: 1666
      log.flush.interval.messages: 50
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 2
      controller.quorum.append.linger.ms: 0
      metadata.max.idle.interval.ms: 5000
    controllers:
      101: {host: controller1.frankfurt}
      102: {host: controller2.london}
      103: {host: controller3.london}
      104: {host: controller4.london}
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
        host: kafka3.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 5
  replication_factor: 2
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
      client: librdkafka
      transactions:
        id: writer
    - host: app.london
      count: 1
      transactions: true
    - host: app.frankfurt
      count: 1
      client: librdkafka
      transactions:
        abort: 10%
    - host: app.london
      count: 1
      client: librdkafka
      transactions:
        id: writer
        calls:
          - {at: 8413ms, call: init}
  consumers:
    - host: app.frankfurt
      count: 1
      options:
        isolation.level: read_committed
supervisor: {start_up: 100ms..500ms}
phases:
  warm_up: 39s
  faults: 81s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 1227ms, for: 789ms, fault: kill, process: controller102}
    - {at: 1480ms, for: 7806ms, fault: impair, from: controller2.london, to: [controller1.frankfurt, controller3.london, controller4.london], direction: both, delay: 300ms}
    - {at: 2003ms, step: delete-topic, topic: topic-0}
    - {at: 2079ms, for: 1ms, fault: kill, process: controller}
    - {at: 4009ms, step: create-topic, topic: topic-0}
    - {at: 4730ms, for: 1ms, fault: reset-connections, from: controller2.london, to: controller3.london, direction: both}
    - {at: 10892ms, for: 1ms, fault: kill, process: controller102}
    - {at: 38629ms, for: 2749ms, fault: fill-disk, host: "host-of controller", leave: 149B}
    - {at: 38709ms, for: 343ms, fault: host-crash, host: kafka2.frankfurt, unsynced: keep}
    - {at: 38709ms, for: 343ms, fault: host-crash, host: kafka3.frankfurt, unsynced: keep}
    - {at: 41195ms, for: 3807ms, fault: cut, from: london, to: frankfurt, direction: both}
    - {at: 42385ms, for: 38615ms, fault: pause, process: broker1}
    - {at: 42522ms, for: 3409ms, fault: fill-disk, host: "host-of controller", leave: 942B}
