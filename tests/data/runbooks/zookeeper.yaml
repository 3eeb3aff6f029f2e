# The tests append a schedule.
topology:
  sites: [a]
  hosts: {k1: {site: a}, k2: {site: a}, k3: {site: a}, k4: {site: a}, z1: {site: a}, app: {site: a}}
cluster:
  zookeeper: {servers: {1: z1}}
  kafka:
    version: 3.6.2
    options: {min.insync.replicas: 1}
    brokers: {1: k1, 2: k2, 3: k3, 4: k4}
phases: {faults: 90s}
workload:
  topics:
    - {name: logs, assignment: [[2, 3], [3, 2]], options: {min.insync.replicas: 2}}
    - {name: orders, assignment: [[1]]}
  records_per_second: 15
  admin: app
  producers: [{host: app}]
  consumers: []
