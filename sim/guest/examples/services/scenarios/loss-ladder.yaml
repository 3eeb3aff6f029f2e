# Acceptance B31, B32, B33
name: loss-ladder
description: Packet loss rises every minute. The first warning names the lowest rate at which an objective is missed.
topology:
  sites: [east, west]
  hosts: {prober: {site: east}, responder: {site: west}}
  links:
    - {between: [east, west], delay: 6ms, jitter: 1ms}
guests:
  responder: {}
  prober: {client: true}
phases: {warm_up: 2s, faults: 300s, quiet_hold: 2s}
schedule:
  faults:
    - {at: 0m, for: 1m, fault: loss, between: [east, west], percent: 0.1%}
    - {at: 1m, for: 1m, fault: loss, between: [east, west], percent: 0.5%}
    - {at: 2m, for: 1m, fault: loss, between: [east, west], percent: 1%}
    - {at: 3m, for: 1m, fault: loss, between: [east, west], percent: 2.5%}
    - {at: 4m, for: 1m, fault: loss, between: [east, west], percent: 5%}
expect:
  guests:
    - {name: handshake at 0.1% loss, metric: handshake, success: ">= 96.5%", from: 0m, until: 1m, severity: warning}
    - {name: handshake at 0.5% loss, metric: handshake, success: ">= 96.5%", from: 1m, until: 2m, severity: warning}
    - {name: handshake at 1% loss, metric: handshake, success: ">= 96.5%", from: 2m, until: 3m, severity: warning}
    - {name: handshake at 2.5% loss, metric: handshake, success: ">= 96.5%", from: 3m, until: 4m, severity: warning}
    - {name: handshake at 5% loss, metric: handshake, success: ">= 96.5%", from: 4m, until: 5m, severity: warning}
    - {name: query at 0.1% loss, metric: query, p95: <= 100ms, from: 0m, until: 1m, severity: warning}
    - {name: query at 0.5% loss, metric: query, p95: <= 100ms, from: 1m, until: 2m, severity: warning}
    - {name: query at 1% loss, metric: query, p95: <= 100ms, from: 2m, until: 3m, severity: warning}
    - {name: query at 2.5% loss, metric: query, p95: <= 100ms, from: 3m, until: 4m, severity: warning}
    - {name: query at 5% loss, metric: query, p95: <= 100ms, from: 4m, until: 5m, severity: warning}
