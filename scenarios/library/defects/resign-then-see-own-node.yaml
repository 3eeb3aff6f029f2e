name: resign-then-see-own-node
description: |-
  The controller resigns but `/controller` still names it. The only broker loses its session twice in quick
  succession, over a slow link. The handlers for both new sessions run in the last one. The first registers the broker
  and wins the election. The second resigns unconditionally and then finds its own id in `/controller`, so there is no
  active controller. With the fix, a broker resigns only if `/controller` does not name it.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    servers: {1: zk1}
  kafka:
    defects: [resign-then-see-own-node]
    options:
      zookeeper.session.timeout.ms: 6000
      zookeeper.connection.timeout.ms: 6000
      replica.lag.time.max.ms: 5000
      default.replication.factor: 1
      min.insync.replicas: 1
    brokers: {1: kafka1}

workload:
  topics: 2
  partitions: 4
  replication_factor: 1
  records_per_second: 50
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 60s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    # Every request takes two seconds.
    - {at: 5s, for: 38s, fault: impair, from: kafka1, to: zk1, direction: both, delay: 1s}
    - {at: 10s, for: 12s, fault: cut, between: [kafka1, zk1]}
    # The second session exists, and its registration is in flight.
    - {at: 31500ms, for: 12s, fault: cut, between: [kafka1, zk1]}

demonstrates: {law: L-ONE-CONTROLLER, within: 2}
