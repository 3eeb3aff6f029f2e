# Acceptance B23, B24
name: registry-crash
description: A registry loses power after it has written a registration and before it has committed it.
base: healthy.yaml
schedule:
  faults:
    - {at: 1s, for: 10s, fault: kill, process: backend1}
    - {at: 10s, for: 3s, fault: stall-disk, host: registry-east}
    - {at: 12s, for: 5s, fault: host-crash, host: registry-east, unsynced: lose}
    # This delays the next attempt, so that the restarted registry shows what it has stored.
    - {at: 12s, for: 8s, fault: cut, between: [backend1, registry-east]}
expect:
  guests:
    - {name: the lease outlives its holder, metric: registry-east.instances, value: 2, until: 4900ms}
    - {name: it expires within 5 s, metric: registry-east.instances, value: 1, from: 6600ms, until: 11s}
    - {name: both registries write the registration, metric: registry.proposed, count: 2, from: 11s, until: 12s}
    - {name: only one commits it, metric: registry.committed, count: 1, from: 11s, until: 20s}
    - {name: it is lost in the east, metric: registry-east.instances, value: 1, from: 18s, until: 20s}
    - {metric: registry-west.instances, value: 2, from: 12s}
    - {metric: registry-east.epoch, value: 2, at: end}
    - {metric: registry-west.epoch, value: 1, at: end}
    - {name: a retry repairs it, metric: registry-east.instances, value: 2, from: 25s}
