# The leader is killed, and restarted after 5 minutes.
# The client's audit checks consistency in every scenario: the invariants no-lost-task, tasks-finish and tables-agree.
name: master-crash
base: healthy.yaml
phases: {faults: 10m}
schedule:
  faults:
    - {at: 10s, for: 5m, fault: kill, process: leader} # Acceptance C5
expect:
  guests:
    # Acceptance C8
    - {name: masters before, metric: masters, value: ">= 2", at: 5s}
    - {name: leader before, metric: leader, value: 1, at: 5s}
    - {name: workers before, metric: workers, value: 3, at: 5s}
    # Acceptance C7
    - {name: one master is offline, metric: masters, value: 2, from: 11s, until: 5m}
    # Acceptance C6
    - {name: scheduling, metric: schedule, success: ">= 99%"}
    - {name: submission, metric: submit, success: ">= 99.5%"}
    - {name: election, metric: leader, value: ">= 1", from: 0s, for: 30s}
    # Acceptance C26. Nothing is scheduled without a leader, so an election that takes its 30 s misses these limits.
    - {name: time without a leader, metric: leader, value: ">= 1", from: 0s, for: 5s}
    - {name: interruption, metric: submit, outage: "<= 5s"}
    # One failed request among 200 misses this limit.
    - {name: API availability, metric: api, success: ">= 99.9%", severity: warning}
    # Acceptance C9
    - {name: masters after, metric: masters, value: 3, from: 320s}
    - {name: leader after, metric: leader, value: 1, from: 320s}
