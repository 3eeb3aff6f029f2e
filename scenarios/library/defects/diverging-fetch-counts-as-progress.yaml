name: diverging-fetch-counts-as-progress
description: |-
  A follower with a diverged log joins the ISR. Broker 1 is partitioned from the cluster but not from its clients, and
  keeps appending while other leaders are elected. When it becomes a follower, its first fetch, from the end of its
  diverged log, adds it to the ISR; it learns where to truncate only a second later. With the fix, a diverging fetch
  does not count as progress.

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
    defects: [diverging-fetch-counts-as-progress]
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
      options: {acks: 1}
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 36s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 13s, fault: cut, between: [kafka1, [kafka2, kafka3, zk1]]}
    # Delays the responses to its first fetches.
    - {at: 14s, for: 20s, fault: impair, from: [kafka2, kafka3], to: kafka1, delay: 1s}

demonstrates: {law: R-CANDIDATE-COMPLETE, within: 1}
