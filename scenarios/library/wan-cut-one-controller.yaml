name: wan-cut-one-controller
description: |-
  The stretch cluster loses its WAN for 30 s and keeps its controller, sessions and partition leaders. With
  `tickTime=2000`, the isolated ZooKeeper leader steps down after 12 s, before an 18 s session can expire. That
  setting is the only difference from `wan-cut-two-controllers`.
base: stretch-cluster
cluster:
  zookeeper: {version: 3.8.2}
  kafka:
    version: 3.6.2
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
phases: {faults: 100s}
schedule:
  faults:
    # Moves the controller to London.
    - {at: 1s, fault: restart, process: [broker3, broker4], grace: 30s}
    - {at: 50.4s, for: 30s, fault: cut, between: [london, frankfurt]}
expect:
  permitted_losses: 0
  quorum_losses: 1
  lossy_restarts: 0
  sessions_expired: 0
  throughout: {controllers: 0..1}
