name: new-leader-ack-before-sync
description: |-
  A ZooKeeper 3.8.0 to 3.8.4 follower acknowledges NEWLEADER before its data is durable. Server 1, which has a slow
  disk, returns and receives the transactions it missed. It acknowledges NEWLEADER once it has stored the epoch, and
  loses power before its sync thread has written the transactions. With the fix, it writes them first.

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
    defects: [new-leader-ack-before-sync]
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
    - {host: app, servers: [3], session_timeout: 18s, pause: 50ms}
    - {host: app, servers: [3], session_timeout: 18s, pause: 50ms}

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 2s, fault: kill, process: zk1}
    - {at: 3300ms, for: 1s, fault: host-crash, host: zk1}

demonstrates: {law: Z-ACK-DURABLE, within: 4}
