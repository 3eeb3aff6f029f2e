# Acceptance B31, B32, B33
name: loss-ladder
description: A link with the loss rate that `wan.loss` sets, and objectives for handshakes and queries.
topology:
  sites: [east, west]
  hosts: {prober: {site: east}, responder: {site: west}}
  links:
    - {between: [east, west], delay: 6ms, jitter: 1ms}
guests:
  responder: {}
  prober: {client: true}
phases: {warm_up: 2s, faults: 60s, quiet_hold: 2s}
expect:
  guests:
    - {metric: handshake, success: ">= 96.5%"}
    - {metric: query, p95: <= 100ms}
