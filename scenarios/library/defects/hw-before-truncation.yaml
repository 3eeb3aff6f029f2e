name: hw-before-truncation
description: |-
  A follower updates its high watermark before truncating. Broker 1 is partitioned from the cluster but not from its
  clients, and keeps appending while other leaders are elected and accept records of their own. When it becomes a
  follower, it applies the new leader's high watermark to its diverged log. With the fix, it truncates first and
  ignores the rest of that response.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    options: {tickTime: 1000}
    servers:
      1: {host: zk1}
  kafka:
    defects: [hw-before-truncation]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 8
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
      options: {acks: 1, metadata.max.age.ms: 1000}
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 20s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 13s, fault: cut, between: [kafka1, [kafka2, kafka3, zk1]]}

demonstrates: {law: R-TRUNC-BELOW-HW, within: 1}
