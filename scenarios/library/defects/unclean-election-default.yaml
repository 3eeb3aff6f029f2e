name: unclean-election-default
description: |-
  The controller elects an out-of-sync replica although unclean elections are disabled. Broker 2 dies, broker 1
  continues alone and then dies too, and broker 2 returns. It becomes leader without the records that broker 1
  acknowledged. With the fix, the partitions stay offline until broker 1 is back.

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
    defects: [unclean-election-default]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
      unclean.leader.election.enable: false
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 8
  replication_factor: 2
  records_per_second: 60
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
    - {at: 2s, for: 22s, fault: kill, process: broker2}
    # By now broker 2 has left every ISR.
    - {at: 14s, for: 30s, fault: kill, process: broker1}

demonstrates: {law: R-LEADER-COMPLETE, within: 1}
