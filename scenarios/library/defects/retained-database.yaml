name: retained-database
description: |-
  A former ZooKeeper leader votes with a stale zxid, in releases before 3.4.12. The leader is isolated with writes in
  flight that only its own disk has. When it steps down, it votes with the state of its in-memory tree, which hides
  them. With the fix, it includes everything it has logged.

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
    defects: [retained-database]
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

supervisor: {restart: never, start_up: 100ms..100ms}

phases: {warm_up: 10s, faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 15s, fault: cut, between: [zk3, [zk1, zk2]]}

demonstrates: {law: Z-HONEST-ZXID, within: 2}
