topology:
  sites: [london]
  hosts: {k1: {site: london}, k2: {site: london}, k3: {site: london}, c1: {site: london}, app: {site: london}}
cluster:
  kafka:
    mode: kraft
    options: {replica.lag.time.max.ms: 3000, unclean.leader.election.enable: true}
    controllers: {101: c1, 102: k2, 103: app}
    brokers: {1: k1, 2: k2, 3: k3}
workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 10
  record_size: 1kB
  producers: [{host: app}]
  consumers: []
phases: {warm_up: 20s, faults: 30s, quiet_hold: 10s}
schedule:
  faults:
    - {at: 0s, for: 8s, fault: cut, between: [k2, [k1, k3]], ports: [9092]}
    - {at: 8s, for: 15s, fault: kill, process: [broker1, broker3]}
