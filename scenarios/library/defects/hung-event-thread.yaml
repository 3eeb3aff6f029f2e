name: hung-event-thread
description: |-
  The controller's event thread hangs permanently. A broker dies while the controller's host is partitioned from
  ZooKeeper. The other leaders ask the controller to shrink their ISRs, and it waits for ZooKeeper until its session
  expires. The event thread wakes and retries just as the thread that delivers responses exits, so the response is
  never delivered. The event thread waits forever, and the new session waits for the event thread. No release has a
  fix; with Faultline's, a wait ends when its session does.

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
    defects: [hung-event-thread]
    options:
      zookeeper.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      default.replication.factor: 3
      min.insync.replicas: 1
    brokers: {1: kafka1, 2: kafka2, 3: kafka3, 4: kafka4}

workload:
  topics: 2
  partitions: 4
  replication_factor: 3
  records_per_second: 50
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 60s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 10s, for: 25s, fault: cut, from: host-of controller, to: [zk1, zk2, zk3], direction: both}
    - {at: 10s, for: 30s, fault: kill, process: leader-of topic-0-0}

demonstrates: {law: L-ALL-REGISTERED, within: 32}
