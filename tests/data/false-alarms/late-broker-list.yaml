description: A late UpdateMetadata request has the current partition state, but lacks a broker that has returned.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.frankfurt: {site: frankfurt}
    kafka2.london: {site: london}
    kafka3.frankfurt: {site: frankfurt}
    zk1.frankfurt: {site: frankfurt}
    zk3.frankfurt: {site: frankfurt}
    controller103.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
      3: {host: zk3.frankfurt}
  kafka:
    version: fixed
    options:
      controlled.shutdown.enable: false
    migration:
      controllers:
        103: {host: controller103.frankfurt}
    brokers:
      1:
        host: kafka1.frankfurt
      2:
        host: kafka2.london
      3:
        host: kafka3.frankfurt
workload:
  topics: 1
  partitions: 1
  replication_factor: 2
  records_per_second: 0
  record_size: 1kB
  admin: kafka1.frankfurt
  producers: []
  consumers: []
phases:
  warm_up: 30s
  faults: 32s
  quiet_hold: 9s
schedule:
  faults:
    - {at: 0s, step: migrate, to: quorum}
    - {at: 11055ms, step: migrate, to: dual-write}
    - {at: 11259ms, for: 19788ms, fault: mtu-hole, from: london, to: frankfurt, direction: both, above: 101B}
