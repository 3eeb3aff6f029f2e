name: controller-vacancy-missed
description: |-
  The cluster is left without a controller. An operator deletes `/controller` while only one broker is up, and deletes
  it again while that broker is taking over. The watch already fired on the node's creation, and by the time it is set
  again after the failover, the node is gone. The broker resigns and waits for another to be elected. No release has a
  fix; with Faultline's, the broker stands for election itself.

topology:
  sites: [london, frankfurt]
  hosts:
    kafka1: {site: london}
    zk1: {site: frankfurt}
    zk2: {site: frankfurt}
    zk3: {site: frankfurt}
    app: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}

cluster:
  zookeeper:
    servers: {1: zk1, 2: zk2, 3: zk3}
  kafka:
    defects: [controller-vacancy-missed]
    options:
      default.replication.factor: 1
      min.insync.replicas: 1
      offsets.topic.replication.factor: 1
    brokers: {1: kafka1}

workload:
  topics: 2
  partitions: 4
  replication_factor: 1
  records_per_second: 20
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 10s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 2s, for: 0s, fault: delete-controller}
    - {at: 2400ms, for: 0s, fault: delete-controller}

demonstrates: {law: L-ONE-CONTROLLER, within: 4}
