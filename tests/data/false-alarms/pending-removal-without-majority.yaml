name: pending-removal-without-majority
description: A voter is removed while another is lost, which leaves one of two.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka2.london: {site: london}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.paris: {site: paris}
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
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.paris}
    initial_controllers: [101, 102, 103]
    brokers:
      2:
        host: kafka2.london
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 0
  record_size: 1kB
  admin: kafka2.london
  producers: []
  consumers: []
phases:
  warm_up: 30s
  faults: 1s
  quiet_hold: 22s
schedule:
  faults:
    - {at: 0s, for: 0s, fault: remove-controller, process: controller101}
    - {at: 0s, for: forever, fault: kill, process: controller102}
