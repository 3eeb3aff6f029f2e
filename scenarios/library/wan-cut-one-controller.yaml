name: wan-cut-one-controller
description: |-
  The stretch cluster loses its WAN for 30 s and keeps its controller, its sessions and its partition leaders: `tickTime=2000` makes
  the cut-off ZooKeeper leader resign after 12 s, before a session of 18 s can end. It is the only difference from
  `wan-cut-two-controllers`.
base: stretch-cluster
cluster:
  zookeeper: {version: 3.8.2}
  kafka:
    version: 3.6.2
    options:
      # Left at their defaults.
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
