name: stale-offset-syncs
description: |-
  A mirror reads its offset syncs from a deposed leader for a minute, so its checkpoints fall behind while it mirrors
  records without lag.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    zk1.london: {site: london}
    zk3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
    standby.kafka1.frankfurt: {site: frankfurt}
    standby.kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.london: {site: london}
    zk4.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}
clusters:
  active:
    zookeeper:
      version: fixed
      servers:
        1: {host: zk1.london}
        3: {host: zk3.frankfurt}
    kafka:
      version: fixed
      options:
        zookeeper.session.timeout.ms: 9000
        offsets.topic.replication.factor: 1
      brokers:
        1:
          host: kafka1.frankfurt
        2:
          host: kafka2.london
    workload:
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 1
      record_size: 100B
      admin: app.london
      producers:
        - host: app.london
          count: 1
      consumers:
        - host: app.frankfurt
          count: 1
          group: readers
  standby:
    zookeeper:
      version: fixed
      servers:
        4: {host: zk4.frankfurt}
    kafka:
      version: fixed
      brokers:
        1:
          host: standby.kafka1.frankfurt
        2:
          host: standby.kafka2.london
        3:
          host: kafka3.frankfurt
        4:
          host: kafka4.london
    workload:
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 0
      record_size: 100B
      admin: standby.kafka1.frankfurt
      producers: []
      consumers: []
mirrors:
  - from: active
    to: standby
    hosts: [app.frankfurt]
    options:
      replication.factor: 4
      offset.lag.max: 2
      emit.checkpoints.interval.seconds: 5
      sync.group.offsets.enabled: true
      sync.group.offsets.interval.seconds: 5
      scheduled.rebalance.max.delay.ms: 60000
phases:
  warm_up: 30s
  faults: 70s
  quiet_hold: 12s
schedule:
  faults:
    - {at: 0s, for: 30s, cluster: standby, fault: cut, from: "host-of standby.broker1", to: zk4.frankfurt, direction: both}
    - {at: 30s, for: 30s, cluster: active, fault: cut, from: "host-of active.controller", to: [zk1.london, zk3.frankfurt], direction: both}
    - {at: 55s, for: 15s, fault: cut, from: zk1.london, to: zk3.frankfurt, direction: both}
