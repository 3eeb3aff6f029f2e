name: recreated-topic-regained
description: A topic is deleted and created again before the group's leader has noticed the deletion.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    kafka2.frankfurt: {site: frankfurt}
    kafka3.frankfurt: {site: frankfurt}
    zk1.frankfurt: {site: frankfurt}
    zk2.london: {site: london}
    zk3.london: {site: london, disk: {fsync: 19ms, fsync_jitter: 9500us, read: 100us, bandwidth: 1GB, capacity: 10TB}}
    zk4.london: {site: london}
    app.london: {site: london}
  lan: {delay: 76900us, jitter: 19225us}
  links:
    - {from: london, to: frankfurt, delay: 78700us, jitter: 19675us}
    - {from: frankfurt, to: london, delay: 78700us, jitter: 19675us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.london}
      3: {host: zk3.london}
      4: {host: zk4.london}
  kafka:
    version: fixed
    options:
      transaction.state.log.num.partitions: 1
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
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
  partitions: 1
  replication_factor: 2
  records_per_second: 1
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      client: librdkafka
      transactions: true
    - host: app.london
      count: 1
  consumers:
    - host: app.london
      count: 1
      group: readers
      options:
        partition.assignment.strategy: CooperativeStickyAssignor
        max.poll.interval.ms: 30000
    - host: app.london
      count: 1
      group: readers
      client: librdkafka
      options:
        partition.assignment.strategy: CooperativeStickyAssignor
        max.poll.interval.ms: 30000
  sessions:
    - {host: app.london, count: 1, servers: [1, 2, 3, 4], session_timeout: 18s, pause: 200ms}
supervisor: {start_up: 100ms..500ms}
phases:
  warm_up: 39500ms
  faults: 45s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: kill, process: consumer-london-2}
    - {at: 0s, for: 10ms, fault: kill, process: "coordinator-of readers"}
    - {at: 300ms, step: delete-topic, topic: topic-0}
    - {at: 400ms, step: reassign, topic: topic-0, partitions: [0], replicas: [3], admin_api: true, continue_on_error: true}
    - {at: 500ms, step: create-topic, topic: topic-0}
    - {at: 500ms, for: 38574ms, fault: pause, process: broker1}
    - {at: 1s, for: 38574ms, fault: pause, process: broker2}
    - {at: 10s, for: 1274ms, fault: cut, from: app.london, to: "host-of coordinator-of producer-london-1", direction: both}
