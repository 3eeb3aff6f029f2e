name: epoch-not-stored-on-election
description: |-
  A follower truncates committed records because the leader has not recorded its own epoch. Broker 1 dies, and the
  next leader appends records that no follower fetches. It dies too; the last replica is elected and, alone in the
  ISR, accepts no writes. The second leader returns and asks for the end offset of its epoch. The third knows neither
  that epoch nor, before its first append, its own, so the second falls back to its high watermark and truncates
  committed records. With the fix, a leader records its epoch when it is elected.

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
    defects: [epoch-not-stored-on-election]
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
      options:
        request.timeout.ms: 2000
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 36s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # The second leader has no follower.
    - {at: 2s, for: 26s, fault: cut, between: [kafka2, kafka3]}
    # The first in-sync follower is elected at about 10 s.
    - {at: 3s, for: 32s, fault: kill, process: broker1}
    # At 22 s, broker 3 takes over the partitions that broker 2 led.
    - {at: 16s, for: 8s, fault: kill, process: broker2}

demonstrates: {law: R-TRUNC-BELOW-HW, within: 4}
