name: one-way-wan-cut
description: |-
  Packets from London to Frankfurt are dropped for a minute, while the other direction works. No connection between
  the sites survives, since TCP acknowledgements are lost too, and neither side has a ZooKeeper quorum.
base: stretch-cluster
cluster:
  kafka:
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
schedule:
  faults:
    - {at: 10s, for: 60s, fault: cut, from: london, to: frankfurt}
expect:
  permitted_losses: 0
  throughout: {controllers: 1}
  controller_changes: 0
  sessions_expired: 0
  leader_elections: 0
  quorum_losses: ">= 1"
