name: appended-below-log-start
description: A deposed leader appends records at offsets that retention has already deleted from its successor.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka3.frankfurt: {site: frankfurt}
    kafka4.london: {site: london}
    kafka5.frankfurt: {site: frankfurt}
    controller1.frankfurt: {site: frankfurt}
    controller2.london: {site: london}
    controller3.frankfurt: {site: frankfurt}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  lan: {delay: 29600us, jitter: 7400us}
  links:
    - {from: london, to: frankfurt, delay: 190600us}
    - {from: frankfurt, to: london, delay: 190600us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      log.retention.ms: 15000
      log.retention.check.interval.ms: 1000
      controller.quorum.election.timeout.ms: 2000
    controllers:
      101: {host: controller1.frankfurt}
      102: {host: controller2.london}
      103: {host: controller3.frankfurt}
    brokers:
      1:
        host: kafka1.frankfurt
        options:
          broker.rack: frankfurt
      3:
        host: kafka3.frankfurt
        options:
          broker.rack: frankfurt
      4:
        host: kafka4.london
        options:
          broker.rack: london
      5:
        host: kafka5.frankfurt
        options:
          broker.rack: frankfurt
workload:
  topics: 1
  partitions: 5
  replication_factor: 2
  records_per_second: 4
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
    - host: app.frankfurt
      count: 1
    - host: app.london
      count: 1
      options:
        enable.idempotence: false
    - host: app.london
      count: 1
      options:
        enable.idempotence: false
  consumers: []
phases:
  warm_up: 46s
  faults: 40s
  quiet_hold: 16s
schedule:
  faults:
    - {at: 0s, for: 40s, fault: cut, from: controller2.london, to: "host-of leader-of topic-0-3", direction: both}
