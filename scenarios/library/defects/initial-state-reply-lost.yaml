name: initial-state-reply-lost
description: |-
  A new partition is left without a leader. A topic with 400 partitions is being created over a slow link when
  ZooKeeper's responses stop arriving. ZooKeeper has created a partition's initial state; the controller retries on a
  new connection, finds that the node exists, and treats that as a failure. The leader named in the state is never
  notified. With the fix, the controller reads the existing state and continues with it.

topology:
  sites: [london, frankfurt]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    zk1: {site: frankfurt}
    app: {site: london}
  links:
    - {between: [london, frankfurt], delay: 15ms}

cluster:
  zookeeper:
    servers:
      1: {host: zk1}
  kafka:
    defects: [initial-state-reply-lost]
    options:
      # One request at a time, so that creating the topic takes half a minute.
      zookeeper.max.in.flight.requests: 1
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 400
  replication_factor: 2
  records_per_second: 10
  record_size: 1kB
  producers:
    - host: app
  consumers:
    - host: app

phases: {warm_up: 20s, faults: 20s, quiet_hold: 5s, quiet_limit: 120s, random_timers: false}

schedule:
  faults:
    # Longer than the clients' read timeout, which is 12 s of their 18 s session.
    - {at: 1s, for: 14s, fault: cut, from: zk1, to: [kafka1, kafka2]}

demonstrates: {law: L-METADATA-CONVERGES}
