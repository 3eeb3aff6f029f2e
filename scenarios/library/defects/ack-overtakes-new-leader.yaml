name: ack-overtakes-new-leader
description: |-
  A bug in ZooKeeper 3.8.0 to 3.8.4 makes writes hang. Both followers in turn leave and rejoin the same leader, and
  receive the writes that are pending. If the sync thread beats the main thread on both, the leader mistakes their ACK
  of the first write for the ACK of NEWLEADER. That write never commits, and all later ones wait behind it. With the
  fix, NEWLEADER is acknowledged first.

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
    defects: [ack-overtakes-new-leader]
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

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 10s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    # Server 1 stays a follower but acknowledges nothing.
    - {at: 0s, for: 1500ms, fault: stall-disk, host: zk1}
    - {at: 100ms, for: 100ms, fault: kill, process: zk2}
    - {at: 1s, for: 200ms, fault: kill, process: zk1}

demonstrates: {law: L-ZK-QUORUM, within: 64}
