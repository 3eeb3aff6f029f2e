name: stale-fetch-answer
description: |-
  A follower accepts a fetch response from an old leader epoch. Broker 1's response to a fetch from broker 2 is
  delayed. Meanwhile broker 2 is elected, accepts no writes, and loses the partition to broker 1 again. It is still at
  the offset it asked for, so it appends the old records. They corrupt its leader epoch cache, and it truncates
  committed records. With the fix, it drops responses to fetches from another leader epoch.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kraft1: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    defects: [stale-fetch-answer]
    options:
      min.insync.replicas: 2
      leader.imbalance.check.interval.seconds: 10
      broker.heartbeat.interval.ms: 500
      broker.session.timeout.ms: 2000
    controllers: {101: kraft1}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # Broker 1 leads both partitions, until the preferred leader of one is elected again.
    - {at: 1s, fault: restart, process: broker2, grace: 2s}
    - {at: 9s, for: 12s, fault: cut, from: kafka1, to: kafka2, ports: {src: [9092]}}
    - {at: 9s, for: 12s, fault: cut, between: [app, kafka2]}
    # Broker 2 is fenced and keeps running.
    - {at: 15s, for: 3s, fault: cut, between: [kafka2, kraft1]}

demonstrates: {law: R-CANDIDATE-COMPLETE, within: 8}
