name: two-clusters
description: |-
  Two independent Kafka clusters, each over two sites: `west` in London and Dublin, `east` in Frankfurt and Warsaw.
  Each is checked separately. The seed generates one to six faults, each in either cluster. No known bugs are enabled.

topology:
  sites: [london, dublin, frankfurt, warsaw]
  hosts:
    kafka1.lon: {site: london}
    kafka2.lon: {site: london}
    kafka3.dub: {site: dublin}
    zk1.lon: {site: london}
    zk2.lon: {site: london}
    zk3.dub: {site: dublin}
    app.lon: {site: london}
    app.dub: {site: dublin}
    kafka1.fra: {site: frankfurt}
    kafka2.fra: {site: frankfurt}
    kafka3.waw: {site: warsaw}
    zk1.fra: {site: frankfurt}
    zk2.fra: {site: frankfurt}
    zk3.waw: {site: warsaw}
    app.fra: {site: frankfurt}
    app.waw: {site: warsaw}
  links:
    - {between: [london, dublin], delay: 6ms, jitter: 200us}
    - {between: [frankfurt, warsaw], delay: 9ms, jitter: 200us}
    - {between: [london, frankfurt], delay: 8ms, jitter: 200us}
    - {between: [london, warsaw], delay: 15ms, jitter: 200us}
    - {between: [dublin, frankfurt], delay: 13ms, jitter: 200us}
    - {between: [dublin, warsaw], delay: 21ms, jitter: 200us}

clusters:
  west:
    zookeeper: &zookeeper
      version: fixed
      options: {tickTime: 2000, initLimit: 10, syncLimit: 5}
      servers:
        1: {host: zk1.lon}
        2: {host: zk2.lon}
        3: {host: zk3.dub}
    kafka: &kafka
      version: fixed
      options:
        default.replication.factor: 3
        min.insync.replicas: 2
        offsets.topic.replication.factor: 3
      brokers:
        1: {host: kafka1.lon, options: {broker.rack: london}}
        2: {host: kafka2.lon, options: {broker.rack: london}}
        3: {host: kafka3.dub, options: {broker.rack: dublin}}
    workload: &workload
      topics: 4
      partitions: 5
      replication_factor: 3
      records_per_second: 100
      record_size: 1kB
      producers:
        - {host: app.lon, options: {acks: all}}
        - {host: app.dub, options: {acks: all, delivery.timeout.ms: 30000, request.timeout.ms: 10000}}
      consumers:
        - {host: app.lon, options: {auto.offset.reset: earliest}}
        - {host: app.dub, options: {auto.offset.reset: earliest}}
  east:
    zookeeper:
      <<: *zookeeper
      servers:
        1: {host: zk1.fra}
        2: {host: zk2.fra}
        3: {host: zk3.waw}
    kafka:
      <<: *kafka
      brokers:
        1: {host: kafka1.fra, options: {broker.rack: frankfurt}}
        2: {host: kafka2.fra, options: {broker.rack: frankfurt}}
        3: {host: kafka3.waw, options: {broker.rack: warsaw}}
    workload:
      <<: *workload
      producers:
        - {host: app.fra, options: {acks: all}}
        - {host: app.waw, options: {acks: all, delivery.timeout.ms: 30000, request.timeout.ms: 10000}}
      consumers:
        - {host: app.fra, options: {auto.offset.reset: earliest}}
        - {host: app.waw, options: {auto.offset.reset: earliest}}

schedule:
  chaos: default

expect:
  steady_state: {controllers: 1, brokers: 3, zookeeper_leaders: 1, under_replicated: 0, offline: 0}
  at_end: {controllers: 1, brokers: 3, zookeeper_leaders: 1, under_replicated: 0, offline: 0}
