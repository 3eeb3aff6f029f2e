name: kraft-stretch-cluster
description: |-
  The stretch cluster in KRaft mode, with three controllers instead of ZooKeeper, two of them in London. The sites are
  partitioned for 60 s. London keeps a majority of the controllers, fences Frankfurt's brokers and continues with two
  replicas. Frankfurt is unavailable.
base: stretch-cluster
topology:
  hosts:
    # There is no ZooKeeper.
    zk1.lon:
    zk2.lon:
    zk3.fra:
    zk4.fra:
    controller1.lon: {site: london}
    controller2.lon: {site: london}
    controller3.fra: {site: frankfurt}
cluster:
  zookeeper:
  kafka:
    mode: kraft
    version: 4.1.1
    controllers:
      101: {host: controller1.lon}
      102: {host: controller2.lon}
      103: {host: controller3.fra}
    options:
      # Empty values remove what the base sets.
      zookeeper.session.timeout.ms:
      zookeeper.connection.timeout.ms:
      min.insync.replicas: 2
phases: {faults: 150s}
schedule:
  faults:
    - {at: 20s, for: 60s, fault: cut, between: [london, frankfurt]}
expect:
  permitted_losses: 0
  # Up to twice per broker, if heartbeats that TCP delivers late unfence the brokers before their new ones arrive.
  sessions_expired: 2..4
  controller_changes: "<= 1"
  # A session of 9 s counts from the last heartbeat, up to 2 s before the partition.
  longest_outage: 7s..20s
  steady_state:
    # Empty values remove what the base sets.
    zookeeper_leaders:
  at_end:
    # Empty values remove what the base sets.
    zookeeper_leaders:
