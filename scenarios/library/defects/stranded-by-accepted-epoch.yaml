name: stranded-by-accepted-epoch
description: |-
  A ZooKeeper server is locked out by its own accepted epoch, in all releases. zk2 is down and zk1's disk is full.
  Each time zk1 starts, it forms a quorum with zk3; zk3 stores the new epoch, and zk1 fails to and dies. zk3 has
  accepted epoch 3 or 4 when it is paused and the other two, now healthy, agree on epoch 2. It cannot join for as long
  as they keep their leader. With Faultline's fix, the leader steps down when it sees the newer epoch, and leads the
  next one with all three servers.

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
    defects: [stranded-by-accepted-epoch]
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
    - {host: app, servers: [2], session_timeout: 18s, pause: 200ms}

supervisor: {restart: 2s, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 50s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 1s, for: 36s, fault: kill, process: zk2}
    - {at: 2s, for: 33s, fault: fill-disk, host: zk1}
    # Until now zk1 and zk3 were serving; after this, no quorum forms without zk2.
    - {at: 3s, for: 500ms, fault: kill, process: zk1}
    - {at: 34s, for: 13s, fault: pause, process: zk3}

demonstrates: {law: L-ZK-QUORUM, within: 8}
