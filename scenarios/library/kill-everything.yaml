name: kill-everything
description: |-
  `kill -9` of every broker and ZooKeeper server at once, as in a failed upgrade. The page cache survives, so no data
  is lost. Each broker recovers its unflushed log segments and rebuilds their indexes before it registers. The
  brokers' disks read only 1 MB per second, so that minutes of data stand in for the terabytes of a real cluster.
base: power-loss-everywhere
cluster: {zookeeper: {version: 3.8.2}, kafka: {version: 3.6.2}}
schedule:
  faults:
    - {at: 90s, for: 5s, fault: kill, process: [zk1, zk2, zk3, zk4, broker1, broker2, broker3, broker4]}
expect: {accept: [], permitted_losses: 0, registrations: 4, quorum_losses: 1, lossy_restarts: 0}
