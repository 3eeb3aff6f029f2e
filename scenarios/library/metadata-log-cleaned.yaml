name: metadata-log-cleaned
description: |-
  Two nodes catch up from a metadata snapshot. Controller 103 and broker 4 are down for two minutes. The other nodes
  snapshot the metadata log every 20 s (default: an hour) and keep older data only briefly (default: a week). When the
  two return, the records they missed have been deleted, so they fetch a snapshot from the quorum leader and continue
  from there.
base: kraft-stretch-cluster
cluster:
  kafka:
    options:
      metadata.log.max.snapshot.interval.ms: 20000
      metadata.max.retention.ms: 1000
phases: {faults: 150s}
schedule:
  faults:
    - {at: 5s, for: 120s, fault: kill, process: controller103}
    - {at: 5s, for: 120s, fault: kill, process: broker4}
expect:
  permitted_losses: 0
  controller_changes: "<= 1"
  sessions_expired: 1
