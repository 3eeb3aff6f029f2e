name: zookeeper-to-kraft
description: |-
  The London/Frankfurt cluster migrates from ZooKeeper to KRaft on Kafka 3.9.1. The WAN is cut for 40 s while its
  brokers still run in ZooKeeper mode under a KRaft controller. The operator then restarts the controllers, because a
  lost ZooKeeper response can stop dual write silently, and completes the migration.
base: stretch-cluster
topology:
  hosts:
    controller1.lon: {site: london}
    controller2.lon: {site: london}
    controller3.fra: {site: frankfurt}
cluster:
  zookeeper: {version: 3.8.4}
  kafka:
    version: 3.9.1
    migration:
      controllers: {101: controller1.lon, 102: controller2.lon, 103: controller3.fra}
phases: {faults: 200s}
schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
    - {at: 150s, step: rolling-restart, nodes: [101, 102, 103]}
    - {step: migrate, to: finalized}
  faults:
    - {at: 60s, for: 40s, fault: cut, between: [london, frankfurt]}
expect:
  permitted_losses: 0
