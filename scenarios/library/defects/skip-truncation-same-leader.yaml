name: skip-truncation-same-leader
description: |-
  A follower skips truncation because its leader appears unchanged. Broker 3 has records from broker 1 that broker 2
  lacks, and stops receiving leader changes. Broker 1 dies and broker 2 is elected; broker 1 returns, truncates those
  records and is re-elected as preferred leader. The controller dies, so broker 3 only learns of that last election.
  It sees the same leader as before and keeps its diverged records. With the fix, it truncates in every new epoch.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    kafka4: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    options: {tickTime: 1000}
    servers:
      1: {host: zk1}
  kafka:
    defects: [skip-truncation-same-leader]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 2
      leader.imbalance.check.interval.seconds: 10
      replica.lag.time.max.ms: 5000
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}
      4: {host: kafka4}

workload:
  topics: 1
  partitions: 8
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 48s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # Only broker 3 fetches what broker 1 appends now.
    - {at: 2s, for: 3s, fault: cut, between: [kafka1, kafka2]}
    # Broker 3 misses the elections but keeps its session ...
    - {at: 4s, for: 37s, fault: cut, between: [kafka3, [kafka2, kafka4]]}
    # ... and only fetches again after it has learned of the last one.
    - {at: 4s, for: 42s, fault: cut, between: [kafka3, kafka1]}
    # Broker 2 is elected, broker 1 returns and is elected again before long.
    - {at: 4s, for: 10s, fault: kill, process: broker1}
    # The next controller only sends the result of the last election.
    - {at: 31s, for: 9s, fault: kill, process: controller}

demonstrates: {law: R-LOG-MATCH, within: 16}
