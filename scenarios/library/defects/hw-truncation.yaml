name: hw-truncation
description: |-
  A follower truncates to its high watermark and drops an acknowledged record. Broker 1 dies, and for each partition
  it led, one follower is elected. The other truncates to its own high watermark, which lags the leader's by one fetch
  response. With the fix, it asks the new leader for the end offset of its epoch.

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
    defects: [hw-truncation]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 2
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 30
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 15s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # The session expires six seconds later.
    - {at: 2s, for: 10s, fault: kill, process: broker1}

demonstrates: {law: R-TRUNC-BELOW-HW, within: 1}
