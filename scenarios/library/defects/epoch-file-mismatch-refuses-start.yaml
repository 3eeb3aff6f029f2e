name: epoch-file-mismatch-refuses-start
description: |-
  A ZooKeeper server permanently fails to start, in every release except the 3.4.6 line. Server 1 misses an election
  and receives the new epoch's transactions when it returns. It is killed after they reach its slow disk but before
  `currentEpoch` does, and refuses to start from then on. With the fix, it recognises that it had entered the epoch.

topology:
  sites: [here]
  hosts:
    zk1: {site: here, disk: {fsync: 500ms, fsync_jitter: 0ms}}
    zk2: {site: here}
    zk3: {site: here}
    app: {site: here}

cluster:
  zookeeper:
    version: fixed
    defects: [epoch-file-mismatch-refuses-start]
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
    - {host: app, servers: [2,3], session_timeout: 18s, pause: 50ms}
    - {host: app, servers: [2,3], session_timeout: 18s, pause: 50ms}

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 10s, fault: kill, process: zk1}
    - {at: 1s, for: 1s, fault: kill, process: zk3}
    - {at: 12s, for: 1s, fault: kill, process: zk1}

demonstrates: {law: L-ZK-QUORUM, within: 8}
