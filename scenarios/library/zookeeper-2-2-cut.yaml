name: zookeeper-2-2-cut
description: |-
  A ZooKeeper ensemble without Kafka, with two servers at each site and none of the known bugs that endanger data.
  Each site has two clients: one knows all servers, the other only the local ones. A 30 s network partition leaves
  neither side with a quorum. All servers look for a leader until TCP retransmits their votes, several seconds after
  the partition heals. No session is lost.

topology:
  sites: [a, b]
  hosts:
    # Data on a RAM disk, as in the rig that was measured.
    zk1: {site: b, disk: {fsync: 20us, fsync_jitter: 10us, read: 10us}}
    zk2: {site: b, disk: {fsync: 20us, fsync_jitter: 10us, read: 10us}}
    zk3: {site: a, disk: {fsync: 20us, fsync_jitter: 10us, read: 10us}}
    zk4: {site: a, disk: {fsync: 20us, fsync_jitter: 10us, read: 10us}}
    client-a: {site: a}
    client-b: {site: b}
  links:
    - {between: [a, b], delay: 100us}

cluster:
  zookeeper:
    version: fixed
    # Otherwise a client would abandon its session after 24 s.
    defects: [client-never-gives-up]
    options:
      tickTime: 2000
      initLimit: 10
      syncLimit: 5
    servers:
      1: {host: zk1, start: 4s}
      2: {host: zk2, start: 4s}
      3: {host: zk3, start: 4s}
      # Starts first so that it leads: the highest id wins a tie.
      4: {host: zk4}

workload:
  sessions:
    - {host: client-a, servers: all, session_timeout: 18s, pause: 50ms}
    - {host: client-a, servers: local, session_timeout: 18s, pause: 50ms}
    - {host: client-b, servers: all, session_timeout: 18s, pause: 50ms}
    - {host: client-b, servers: local, session_timeout: 18s, pause: 50ms}

supervisor: {restart: never, start_up: 1s..3s}

phases: {warm_up: 30s, faults: 40s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 0s, for: 30s, fault: cut, between: [a, b]}

expect:
  steady_state: {zookeeper_leaders: 1, zookeeper_serving: 4}
  at_end: {zookeeper_leaders: 1, zookeeper_serving: 4}
  throughout: {zookeeper_leaders: 0..1}
  quorum_losses: 1
  zookeeper_elections: 1
  sessions_expired: 0
