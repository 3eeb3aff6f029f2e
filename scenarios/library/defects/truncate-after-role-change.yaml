name: truncate-after-role-change
description: |-
  A late response truncates a leader's log. Broker 1 is partitioned while it leads, and returns as a follower. The
  response that tells it where to truncate takes seven seconds. By then its leader is dead and an unclean election has
  made it the leader again, but it still truncates. With the fix, a response only applies if the fetcher still owns
  the partition.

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
    defects: [truncate-after-role-change]
    options:
      zookeeper.session.timeout.ms: 4000
      min.insync.replicas: 1
      unclean.leader.election.enable: true
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 8
  replication_factor: 2
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
      options: {acks: 1}
  # A consumer would not notice this unclean election: its epoch is unknown to the new leader, whose older epoch ends
  # beyond the consumer's offset (`SubscriptionState.maybeCompleteValidation` compares offsets only).
  consumers: []

phases: {warm_up: 20s, faults: 40s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 6s, fault: cut, between: [kafka1, [kafka2, kafka3, zk1]]}
    - {at: 8s, for: 30s, fault: impair, from: kafka2, to: kafka1, delay: 7s}
    # The response is in flight, and the session expires before it arrives.
    - {at: 17s, for: 18s, fault: kill, process: broker2}

demonstrates: {law: R-LEADER-APPEND-ONLY, within: 8}
