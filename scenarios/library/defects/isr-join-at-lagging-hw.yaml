name: isr-join-at-lagging-hw
description: |-
  A follower joins the ISR without a committed record. Broker 4 is partitioned until it leaves the ISR. The leader
  dies, and its successor does not know that the last record is committed, because the third replica cannot reach it.
  Broker 4 catches up record by record over a slow link, reaches the new leader's high watermark and joins the ISR
  without that record. With the fix, it must also reach the start of the leader's epoch.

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
    defects: [isr-join-at-lagging-hw]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 2
      replica.lag.time.max.ms: 10000
      replica.fetch.max.bytes: 1500
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}
      4: {host: kafka4}

workload:
  topics: 1
  partitions: 8
  replication_factor: 4
  records_per_second: 40
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 46s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # Out of the ISR after ten to fifteen seconds.
    - {at: 2s, for: 25s, fault: cut, between: [kafka4, [kafka1, kafka2, kafka3]]}
    # Whichever of the two leads next cannot reach the other.
    - {at: 18s, for: 24s, fault: cut, between: [kafka2, kafka3]}
    - {at: 20s, for: 25s, fault: impair, from: [kafka1, kafka2, kafka3], to: kafka4, delay: 50ms}
    # Its session expires at 27 or 28 s, when broker 4 is back.
    - {at: 22s, for: 15s, fault: kill, process: broker1}
    # Avoids waiting for TCP retransmissions.
    - {at: 27s, for: 1s, fault: reset-connections, between: [kafka4, [kafka1, kafka2, kafka3]]}

demonstrates: {law: R-ISR-JOIN-RULE, within: 8}
