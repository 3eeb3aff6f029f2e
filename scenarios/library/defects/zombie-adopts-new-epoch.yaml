name: zombie-adopts-new-epoch
description: |-
  A deposed controller adopts its successor's epoch. The controller's link to ZooKeeper is slow, so ISR changes queue
  up when broker 2 is paused. An operator deletes `/controller`, and another broker is elected. The old controller's
  listener on `/controller_epoch` runs first, so it continues in the new epoch. With the fix, its next write fails and
  it resigns.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    kafka4: {site: london}
    zk1: {site: london}
    zk2: {site: london}
    zk3: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    servers: {1: zk1, 2: zk2, 3: zk3}
  kafka:
    defects: [zombie-adopts-new-epoch]
    options:
      zookeeper.session.timeout.ms: 18000
      zookeeper.connection.timeout.ms: 6000
      replica.lag.time.max.ms: 5000
      default.replication.factor: 2
      min.insync.replicas: 1
    brokers: {1: kafka1, 2: kafka2, 3: kafka3, 4: kafka4}

workload:
  topics: 2
  partitions: 4
  replication_factor: 2
  records_per_second: 50
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 60s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    # Every request of the controller to ZooKeeper takes two seconds.
    - {at: 10s, for: 25s, fault: impair, from: host-of controller, to: [zk1, zk2, zk3], direction: both, delay: 1s}
    # The leaders drop broker 2 from their ISRs at about the same time, so requests queue at the controller.
    - {at: 12s, for: 10s, fault: pause, process: broker2}
    - {at: 20s, for: 0s, fault: delete-controller}

demonstrates: {law: C-ONE-PER-EPOCH, within: 8}
