name: list-offsets-not-monotonic
description: |-
  The latest offset goes backwards after a leader change. Broker 1 dies just after acknowledging records that its
  followers have but do not know to be committed. They cannot reach each other, so the next leader does not find out,
  and answers ListOffsets with its own, lower high watermark. With the fix, it responds that the offset is not
  available yet.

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
    defects: [list-offsets-not-monotonic]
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
  end_offsets_every: 200ms
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 28s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 25s, fault: kill, process: broker1}
    - {at: 3s, for: 15s, fault: cut, between: [kafka2, kafka3]}

demonstrates: {law: J-OFFSET-REGRESS, within: 2}
