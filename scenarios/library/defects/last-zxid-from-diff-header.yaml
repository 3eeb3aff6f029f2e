name: last-zxid-from-diff-header
description: |-
  A ZooKeeper follower permanently misses transactions, in releases before 3.4.11. Server 1 returns and catches up
  over a slow link, and the connection breaks between the DIFF header and the transactions. It adopts the header's
  zxid as its own, so it is never sent what it missed. With the fix, a transaction counts only once it is applied.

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
    defects: [last-zxid-from-diff-header]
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
    - {host: app, servers: [3], session_timeout: 18s, pause: 10ms}
    - {host: app, servers: [3], session_timeout: 18s, pause: 10ms}
    - {host: app, servers: [3], session_timeout: 18s, pause: 10ms}

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 1s, fault: kill, process: zk1}
    - {at: 500ms, for: 1500ms, fault: impair, from: zk3, to: zk1, rate: 100kbit}
    - {at: 2s, for: 100ms, fault: reset-connections, between: [zk1, zk3]}

demonstrates: {law: Z-REPLICAS-EQUAL, within: 8}
