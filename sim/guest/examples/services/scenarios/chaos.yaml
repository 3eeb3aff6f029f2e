name: chaos
description: Generated faults on the registries, the backends and the gRPC stream.
base: healthy.yaml
topology:
  hosts: {sender: {site: east}, collector: {site: west}}
guests:
  collector: {}
  sender: {client: true}
guest_options: {keepalive_time_ms: 10000, min_time_between_pings_ms: 0}
phases: {faults: 40s, quiet_hold: 40s}
schedule:
  chaos: {faults: 2..6, lengths: 2s..30s}
expect:
  guests:
    - {name: requests keep their deadline, metric: request, max: <= 3100ms}
