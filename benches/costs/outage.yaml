# A producer keeps one old connection while it reconnects to a broker that refuses it, without a pause. Anything that visits its
# closed connections makes this run quadratic in the length of the outage, which commands.py fills in.
name: outage
topology: {sites: [a], hosts: {k1: {site: a}, k2: {site: a}, app: {site: a}}}
cluster:
  zookeeper: {version: fixed, servers: {1: {host: k1}}}
  kafka:
    version: fixed
    brokers: {1: {host: k1}, 2: {host: k2}}
workload:
  topics: 1
  partitions: 60
  replication_factor: 1
  records_per_second: 20
  admin: app
  producers: [{host: app, options: {reconnect.backoff.ms: 1, reconnect.backoff.max.ms: 1}}]
  consumers: []
phases: {faults: OUTAGE, quiet_hold: 5s}
schedule:
  faults: [{at: 0s, for: OUTAGE, fault: cut, from: app, to: k2, mode: reset}]
