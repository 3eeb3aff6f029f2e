name: elected-below-log-start
description: An unclean election picks a replica that diverges where retention has deleted the committed records.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms, jitter: 200us}
    - {from: frankfurt, to: london, delay: 15ms, jitter: 200us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      replica.fetch.wait.max.ms: 2000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      num.replica.fetchers: 4
      unclean.leader.election.enable: true
      default.replication.factor: 2
      num.partitions: 10
      leader.imbalance.check.interval.seconds: 2
      log.flush.interval.messages: 50
      log.segment.bytes: 4000
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.retention.ms: 4000
      log.retention.check.interval.ms: 1000
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.frankfurt}
    brokers:
      1:
        host: kafka1.frankfurt
        options:
          broker.rack: frankfurt
      2:
        host: kafka2.london
        options:
          broker.rack: london
      3:
        host: kafka3.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 4
  replication_factor: 2
  records_per_second: 4
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  end_offsets_every: 2s
  admin: app.london
  producers:
    - host: app.london
      count: 1
    - host: app.frankfurt
      count: 1
    - host: app.frankfurt
      count: 1
    - host: app.london
      count: 1
  consumers: []
supervisor: {start_up: 100ms..500ms}
phases:
  warm_up: 30s
  faults: 37s
  quiet_hold: 8500ms
schedule:
  faults:
    - {at: 2883ms, for: 4332ms, fault: cut, from: "host-of leader-of topic-0-3", to: [controller1.london, controller2.frankfurt, controller3.frankfurt]}
    - {at: 7331ms, for: 19422ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.frankfurt], to: "host-of broker1"}
    - {at: 7784ms, for: 8984ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.frankfurt], to: "host-of leader-of topic-0-2"}
    - {at: 9121ms, for: 1315ms, fault: cut, from: "host-of broker3", to: [controller1.london, controller2.frankfurt, controller3.frankfurt], direction: both}
    - {at: 10053ms, for: 1764ms, fault: impair, from: london, to: frankfurt, direction: both, rate: 76kbit}
    - {at: 10764ms, for: 22266ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.frankfurt], to: "host-of leader-of topic-0-1"}
    - {at: 13011ms, for: 617ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.frankfurt], to: "host-of leader-of topic-0-1"}
expect:
  steady_state:
    controllers: 1
    brokers: 3
    under_replicated: 0
    offline: 0
