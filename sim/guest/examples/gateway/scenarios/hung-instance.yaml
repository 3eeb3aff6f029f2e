# Acceptance E15
name: hung-instance
description: >-
  The first of two data instances hangs. getData fails over after the gateway's 10 s timeout. showData fails: it passes
  through the gateway twice, and the outer 10 s timeout expires just before the inner one.
base: two-instances.yaml
phases: {faults: 40s}
schedule:
  faults:
    - {at: 0s, for: 40s, fault: pause, process: data1}
expect:
  guests:
    - {metric: getData, success: 100%}
    - {metric: getData, max: ">= 10s"}
    - {metric: getData, max: "<= 10.1s"}
    - {metric: showData, success: 100%, severity: warning}
