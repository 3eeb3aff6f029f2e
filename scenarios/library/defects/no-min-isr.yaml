name: no-min-isr
description: |-
  A leader ignores min.insync.replicas. It is set to 2, and two of three brokers die. The third keeps acknowledging
  acks=all writes alone. With the fix, it rejects them until a second replica is back.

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
    defects: [no-min-isr]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 2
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
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 28s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 24s, fault: kill, process: broker2}
    - {at: 2s, for: 24s, fault: kill, process: broker3}

demonstrates: {law: R-ACK-RULE, within: 1}
