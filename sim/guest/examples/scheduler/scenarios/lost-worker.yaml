# A worker with running tasks is isolated for 10 minutes, and then restarted.
name: lost-worker
base: healthy.yaml
phases: {faults: 630s}
schedule:
  faults:
    # Acceptance C15
    - {id: isolation, at: 10s, for: 10m, fault: cut, from: worker1, direction: both}
    # Acceptance C18
    - {after: {fault: isolation}, fault: restart, process: worker1, grace: 5s}
expect:
  guests:
    # Acceptance C16
    - {name: no heartbeat for 60 s, metric: silent-workers, value: 1, from: 71s, until: 10m}
    # Acceptance C17
    - {name: rescheduling, metric: reschedule, success: ">= 95%"}
    - {name: detection, metric: detection, max: "<= 90s"}
    - {name: utilisation, metric: utilisation, value: "<= 89", from: 0s}
    # Acceptance C41: the time from submission to completion includes detection and rescheduling.
    - {name: rescheduling latency, metric: execute, max: "<= 60s"}
    - {name: execution, metric: execute, success: 100%}
    # Acceptance C18
    - {name: evicted, metric: workers, value: 2, from: 100s, until: 10m}
    - {name: registered again, metric: workers, value: 3, from: 625s}
