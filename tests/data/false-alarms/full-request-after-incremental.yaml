name: full-request-after-incremental
description: "A ZooKeeper-mode broker gets a new KRaft controller's full state after an incremental request."
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.london: {site: london}
    kafka5.frankfurt: {site: frankfurt}
    kafka6.london: {site: london}
    zk1.london: {site: london}
    zk2.frankfurt: {site: frankfurt}
    zk3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    controller101.frankfurt: {site: frankfurt}
    controller102.london: {site: london}
    controller103.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.london}
      2: {host: zk2.frankfurt}
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      zookeeper.connection.timeout.ms: 6000
      min.insync.replicas: 2
      default.replication.factor: 3
      num.partitions: 3
      leader.imbalance.check.interval.seconds: 30
      controlled.shutdown.enable: false
      num.io.threads: 32
    migration:
      controllers:
        101: {host: controller101.frankfurt}
        102: {host: controller102.london}
        103: {host: controller103.frankfurt}
    brokers:
      1:
        host: kafka1.frankfurt
      2:
        host: kafka2.london
      3:
        host: kafka3.frankfurt
      4:
        host: kafka4.london
      5:
        host: kafka5.frankfurt
      6:
        host: kafka6.london
workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 8
  bursts:
    records_per_second: 192
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      options:
        max.in.flight.requests.per.connection: 1
        linger.ms: 5
        buffer.memory: 67108864
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
  consumers: []
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 53s
  faults: 206s
  quiet_hold: 10s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 6328ms, step: migrate, to: dual-write}
    - {at: 51485ms, step: migrate, to: kraft-brokers}
    - {at: 99330ms, step: roll-back-migration, to: zookeeper, mistakes: [no-dual-write-check, no-isr-check]}
    - {at: 151879ms, step: migrate, to: dual-write}
    - {at: 174731ms, for: 1205ms, fault: restart, process: broker1, grace: 1205ms, delay: 0s}
    - {at: 175646ms, step: reassign, topic: topic-0, partitions: [2], replicas: [4, 3, 2], throttle: 40kB/s, admin_api: true, continue_on_error: true}
    - {at: 175936ms, for: 1205ms, fault: restart, process: broker2, grace: 1205ms, delay: 0s}
    - {at: 177455ms, step: reassign, plan: {partitions: [{topic: topic-0, partition: 0, replicas: [1, 4, 5]}, {topic: topic-0, partition: 1, replicas: [4, 6, 5]}]}, throttle: 264kB/s, admin_api: true, continue_on_error: true}
    - {at: 178346ms, for: 1205ms, fault: restart, process: broker4, grace: 1205ms, delay: 0s}
    - {at: 179551ms, for: 1205ms, fault: restart, process: broker5, grace: 1205ms, delay: 0s}
    - {at: 180756ms, for: 1205ms, fault: restart, process: broker6, grace: 1205ms, delay: 0s}
    - {at: 181542ms, step: verify-reassignment, timeout: 40s, continue_on_error: true}
    - {at: 195623ms, for: 2616ms, fault: cut, from: ["host-of controller", "host-of zk-leader"], to: [kafka1.frankfurt, kafka2.london, kafka3.frankfurt, kafka4.london, kafka5.frankfurt, kafka6.london, zk1.london, zk2.frankfurt, zk3.frankfurt, controller101.frankfurt, controller102.london, controller103.frankfurt], direction: both}
