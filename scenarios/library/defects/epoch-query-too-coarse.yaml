name: epoch-query-too-coarse
description: |-
  Replicas diverge because a leader epoch query gets too coarse an answer. Broker 1 returns and is re-elected as
  preferred leader while it cannot reach broker 2, the interim leader, which keeps records that broker 1 never
  fetched. Broker 1 appends different records at those offsets and dies. Broker 2 is elected, and its new epoch starts
  after its own records. Broker 3, which has broker 1's records, asks for the end of their epoch; broker 2 does not
  know that epoch and answers with the start of the next. With the fix, it returns the previous epoch and its end
  offset.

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
    defects: [epoch-query-too-coarse]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 2
      leader.imbalance.check.interval.seconds: 10
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 6
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 4
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 40s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # Another broker takes over its partitions.
    - {at: 2s, for: 6s, fault: kill, process: broker1}
    # Broker 1 has joined the ISR again.
    - {at: 14s, for: 24s, fault: cut, between: [kafka1, kafka2]}
    # By now it has been elected as preferred leader.
    - {at: 21s, for: 15s, fault: kill, process: broker1}

demonstrates: {law: R-LOG-MATCH, within: 8}
