name: pod-without-volume
description: |-
  A broker's pod is rescheduled to another node without its volume, and later the same happens to the ZooKeeper
  leader. Both restart with their old ids and empty disks, and copy their data from the others. No acknowledged record
  is lost. `pods-without-volumes` shows how little more it takes to lose data.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    zk1: {site: london}
    zk2: {site: london}
    zk3: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    servers: {1: zk1, 2: zk2, 3: zk3}
  kafka:
    options:
      default.replication.factor: 3
      min.insync.replicas: 2
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics: 1
  partitions: 6
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 90s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 5s, for: 15s, fault: lose-disk, process: leader-of topic-0-0}
    - {at: 50s, for: 15s, fault: lose-disk, process: zk-leader}

expect:
  permitted_losses: 0
  steady_state: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
  at_end: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
  lossy_restarts: 2
