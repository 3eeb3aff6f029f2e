# The tests append consumers and a schedule. The first topic has the name that the models give to the second.
topology:
  sites: [a]
  hosts: {k1: {site: a}, k2: {site: a}, k3: {site: a}, k4: {site: a}, k5: {site: a}, c1: {site: a}, app: {site: a}}
cluster:
  kafka:
    mode: kraft
    version: 4.1.1
    controllers: {101: c1}
    options:
      min.insync.replicas: 2
      offsets.topic.num.partitions: 1
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    brokers:
      1: {host: k1, options: {broker.rack: r1}}
      2: {host: k2, replacement: k5, options: {broker.rack: r2}}
      3: {host: k3, options: {broker.rack: r3}}
      4: {host: k4, begins: by-hand, options: {broker.rack: r4}}
phases: {faults: 90s}
workload:
  topics:
    - {name: topic-1, assignment: [[1, 2, 3], [1, 3, 2]]}
    - {name: orders, assignment: [[1, 2, 3]]}
  records_per_second: 15
  admin: app
  producers: [{host: app}]
