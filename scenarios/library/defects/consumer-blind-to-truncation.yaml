name: consumer-blind-to-truncation
description: |-
  A consumer misses a log truncation. An unclean election discards records that the consumer has read, and new records
  reuse their offsets before it can reach the new leader. It continues from its old offset and never reads them. With
  the fix, it first validates its offset with the new leader and rewinds to the point of divergence.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    zk1: {site: london}
    app: {site: london}
    reader: {site: london}

cluster:
  zookeeper:
    options: {tickTime: 1000}
    servers:
      1: {host: zk1}
  kafka:
    defects: [consumer-blind-to-truncation]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
      unclean.leader.election.enable: true
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 8
  replication_factor: 2
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: reader
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 48s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 16s, fault: kill, process: broker2}
    # Broker 1 has continued alone; broker 2 returns before broker 1's session expires.
    - {at: 12s, for: 34s, fault: kill, process: broker1}
    - {at: 14s, for: 30s, fault: cut, between: [reader, kafka2]}

demonstrates: {law: J-LOST-WRITE, within: 4}
