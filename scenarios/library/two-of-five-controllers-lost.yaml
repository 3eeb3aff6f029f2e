name: two-of-five-controllers-lost
description: |-
  Two of five controllers and half of the brokers, all in London, lose their disks and stay down for 90 s. The other
  three controllers elect a leader, and writes resume once London's brokers are fenced. An operator removes the lost
  controllers from the voters one at a time, so two of three are a majority and losing Paris does no harm. Otherwise
  it would be the third loss out of five, and no leader could be elected. Finally, London's new machines are added as
  voters.

topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka1.lon: {site: london}
    kafka2.lon: {site: london}
    controller1.lon: {site: london}
    controller2.lon: {site: london}
    kafka3.fra: {site: frankfurt}
    kafka4.fra: {site: frankfurt}
    controller3.fra: {site: frankfurt}
    controller4.fra: {site: frankfurt}
    app.fra: {site: frankfurt}
    controller5.par: {site: paris}
  links:
    - {between: [london, frankfurt], delay: 7500us}
    - {between: [london, paris], delay: 4ms}
    - {between: [frankfurt, paris], delay: 5ms}

cluster:
  kafka:
    mode: kraft
    version: 4.2.0
    controllers: {101: controller1.lon, 102: controller2.lon, 103: controller3.fra, 104: controller4.fra, 105: controller5.par}
    initial_controllers: [101, 102, 103, 104, 105]
    options:
      default.replication.factor: 4
      min.insync.replicas: 2
    brokers: {1: kafka1.lon, 2: kafka2.lon, 3: kafka3.fra, 4: kafka4.fra}

workload:
  topics: 1
  partitions: 6
  replication_factor: 4
  records_per_second: 60
  record_size: 1kB
  producers: [{host: app.fra}]
  consumers: [{host: app.fra, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 150s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 10s, for: 90s, fault: lose-disk, process: [controller101, controller102, broker1, broker2]}
    - {at: 40s, fault: remove-controller, process: controller101}
    - {at: 45s, fault: remove-controller, process: controller102}
    - {at: 60s, for: 30s, fault: host-crash, host: controller5.par}
    - {at: 120s, fault: add-controller, process: controller101}
    - {at: 125s, fault: add-controller, process: controller102}

expect:
  permitted_losses: 0
  longest_outage: 5s..20s
  steady_state: {controllers: 1, brokers: 4, under_replicated: 0, offline: 0}
  at_end: {controllers: 1, brokers: 4, under_replicated: 0, offline: 0}
