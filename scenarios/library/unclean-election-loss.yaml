name: unclean-election-loss
description: |-
  An unclean election loses acknowledged records, with unclean.leader.election.enable=true and min.insync.replicas=1.
  Three brokers go down, and the fourth keeps acknowledging writes alone. Then it goes down too and the three return.
  One of them becomes leader without the records that only the fourth has, although no disk loses data. The scenario
  permits no loss, so that a run reports it.
base: acks-1-loss
cluster: {kafka: {options: {min.insync.replicas: 1, unclean.leader.election.enable: true}}}
workload:
  producers:
    - {host: app.lon, count: 1, options: {acks: all, max.in.flight.requests.per.connection: 1, batch.size: 16384, buffer.memory: 67108864}}
    - {host: app.fra, count: 1, options: {acks: all, max.in.flight.requests.per.connection: 1, batch.size: 16384, buffer.memory: 67108864}}
schedule:
  faults:
    - {at: 10s, for: 60s, fault: kill, process: broker2}
    - {at: 10s, for: 60s, fault: kill, process: broker3}
    - {at: 10s, for: 60s, fault: kill, process: broker4}
    - {at: 65s, for: 120s, fault: kill, process: broker1}
