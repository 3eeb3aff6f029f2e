name: resign-on-auth-event
description: |-
  The controller resigns after a late SASL failure and is never replaced, in releases from 2.8.0 and before 3.0.1. Its
  ZooKeeper client reports AuthFailed although the session is alive, and a reinitialisation is scheduled. The
  controller resigns, but the live session is kept, so `/controller` still names an inactive broker. With the fix,
  nothing happens.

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
    defects: [resign-on-auth-event]
    options:
      zookeeper.session.timeout.ms: 6000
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
    - {at: 10s, for: 0s, fault: auth-failed, process: controller}

demonstrates: {law: L-ONE-CONTROLLER, within: 1}
