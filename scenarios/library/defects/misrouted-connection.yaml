name: misrouted-connection
description: |-
  A follower keeps fetching from the wrong broker. It restarts while its resolver returns another broker's address for
  `kafka3`, as after a move. Its fetches get UNKNOWN_TOPIC_OR_PARTITION or NOT_LEADER_OR_FOLLOWER, and it retries on
  the same connection long after DNS is correct again. With the fix, the wrong broker closes the connection, and the
  next one reaches the right broker.

topology:
  sites: [london, frankfurt]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: frankfurt}
    zk1: {site: london}
    zk2: {site: frankfurt}
    zk3: {site: frankfurt}
    app: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}

cluster:
  zookeeper:
    servers: {1: zk1, 2: zk2, 3: zk3}
  kafka:
    defects: [misrouted-connection]
    options:
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics: 1
  partitions: 6
  replication_factor: 3
  records_per_second: 20
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 30s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 25s, fault: dns, host: kafka1, name: kafka3, answer: kafka2}
    - {at: 4s, for: 1s, fault: kill, process: broker1}

demonstrates: {law: L-ISR-FULL, within: 2}
