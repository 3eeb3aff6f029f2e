name: sync-thread-survives-shutdown
description: |-
  A ZooKeeper follower's sync thread outlives its role, in every 3.8 release. Server 1's disk stalls while it has
  queued writes that only it and the leader have. The leader dies, and server 1 is elected. When the disk recovers,
  the old queue is written to the log but not applied to the tree, and those writes surface at the next restart. With
  the fix, the queue is discarded when the role ends.

topology:
  sites: [here]
  hosts:
    zk1: {site: here}
    zk2: {site: here}
    zk3: {site: here}
    app: {site: here}

cluster:
  zookeeper:
    version: fixed
    defects: [sync-thread-survives-shutdown]
    options:
      tickTime: 2000
      initLimit: 10
      syncLimit: 5
    servers:
      1: {host: zk1}
      2: {host: zk2}
      3: {host: zk3}

workload:
  sessions:
    - {host: app, servers: [3], session_timeout: 18s, pause: 20ms}
    - {host: app, servers: [3], session_timeout: 18s, pause: 20ms}
    - {host: app, servers: [3], session_timeout: 18s, pause: 20ms}
    - {host: app, servers: [1,2,3], session_timeout: 18s, pause: 200ms}

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 45s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 1s, for: 3s, fault: stall-disk, host: zk1}
    - {at: 1s, for: 1500ms, fault: cut, between: [zk2, zk3]}
    - {at: 2s, for: 38s, fault: kill, process: zk3}
    - {at: 25s, for: 1s, fault: kill, process: zk1}

demonstrates: {law: Z-PREFIX, within: 8}
