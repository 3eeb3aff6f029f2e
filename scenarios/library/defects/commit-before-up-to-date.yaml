name: commit-before-up-to-date
description: |-
  A bug in every ZooKeeper 3.8 release keeps a follower from rejoining. Server 1 returns while a client always has a
  write in flight. The COMMIT of a write that was pending during synchronisation arrives between NEWLEADER and
  UPTODATE, matches nothing, and sends the server back to LOOKING, again and again. With the fix, the server queues
  the COMMIT until it is serving.

topology:
  sites: [here]
  hosts:
    zk1: {site: here, disk: {fsync: 400ms, fsync_jitter: 0ms}}
    zk2: {site: here, disk: {fsync: 250ms}}
    zk3: {site: here, disk: {fsync: 250ms}}
    app: {site: here}

cluster:
  zookeeper:
    version: fixed
    defects: [commit-before-up-to-date]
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
    - {host: app, servers: [3], session_timeout: 18s, pause: 10us}

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 10s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 2s, fault: kill, process: zk1}

demonstrates: {law: L-ZK-QUORUM, within: 8}
