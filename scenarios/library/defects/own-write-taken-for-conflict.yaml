name: own-write-taken-for-conflict
description: |-
  The controller mistakes its own ISR update for a conflict. Two brokers cannot reach each other, and a leader asks
  the controller to remove the other from the ISR. ZooKeeper applies the write, the response is lost with the
  connection, and the retry conflicts with the first attempt. The leader gets INVALID_UPDATE_VERSION, and its ISR
  change stays pending until the next leader epoch, which never comes. With the fix, the controller reads the state,
  recognises its own write and returns it.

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
    defects: [own-write-taken-for-conflict]
    options:
      zookeeper.session.timeout.ms: 15000
      min.insync.replicas: 1
      replica.lag.time.max.ms: 5000
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 3
  replication_factor: 2
  records_per_second: 30
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 20s, quiet_hold: 5s, quiet_limit: 60s, random_timers: false}

schedule:
  faults:
    # The ISR shrinks 5 to 7.5 s later, through the controller ...
    - {at: 2s, for: 16s, fault: cut, between: [kafka1, kafka2]}
    # ... whose write ZooKeeper applies, but the response is lost.
    - {at: 5s, for: 12s, fault: cut, from: zk1, to: [kafka1, kafka2]}

demonstrates: {law: L-ISR-FULL, within: 12}
