# The partition leader is killed, and restarts 30 s later.
name: killed-leader
base: isolated-leader.yaml
schedule:
  faults:
    - {at: 5s, for: 30s, fault: kill, process: leader-of orders-0}
