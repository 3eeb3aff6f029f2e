name: reset-to-start-on-out-of-range
description: |-
  A follower deletes its whole log after an out-of-range fetch. The leader, alone in the ISR, dies, and its lagging
  follower is elected uncleanly. When the old leader returns, its log is still longer, so its first fetch is out of
  range. By the time it asks for the new leader's log end offset, that leader has overtaken it. It concludes that it
  is too far behind and deletes its log. With the fix, it does so only if its log ends before the leader's starts.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    options: {tickTime: 1000}
    servers:
      1: {host: zk1}
  kafka:
    defects: [reset-to-start-on-out-of-range]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
      replica.lag.time.max.ms: 5000
      unclean.leader.election.enable: true
      replica.high.watermark.checkpoint.interval.ms: 500
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 1
  replication_factor: 2
  records_per_second: 40
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 36s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # The follower lags by 14 s ...
    - {at: 2s, for: 16s, fault: cut, between: [kafka1, kafka2]}
    # ... is elected at 21 or 22 s, and has made up the difference by 30 s.
    - {at: 16s, for: 8s, fault: kill, process: leader-of topic-0-0}
    # The first fetch arrives before that, and the next request after it.
    - {at: 23s, for: 12s, fault: impair, from: [kafka1, kafka2], to: host-of leader-of topic-0-0, delay: 1250ms}

demonstrates: {law: R-NO-FULL-TRUNCATION, within: 4}
