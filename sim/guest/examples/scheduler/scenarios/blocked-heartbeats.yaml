# A firewall rejects the heartbeats to a healthy worker. It still answers on two of its three ports, so it must stay.
# Acceptance C50
name: blocked-heartbeats
base: healthy.yaml
phases: {faults: 70s}
schedule:
  faults:
    - {at: 10s, for: 50s, fault: cut, between: [host-of leader, worker1], ports: [7101], mode: reset}
expect:
  guests:
    - {name: no false positive, metric: detection, count: 0}
    # Each worker gets a heartbeat every 10 s, and worker1 every 5 s while it misses them.
    - {name: base interval, metric: heartbeat, count: 3, from: 0s, until: 10s}
    - {name: interval halves, metric: heartbeat, failures: 9..10}
