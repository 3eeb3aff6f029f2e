name: reorder-with-one-in-flight
description: |-
  Records are reordered despite max.in.flight.requests.per.connection=1. Broker 1 is isolated while each producer has
  a request in flight to it. The producers discover the new leaders and send them later records on other connections.
  When the old request times out, its records are resent and land after those. With the fix, a partition waits for its
  one in-flight request.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    zk1: {site: london}
    app: {site: london}

cluster:
  zookeeper:
    options: {tickTime: 1000}
    servers:
      1: {host: zk1}
  kafka:
    defects: [reorder-with-one-in-flight]
    options:
      zookeeper.session.timeout.ms: 6000
      min.insync.replicas: 1
    brokers:
      1: {host: kafka1}
      2: {host: kafka2}
      3: {host: kafka3}

workload:
  topics: 1
  partitions: 8
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers:
    - host: app
      count: 2
      options:
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        request.timeout.ms: 14000
        metadata.max.age.ms: 1000
  consumers:
    - host: app
      options: {auto.offset.reset: earliest}

phases: {warm_up: 20s, faults: 26s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 22s, fault: cut, between: [kafka1, [kafka2, kafka3, zk1, app]]}

demonstrates: {law: J-NONMONOTONIC-SEND, within: 1}
