name: lost-disk-and-lost-voter
description: One of three voters loses its disk, and another is lost.
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka4.paris: {site: paris}
    controller1.frankfurt: {site: frankfurt}
    controller2.london: {site: london}
    controller3.london: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 92300us}
    - {from: london, to: paris, delay: 92300us}
    - {from: frankfurt, to: london, delay: 92300us}
    - {from: frankfurt, to: paris, delay: 92300us}
    - {from: paris, to: london, delay: 92300us}
    - {from: paris, to: frankfurt, delay: 92300us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    controllers:
      101: {host: controller1.frankfurt}
      102: {host: controller2.london}
      103: {host: controller3.london}
    initial_controllers: [101, 102, 103]
    brokers:
      4:
        host: kafka4.paris
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 0
  record_size: 1kB
  admin: kafka4.paris
  producers: []
  consumers: []
phases:
  warm_up: 40s
  faults: 1s
  quiet_hold: 15s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: lose-disk, process: controller101}
    - {at: 0s, for: forever, fault: kill, process: controller102}
