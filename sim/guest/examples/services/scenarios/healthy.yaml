name: healthy
description: Two sites with a registry and a backend each, and a frontend in the east. The base of the other scenarios.
topology:
  sites: [east, west]
  hosts:
    registry-east: {site: east}
    registry-west: {site: west}
    backend1: {site: east}
    backend2: {site: west}
    frontend: {site: east}
  links:
    - {between: [east, west], delay: 5ms, jitter: 1ms}
guests:
  registry-east: {program: registry}
  registry-west: {program: registry}
  backend1: {program: backend}
  backend2: {program: backend}
  frontend: {client: true, options: {registry: registry-east}}
guest_options: {hide_discovery_errors: false}
phases: {warm_up: 5s, faults: 40s, quiet_hold: 20s}
expect:
  guests:
    - {metric: request, success: 100%}
    - {metric: request.fallback, count: 0}
