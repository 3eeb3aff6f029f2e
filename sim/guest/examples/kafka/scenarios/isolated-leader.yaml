# The partition leader loses the controller and its followers for 30 s, but clients still reach it.
name: isolated-leader
topology:
  sites: [dc]
  hosts: {c: {site: dc}, k1: {site: dc}, k2: {site: dc}, k3: {site: dc}, producer: {site: dc}, consumer: {site: dc}}
cluster:
  kafka: {mode: kraft, controllers: {100: c}, brokers: {1: k1, 2: k2, 3: k3}, options: {min.insync.replicas: 2}}
workload:
  topics: [{name: orders, partitions: 1, replication_factor: 3}]
  producers: []
  consumers: []
  records_per_second: 0
guests:
  producer: {client: true}
  consumer: {client: true}
guest_options:
  acks: all
  bootstrap_servers: broker1:9092,broker2:9092,broker3:9092
phases: {faults: 45s, quiet_hold: 5s}
schedule:
  faults:
    - {at: 5s, for: 30s, fault: cut, between: [host-of leader-of orders-0, [c, k1, k2, k3]]}
expect:
  guests:
    - {metric: produce, outage: "<= 20s"}
    - {metric: consumed, count: ">= 100"}
