name: acks-1-loss
description: |-
  With acks=1, acknowledged records do not survive the loss of their leader. The WAN is down for six seconds, during
  which London's leaders acknowledge records that only London has, and then lose power. Frankfurt's replicas are still
  in the ISR and take over, so the records they never fetched are lost. The scenario permits no loss, so that a run
  reports it.
base: stretch-cluster
cluster:
  kafka:
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
workload:
  producers:
    - {host: app.lon, count: 1, options: {acks: 1, max.in.flight.requests.per.connection: 1, batch.size: 16384, buffer.memory: 67108864}}
    - {host: app.fra, count: 1, options: {acks: 1, max.in.flight.requests.per.connection: 1, batch.size: 16384, buffer.memory: 67108864}}
schedule:
  faults:
    # Shorter than syncLimit: ZooKeeper keeps its quorum, and replica.lag.time.max.ms keeps Frankfurt in the ISR.
    - {at: 20s, for: 6s, fault: cut, between: [london, frankfurt]}
    - {at: 25s, for: 60s, fault: host-crash, host: kafka1.lon}
    - {at: 25s, for: 60s, fault: host-crash, host: kafka2.lon}
expect: {permitted_losses: 0}
