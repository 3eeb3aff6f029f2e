name: revived-markers
description: Two unclean elections restore the old leader's log, with the markers of several earlier transactions.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.london: {site: london}
    kafka3.paris: {site: paris}
    controller1.paris: {site: paris}
    controller2.frankfurt: {site: frankfurt}
    controller3.frankfurt: {site: frankfurt}
    app.paris: {site: paris}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: london, to: paris, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}
    - {from: frankfurt, to: paris, delay: 15ms}
    - {from: paris, to: london, delay: 15ms}
    - {from: paris, to: frankfurt, delay: 15ms}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      unclean.leader.election.enable: true
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
    controllers:
      101: {host: controller1.paris}
      102: {host: controller2.frankfurt}
      103: {host: controller3.frankfurt}
    brokers:
      1:
        host: kafka1.london
      3:
        host: kafka3.paris
workload:
  topics: 1
  partitions: 1
  replication_factor: 2
  records_per_second: 1
  record_size: 1kB
  admin: app.paris
  producers:
    - host: app.paris
      count: 1
      topics: [topic-0]
      transactions:
        commit_interval: 3s
        abort: 30%
  consumers: []
phases:
  warm_up: 30s
  faults: 62s
  quiet_hold: 25s
schedule:
  faults:
    - {at: 0s, for: 50s, fault: cut, from: london, to: paris, direction: both}
    - {at: 30s, for: 28s, fault: cut, from: paris, to: frankfurt, direction: both}
    - {at: 50s, for: 12s, fault: cut, from: london, to: controller3.frankfurt, direction: both}
