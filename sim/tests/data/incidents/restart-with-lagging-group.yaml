description: Kafka 3.7.0. A group stops, the mirror restarts, and the group fails over minutes later.
topology:
  sites: [east, west]
  hosts: {e: {site: east}, app.e: {site: east}, w: {site: west}, app.w: {site: west}, mm: {site: west}}
  links: [{between: [east, west], delay: 15ms}]
clusters:
  main:
    zookeeper: {version: fixed, servers: {1: e}}
    kafka: {version: 3.7.0, brokers: {1: e}, options: {offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1}}
    workload:
      topics: [{name: orders, partitions: 1, replication_factor: 1}]
      records_per_second: 2
      producers: [{host: app.e}]
      consumers: [{host: app.e, group: billing}]
  dr:
    zookeeper: {version: fixed, servers: {1: w}}
    kafka: {version: 3.7.0, brokers: {1: w}, options: {offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1}}
    workload:
      begins: fail-over
      topics: [{name: orders, partitions: 1, replication_factor: 1}]
      records_per_second: 2
      producers: [{host: app.w}]
      consumers: [{host: app.w, group: billing, options: {auto.offset.reset: earliest}}]
mirrors:
  - from: main
    to: dr
    hosts: [mm]
    options: {replication.factor: 1, sync.group.offsets.enabled: true, offset.lag.max: 5}
phases: {faults: 7m}
schedule:
  faults:
    - {at: 125s, for: forever, fault: stop, process: main.consumer-east-1}
    - {at: 145s, for: 5s, fault: stop, process: mirror-main-dr-1}
    - {at: 6m, fault: fail-over, cluster: dr, within: 1s..2s}
