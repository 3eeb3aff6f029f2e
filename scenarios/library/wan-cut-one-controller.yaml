name: wan-cut-one-controller
description: |-
  The stretch cluster loses its WAN for 25 s and keeps its controller, sessions and partition leaders. With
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
    # Moves the controller to London. Its time also sets the phase of the brokers' ZooKeeper pings.
    - {at: 3s, for: 10s, fault: stop, process: [broker3, broker4]}
    # Begins some seconds after London's last pings, and just after a 3 s tick of the ZooKeeper leader.
    - {at: 49.2s, for: 25s, fault: cut, between: [london, frankfurt]}
    # London's brokers are the last to reach ZooKeeper again. Without this, the order is left to chance.
    - {at: 74.2s, for: 10s, fault: cut, between: [[kafka1.lon, kafka2.lon], [zk1.lon, zk2.lon, zk3.fra, zk4.fra]]}
expect:
  # The set-up stops both of Frankfurt's brokers at once.
  accept: [unsafe-stop]
  permitted_losses: 0
  quorum_losses: 1
  lossy_restarts: 0
  sessions_expired: 0
  throughout: {controllers: 0..1}
