name: controller-host-crash
description: |-
  The controller's host loses power for a minute, and its page cache is lost. Its session expires, another broker
  becomes controller, and the broker returns with a shorter log.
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
    - {at: 20s, for: 60s, fault: host-crash, host: host-of controller}
expect:
  permitted_losses: 0
  throughout: {controllers: 0..1}
  controller_changes: 1
  sessions_expired: 1
  registrations: 1
  leader_elections: ">= 1"
  lossy_restarts: 1
  quorum_losses: 0
