name: unnoticed-restart
description: |-
  A new controller misses a broker's restart and acknowledged records are lost, in every release in ZooKeeper mode.
  Broker 3's host loses power for half a second. Before its session expires, the controller is paused until its own
  session expires too. The broker re-registers before a new controller is elected, which finds it alive and still in
  the ISRs, and lets it lead with its shortened log. With the fix, the new controller first removes it from the ISRs.
base: stretch-cluster
cluster:
  kafka:
    defects: [unnoticed-restart]
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
schedule:
  faults:
    - {at: 20s, for: 500ms, fault: host-crash, host: host-of broker3}
    - {at: 30s, for: 60s, fault: pause, process: controller}
expect:
  # Empty values remove what the base sets.
  at_end:
  permitted_losses: 0
phases: {random_timers: false}
demonstrates: {law: R-LEADER-COMPLETE, within: 8}
