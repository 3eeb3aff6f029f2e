name: validation-by-end-alone
description: |-
  A consumer misses a divergence after two unclean elections in a row. The leader continues alone and dies. Its
  follower, far behind, is elected and accepts a few records, which a consumer reads. Then it dies, and the first
  broker is elected with its longer log from the older epoch. The consumer asks for the end of its last epoch, gets
  the end of the older one, and considers its offset valid although different records precede it. No release has a
  fix; with Faultline's, it rewinds to the point of divergence.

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
    defects: [validation-by-end-alone]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
      replica.lag.time.max.ms: 5000
      unclean.leader.election.enable: true
      offsets.topic.replication.factor: 2
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}

workload:
  topics: 1
  partitions: 1
  replication_factor: 2
  records_per_second: 20
  record_size: 1kB
  producers:
    - host: app
      count: 2
      # A broker that is missing records of an idempotent producer would reject the rest.
      options: {enable.idempotence: false, metadata.max.age.ms: 2000}
  consumers:
    - host: app
      options: {auto.offset.reset: earliest, metadata.max.age.ms: 2000}

phases: {warm_up: 20s, faults: 58s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # Broker 1 continues alone; broker 2 returns but cannot fetch. It leads from 26 or 27 s until 32 s.
    - {at: 2s, for: 12s, fault: kill, process: broker2}
    - {at: 10s, for: 22s, fault: cut, between: [kafka1, kafka2]}
    - {at: 20s, for: 20s, fault: kill, process: broker1}
    - {at: 32s, for: 16s, fault: kill, process: broker2}

demonstrates: {law: G-NO-SILENT-SKIP, within: 4}
