name: migration-reply-lost
description: |-
  Dual write stops silently. ZooKeeper is paused for 13 s, so the KRaft controller times out and resends a write to
  /migration that ZooKeeper then applies once. The resent write and all later ones fail with BadVersion. With the fix,
  the controller claims ZooKeeper again.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    kraft11: {site: london}
    kraft12: {site: london}
    kraft13: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper: {servers: {1: zk1}}
  kafka:
    version: fixed
    defects: [migration-reply-lost]
    options: {min.insync.replicas: 2}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}
    migration:
      controllers: {11: kraft11, 12: kraft12, 13: kraft13}

workload:
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
    - {name: audit, assignment: [[2, 3]], options: {min.insync.replicas: 1}}
  records_per_second: 2
  admin: app
  producers: [{host: app, topics: [orders], options: {acks: all, enable.idempotence: true}}]
  consumers: []

phases: {faults: 60s, quiet_hold: 10s, quiet_limit: 90s}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
  faults:
    - {at: 20s, for: 13s, fault: pause, process: zk1}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 1}
