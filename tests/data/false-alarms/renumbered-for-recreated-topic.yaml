name: renumbered-for-recreated-topic
description: A producer without a delivery timeout continues its sequence in a topic that was created again.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  lan: {delay: 85200us, jitter: 21300us}
  links:
    - {from: london, to: frankfurt, delay: 157700us, jitter: 39425us}
    - {from: frankfurt, to: london, delay: 157700us, jitter: 39425us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      transaction.state.log.replication.factor: 1
      controller.quorum.fetch.timeout.ms: 5000
      metadata.max.idle.interval.ms: 5000
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.london}
    brokers:
      1:
        host: kafka1.frankfurt
workload:
  topics: 1
  partitions: 2
  replication_factor: 1
  records_per_second: 1
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.frankfurt
      count: 1
      options:
        transaction.timeout.ms: 20000
      transactions: true
    - host: app.frankfurt
      count: 1
      client: franz-go
  consumers: []
phases:
  warm_up: 40s
  faults: 46s
  quiet_hold: 27s
schedule:
  faults:
    - {at: 0s, for: 10s, fault: slow-disk, host: "host-of broker1", sync: 200ms}
    - {at: 0s, for: 10ms, fault: stall-disk, host: "host-of broker1"}
    - {at: 2s, for: 3s, fault: kill, process: broker1}
    - {at: 2s, for: 10s, fault: host-crash, host: "host-of broker1"}
    - {at: 10100ms, step: delete-topic, topic: topic-0}
    - {at: 13500ms, for: 10ms, fault: kill, process: broker1}
    - {at: 20s, step: create-topic, topic: topic-0}
    - {at: 20s, for: 10ms, fault: kill, process: controller102}
    - {at: 21500ms, for: 10ms, fault: cut, from: "host-of controller", to: kafka1.frankfurt, direction: both}
    - {at: 22s, for: 6s, fault: cut, from: app.london, to: frankfurt, direction: both}
    - {at: 22s, for: 5s, fault: cut, from: "host-of broker1", to: [app.london, app.frankfurt]}
    - {at: 26s, for: 20s, fault: impair, from: "host-of leader-of topic-0-1", to: controller1.london, direction: both, delay: 843200us}
    - {at: 27500ms, for: 16500ms, fault: kill, process: "leader-of topic-0-1"}
    - {at: 30s, step: elect-leaders, type: unclean}
    - {at: 30s, step: set-config, broker: 1, unset: [min.insync.replicas]}
    - {at: 30s, for: 10ms, fault: gc, process: broker1, pause: 600ms, period: 20s}
