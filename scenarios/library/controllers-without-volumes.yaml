name: controllers-without-volumes
description: |-
  A static KRaft quorum loses committed metadata when a controller loses its volume. Controller 101 is down while a
  broker dies and its partitions fail over. Then the two controllers that recorded this go down too. Controller 102
  returns without its volume, and 101 with its stale one. `controller.quorum.voters` lists ids, not disks, so the two
  form a majority and elect 101. Everything committed in the meantime is lost, and brokers that are ahead of the new
  leader exit. `dynamic-quorum-without-volumes` runs the same faults on a dynamic quorum.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    controller1: {site: london}
    controller2: {site: london}
    controller3: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: 4.2.0
    controllers: {101: controller1, 102: controller2, 103: controller3}
    options:
      default.replication.factor: 3
      min.insync.replicas: 2
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}

workload:
  topics: 1
  partitions: 6
  replication_factor: 3
  records_per_second: 60
  record_size: 1kB
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 20s, faults: 120s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 2s, for: 58s, fault: kill, process: controller101}
    - {at: 5s, for: 95s, fault: kill, process: broker3}
    - {at: 50s, for: 40s, fault: kill, process: controller103}
    - {at: 50s, for: 10s, fault: lose-disk, process: controller102}

expect:
  accept: [lost-metadata]
  permitted_losses: 10000
  steady_state: {controllers: 1, brokers: 3, under_replicated: 0, offline: 0}
