name: three-zookeepers-2-1
description: |-
  Three ZooKeeper servers instead of four, two of them in London. During a network partition between the sites, London
  keeps a quorum and the sessions of Frankfurt's brokers expire. A controller in Frankfurt is replaced but still
  considers itself active, so ActiveControllerCount sums to 2. London rejects acks=all writes, since it has two
  in-sync replicas and needs three.
base: stretch-cluster
topology:
  hosts:
    # Removes the fourth server's host.
    zk4.fra:
cluster:
  zookeeper:
    servers:
      # Removes the fourth server.
      4:
  kafka:
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
schedule:
  faults:
    - {at: 10s, for: 60s, fault: cut, between: [london, frankfurt]}
expect:
  permitted_losses: 0
  throughout: {controllers: 1..2}
  controller_changes: "<= 1"
  sessions_expired: 2
  registrations: 2
  leader_elections: ">= 1"
  longest_outage: ">= 50s"
