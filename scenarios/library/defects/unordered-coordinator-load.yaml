name: unordered-coordinator-load
description: |-
  A group coordinator serves stale offsets because it loads and unloads __consumer_offsets partitions regardless of
  leader epoch. Broker 1 is killed, and broker 2 starts loading the partitions it now leads from a slow disk. Before
  it finishes, broker 1 is back and leads again, but the load continues and broker 2 keeps the result. When broker 1
  is killed again, the groups get those offsets, and half a minute of acknowledged commits is missing. With the fix,
  the late load is discarded and the next one reads the current log.

topology:
  sites: [here]
  hosts:
    kafka1: {site: here}
    kafka2: {site: here}
    zk1: {site: here}
    zk2: {site: here}
    zk3: {site: here}
    app: {site: here}

cluster:
  zookeeper:
    version: fixed
    options: {tickTime: 2000, initLimit: 10, syncLimit: 5}
    servers:
      1: {host: zk1}
      2: {host: zk2}
      3: {host: zk3}
  kafka:
    version: fixed
    defects: [unordered-coordinator-load]
    options:
      # The default before 2.5.
      zookeeper.session.timeout.ms: 6000
      default.replication.factor: 2
      min.insync.replicas: 1
      # One partition per broker, and leadership moves back quickly.
      offsets.topic.num.partitions: 2
      offsets.topic.replication.factor: 2
      leader.imbalance.check.interval.seconds: 2
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 10
  replication_factor: 2
  records_per_second: 10
  record_size: 100B
  admin: app
  producers:
    - host: app
      options: {acks: all, max.in.flight.requests.per.connection: 1}
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}
    # The session timeout was ten seconds before 3.0.
    - host: app
      group: a
      options: {auto.offset.reset: earliest, session.timeout.ms: 10000}
    - host: app
      group: b
      options: {auto.offset.reset: earliest, session.timeout.ms: 10000}


phases: {faults: 60s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 10s, fault: kill, process: broker1}
    - {at: 5s, for: 6s, fault: slow-disk, host: kafka2, latency: 12s}
    - {at: 45s, for: 10s, fault: kill, process: broker1}

expect:
  permitted_losses: 0
  steady_state: {controllers: 1, brokers: 2, zookeeper_leaders: 1, under_replicated: 0, offline: 0}

demonstrates: {law: G-COMMIT-DURABLE, within: 8}
