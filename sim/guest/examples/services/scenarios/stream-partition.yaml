# Acceptance B20, B21, B22
name: stream-partition
description: A silent partition interrupts a gRPC stream. Each end notices only when its own keepalive fails.
topology:
  sites: [dc]
  hosts: {sender: {site: dc}, collector: {site: dc}}
guests:
  collector: {}
  sender: {client: true}
guest_options: {keepalive_time_ms: 30000, min_time_between_pings_ms: 0}
phases: {warm_up: 5s, faults: 180s, quiet_hold: 20s}
schedule:
  faults:
    - {at: 10s, for: 160s, fault: cut, between: [sender, collector]}
expect:
  guests:
    - {name: detection time, metric: sender.detection, max: 50s..51s}
    - {metric: sender.active, value: 1, until: 10s}
    - {metric: sender.half_closed, value: 1, from: 14s, until: 58s}
    - {name: sends succeed, metric: sender.sent, count: 45, from: 11s, until: 56s}
    - {name: nothing arrives, metric: collector.received, count: 0, from: 11s, until: 170s}
    - {name: nothing is acknowledged, metric: sender.unacknowledged, value: 45..46, at: 55s}
    - {metric: sender.broken, value: 1, from: 91s, until: 170s}
    - {name: the collector keeps the orphaned stream, metric: collector.closed, count: 0, until: 148s}
    - {name: until its own keepalive fails, metric: collector.closed, count: 1, until: 151s}
    - {metric: sender.active, value: 1, from: 175s, until: 199s}
