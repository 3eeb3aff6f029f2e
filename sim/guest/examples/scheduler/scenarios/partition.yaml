# The network between masters and workers is slow for 5 minutes, lossy for 3, healthy for 1, and then cut for 2.
name: partition
base: healthy.yaml
phases: {faults: 11m, quiet_hold: 2m}
schedule:
  faults:
    # Acceptance C10
    - at: 0s
      for: 5m
      fault: delay
      from: [master1, master2, master3]
      to: [worker1, worker2, worker3]
      delay: 500ms
      jitter: 100ms
      correlation: 25%
    # Acceptance C11
    - at: 5m
      for: 3m
      fault: loss
      from: [master1, master2, master3, client]
      to: [worker1, worker2, worker3]
      percent: 30%
    - {at: 9m, for: 2m, fault: cut, between: [[master1, master2, master3], [worker1, worker2, worker3]]}
expect:
  guests:
    # Acceptance C12: the heartbeat is the ping. TCP turns a lost packet into a delay of 200 ms or more.
    - {name: delay is effective, metric: heartbeat, p50: ">= 400ms", from: 1s, until: 5m}
    - {name: loss is effective, metric: heartbeat, p95: ">= 200ms", from: 310s, until: 8m}
    # Acceptance C50: under high latency, each of the 3 workers gets a heartbeat every 20 s.
    - {name: interval doubles, metric: heartbeat, count: 35..37, from: 1m, until: 5m}
    # Acceptance C13: all workers are alive until the cut, so any detection would be a false positive.
    - {name: execution, metric: execute, success: ">= 98%"}
    - {name: detector accuracy, metric: detection, count: 0, until: 9m}
    # Acceptance C14
    - {name: connectivity after, metric: heartbeat, max: "<= 100ms", from: 490s, until: 535s}
    # Acceptance C35
    - {name: heartbeat misses, metric: heartbeat, success: ">= 95%", until: 9m}
    - {name: detection, metric: detection, max: "<= 60s"}
    - {name: retries, metric: retries, value: "<= 2"}
    - {name: workers after, metric: workers, value: 3, at: end}
