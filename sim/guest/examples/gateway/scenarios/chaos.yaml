name: chaos
description: Two instances of each service and the keeper, under generated faults. Both services must recover.
base: two-instances.yaml
guests:
  keeper: {host: ops}
  agent: {host: app}
  experiment:
  user: {host: laptop, client: true}
phases: {warm_up: 5s, faults: 40s, quiet_hold: 25s}
schedule:
  chaos: {lengths: 1s..30s}
expect:
