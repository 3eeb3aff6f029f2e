name: removal-after-lost-disk
description: A leader dies while it removes a voter, and the remaining one has lost its disk.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka4.frankfurt: {site: frankfurt}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 182200us}
    - {from: frankfurt, to: london, delay: 182200us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.frankfurt}
    initial_controllers: [101, 102, 103]
    brokers:
      4:
        host: kafka4.frankfurt
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 0
  record_size: 1kB
  admin: kafka4.frankfurt
  producers: []
  consumers: []
supervisor: {start_up: 2s..6s}
phases:
  warm_up: 41s
  faults: 1s
  quiet_hold: 15s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: lose-disk, process: controller102}
    - {at: 0s, for: 0s, fault: remove-controller, process: controller103}
    - {at: 30ms, for: 10ms, fault: kill, process: controller}
