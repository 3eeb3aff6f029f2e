name: leader-without-address
description: |-
  A broker crashes on every start because it knows the quorum leader but not its address. It has just joined a cluster
  with one controller when its host loses power, before any of the metadata log is on disk. The file that names the
  leader was flushed, but the leader's address was in the log. On each start, the broker queries the controller and
  exits on the first response. With the fix, it follows the leader that responded.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    controller1: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    defects: [leader-without-address]
    controllers: {101: controller1}
    initial_controllers: [101]
    options: {default.replication.factor: 2, min.insync.replicas: 1}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 10
  record_size: 100B
  producers: [{host: app}]
  consumers: []

phases: {warm_up: 20s, faults: 10s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    - {at: 1s, for: 1s, fault: host-crash, host: kafka1, unsynced: lose}

demonstrates: {law: L-ALL-REGISTERED, within: 1}
