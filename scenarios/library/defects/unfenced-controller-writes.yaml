name: unfenced-controller-writes
description: |-
  ZooKeeper accepts writes from a deposed controller. The controller's link to ZooKeeper is slow, so ISR changes queue
  up when broker 2 is paused. An operator deletes `/controller` to move the controller. Another broker is elected, but
  the old one drains its queue before it finds out, and nothing checks the controller epoch of its writes. With the
  fix, they fail.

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
    defects: [unfenced-controller-writes]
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

demonstrates: {law: C-ZOMBIE-NO-EFFECT, within: 8}
