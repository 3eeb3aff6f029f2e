name: mirrored
description: The source of a mirror loses its only disk.
topology:
  sites: [a, b]
  hosts: {k1: {site: a}, app1: {site: a}, k2: {site: b}, app2: {site: b}, mm: {site: b}}
  links:
    - {between: [a, b], delay: 5ms}
clusters:
  east:
    kafka:
      mode: kraft
      version: 4.1.1
      controllers: {1: k1}
      brokers: {1: k1}
      options: &single
        offsets.topic.replication.factor: 1
        offsets.topic.num.partitions: 1
        transaction.state.log.num.partitions: 1
    workload:
      topics: [{name: orders, partitions: 1}]
      replication_factor: 1
      records_per_second: 2
      producers: [{host: app1}]
      consumers: [{host: app1, group: billing}]
  west:
    kafka:
      mode: kraft
      version: 4.1.1
      controllers: {1: k2}
      brokers: {1: k2}
      options: *single
    workload:
      topics: [{name: orders, partitions: 1}]
      replication_factor: 1
      records_per_second: 2
      begins: fail-over
      producers: [{host: app2}]
      consumers: [{host: app2, group: billing}]
mirrors:
  - from: east
    to: west
    hosts: [mm]
    options:
      replication.factor: 1
      checkpoints.topic.replication.factor: 1
      heartbeats.topic.replication.factor: 1
      offset-syncs.topic.replication.factor: 1
      offset.storage.replication.factor: 1
phases: {faults: 30s, quiet_hold: 5s, quiet_limit: 60s}
schedule:
  faults:
    - {at: 20s, for: 5s, cluster: east, fault: lose-disk, process: broker1}
