name: isr-write-reply-lost
description: |-
  A leader mistakes its own ISR update for a conflicting one. Two brokers cannot reach each other, and each, as a
  leader, writes to ZooKeeper to remove the other from the ISR. ZooKeeper applies the write, but its response is lost.
  The session survives, and the write is retried with the version it has already replaced. The leader assumes another
  writer and waits for the controller forever. With the fix, it reads the znode and recognises its own write.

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
    defects: [isr-write-reply-lost]
    options:
      zookeeper.session.timeout.ms: 12000
      min.insync.replicas: 1
      replica.lag.time.max.ms: 5000
      leader.imbalance.check.interval.seconds: 5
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

phases: {warm_up: 20s, faults: 50s, quiet_hold: 5s, quiet_limit: 60s, random_timers: false}

schedule:
  faults:
    # Makes broker 3 the controller ...
    - {at: 1s, for: 16s, fault: kill, process: broker1}
    # ... and the other two are preferred leaders again by 30 s.
    - {at: 1s, for: 16s, fault: kill, process: broker2}
    # The ISR shrinks 5 to 7.5 s later ...
    - {at: 31s, for: 18s, fault: cut, between: [kafka1, kafka2]}
    # ... and ZooKeeper receives the write, but its response is lost.
    - {at: 34s, for: 10s, fault: cut, from: zk1, to: [kafka1, kafka2]}

demonstrates: {law: L-ISR-FULL, within: 1}
