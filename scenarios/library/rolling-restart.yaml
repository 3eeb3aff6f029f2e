name: rolling-restart
description: |-
  A clean rolling restart: one broker a minute is stopped with SIGTERM and started again. It hands over its
  leaderships and closes its logs and session, so there is no log recovery and no wait for a session to expire. Writes
  still pause: a leader holds a partition's last record back for the replica that just left until another record
  arrives, and these producers send nothing more until that request is answered or times out (`request.timeout.ms`, 10
  s).
base: wan-cut-one-controller
schedule:
  faults:
    - {at: 10s, for: 20s, every: 1m, fault: stop, process: [broker1, broker2, broker3, broker4]}
expect: {accept: [], throughout: {brokers: 3..4, offline: 0}, registrations: 4, quorum_losses: 0}
phases:
