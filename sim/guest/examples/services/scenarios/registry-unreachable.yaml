# Acceptance B19
name: registry-unreachable
description: The frontend cannot reach its registry. Discovery errors must open the breaker.
base: healthy.yaml
schedule:
  faults:
    - {at: 10s, for: 20s, fault: cut, between: [frontend, registry-east]}
expect:
  guests:
    - {name: discovery errors open the breaker, metric: breaker.open, count: 1, until: 15s}
    - {name: most requests fail fast, metric: request, p50: <= 1ms, from: 17s, until: 30s}
    - {metric: request, success: 100%, from: 38s}
