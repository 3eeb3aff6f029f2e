name: last-replica-standing
description: |-
  The last in-sync replica loses power, and acknowledged records are lost everywhere. Brokers 1 and 2 die in turn, and
  the ISR shrinks to broker 3. Its host then loses power, and with it unflushed records. As the only ISR member it is
  elected again, and the others truncate their logs to match. ZooKeeper mode has no fix for this (KIP-966), so the
  invariants report it as a known hazard.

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
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 2
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 8
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 50s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 2s, for: 44s, fault: kill, process: broker1}
    - {at: 13s, for: 33s, fault: kill, process: broker2}
    - {at: 26s, for: 10s, fault: host-crash, host: kafka3}

expect:
  permitted_losses: 3000
  steady_state: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
  at_end: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
  lossy_restarts: 1
  truncations: ">= 1"
