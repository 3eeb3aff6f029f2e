# Acceptance B18
name: no-instances
description: Both backends stop. An empty instance list gets the fallback response, and counts as a failure.
base: healthy.yaml
schedule:
  faults:
    - {at: 10s, for: 20s, fault: stop, process: backend}
expect:
  guests:
    - {metric: registry-east.instances, value: 0, from: 11s, until: 29s}
    - {name: three fallbacks, metric: request.fallback, count: 3, until: 15s}
    - {name: they open the breaker, metric: breaker.open, count: 1, until: 12s}
    - {name: no request waits for a timeout, metric: request, max: <= 100ms}
    - {metric: backend.calls_after_deregistration, count: 0}
    - {metric: request, success: 100%, from: 38s}
