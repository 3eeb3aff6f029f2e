# Acceptance E17
name: one-instance
description: Each service has one instance, and the experiment kills it. The steady state deviates.
topology:
  sites: [dc]
  hosts: {edge: {site: dc}, app: {site: dc}, ops: {site: dc}, laptop: {site: dc}}
guests:
  gateway: {host: edge}
  data1: {host: app, program: data, options: {port: 8080}}
  show1: {host: app, program: show, options: {port: 8090}}
  experiment: {host: laptop, client: true}
guest_options:
  # Time from the kills to the second test of the hypothesis.
  pause_seconds: 2
  eject_failed: false
phases: {warm_up: 10s, faults: 20s, quiet_hold: 5s}
schedule:
  faults:
    - {at: 0s, for: forever, fault: kill, process: data1}
    - {at: 0s, for: forever, fault: kill, process: show1}
expect:
  guests:
    - {metric: getData, success: 100%}
    - {metric: showData, success: 100%}
