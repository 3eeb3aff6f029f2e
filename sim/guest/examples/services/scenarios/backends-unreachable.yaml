# Acceptance B17, B18
name: backends-unreachable
description: The backends stay registered, but the frontend cannot reach them. The breaker opens, and requests get 503.
base: healthy.yaml
schedule:
  faults:
    - {at: 10s, for: 20s, fault: cut, between: [frontend, [backend1, backend2]]}
expect:
  guests:
    - {name: requests time out after 3 s, metric: request, max: 3s..3010ms}
    # The first three requests of the partition begin between 10 s and 11.5 s.
    - {name: two timeouts do not open the breaker, metric: breaker.open, count: 0, until: 13950ms}
    - {name: the third timeout does, metric: breaker.open, count: 1, until: 14510ms}
    - {name: an open breaker answers 503, metric: request.rejected, count: 8, from: 15s, until: 19s}
    - {name: two trials fail, metric: breaker.half_open, count: 2, until: 30s}
    - {name: a later trial closes the breaker, metric: breaker.closed, count: 1, from: 30s}
    - {metric: request, success: 100%, from: 38s}
