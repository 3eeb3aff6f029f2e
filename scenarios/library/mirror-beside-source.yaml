name: mirror-beside-source
description: |-
  Like mirror-wan-cut, but MirrorMaker runs next to its source and writes across the WAN. A 30 s network partition
  drops its only worker from the group. When it rejoins, it gets no tasks for five minutes
  (`scheduled.rebalance.max.delay.ms`), because they are reserved for the departed worker, which is itself. Restarting
  the worker would end the wait immediately.

topology:
  sites: [london, frankfurt]
  hosts:
    zk1.lon: {site: london}
    zk2.lon: {site: london}
    zk3.lon: {site: london}
    kafka1.lon: {site: london}
    kafka2.lon: {site: london}
    kafka3.lon: {site: london}
    app.lon: {site: london}
    zk1.fra: {site: frankfurt}
    zk2.fra: {site: frankfurt}
    zk3.fra: {site: frankfurt}
    kafka1.fra: {site: frankfurt}
    kafka2.fra: {site: frankfurt}
    kafka3.fra: {site: frankfurt}
    app.fra: {site: frankfurt}
    mirror.lon: {site: london}
  links:
    - {between: [london, frankfurt], delay: 15ms, jitter: 200us}

clusters:
  active:
    zookeeper: &zookeeper
      version: fixed
      options: {tickTime: 2000, initLimit: 10, syncLimit: 5}
      servers:
        1: {host: zk1.lon}
        2: {host: zk2.lon}
        3: {host: zk3.lon}
    kafka: &kafka
      version: fixed
      options:
        default.replication.factor: 3
        min.insync.replicas: 2
        offsets.topic.replication.factor: 3
      brokers:
        1: {host: kafka1.lon}
        2: {host: kafka2.lon}
        3: {host: kafka3.lon}
    workload:
      topics: 1
      partitions: 10
      replication_factor: 3
      records_per_second: 200
      record_size: 100B
      producers:
        - {host: app.lon, options: {acks: all}}
      consumers:
        - {host: app.lon, options: {auto.offset.reset: earliest}}
  standby:
    zookeeper:
      <<: *zookeeper
      servers:
        1: {host: zk1.fra}
        2: {host: zk2.fra}
        3: {host: zk3.fra}
    kafka:
      <<: *kafka
      brokers:
        1: {host: kafka1.fra}
        2: {host: kafka2.fra}
        3: {host: kafka3.fra}
    workload:
      topics: 1
      partitions: 1
      replication_factor: 3
      records_per_second: 10
      record_size: 100B
      producers:
        - {host: app.fra, options: {acks: all}}
      consumers:
        - {host: app.fra, options: {auto.offset.reset: earliest}}

mirrors:
  - from: active
    to: standby
    hosts: [mirror.lon]
    options: {replication.factor: 3}

schedule:
  faults:
    - {at: 30s, for: 30s, fault: cut, between: [london, frankfurt]}

expect:
  steady_state: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
  at_end: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
