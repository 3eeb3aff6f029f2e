# Acceptance B24
name: stale-registry
description: The east registry misses a backend's renewals, and later its deregistration, so the two registries disagree.
base: healthy.yaml
schedule:
  faults:
    - {at: 2s, for: 10s, fault: cut, between: [backend2, registry-east]}
    - {at: 25s, for: 10s, fault: cut, between: [backend2, registry-east], mode: reset}
    - {at: 25100ms, for: 14s, fault: stop, process: backend2}
expect:
  guests:
    - {name: registered in the west, metric: registry-west.instances, value: 2, until: 25s}
    - {name: but not found in the east, metric: registry-east.instances, value: 1, from: 8s, until: 12s}
    - {name: deregistered in the west, metric: registry-west.instances, value: 1, from: 26s, until: 39s}
    - {name: but still listed in the east, metric: registry-east.instances, value: 2, from: 26s, until: 28s}
    - {name: and still called, metric: backend.calls_after_deregistration, count: ">= 1"}
    - {name: until the lease expires, metric: backend.calls_after_deregistration, count: 0, from: 31s}
