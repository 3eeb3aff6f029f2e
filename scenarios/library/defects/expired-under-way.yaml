name: expired-under-way
description: |-
  Expired batches leave a gap in a producer's sequence numbers. A producer and its leader are partitioned together for
  ten minutes, so the leader appends records but cannot commit them. They expire after `delivery.timeout.ms`, also ten
  minutes. The second batch expires on its first attempt, and the producer continues its sequence as if nothing were
  missing. The next leader has neither batch, and rejects everything that follows as out of order for ten more
  minutes. With the fix, the producer bumps its epoch.

topology:
  sites: [london, frankfurt]
  lan: {delay: 100us}
  loopback: {delay: 10us}
  hosts:
    k1: {site: london}
    k2: {site: london}
    k3: {site: frankfurt}
    z1: {site: london}
    app: {site: frankfurt}
  links:
    - {between: [london, frankfurt], delay: 10ms}

cluster:
  zookeeper: {servers: {1: z1}}
  kafka:
    defects: [expired-under-way]
    brokers: {1: k1, 2: k2, 3: k3}

workload:
  topics: 1
  partitions: 3
  replication_factor: 3
  records_per_second: 1
  record_size: 50B
  admin: app
  consumers: []
  producers:
    - {host: app, options: {delivery.timeout.ms: 600000, max.in.flight.requests.per.connection: 1}}

phases: {warm_up: 10s, faults: 610s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 610s, fault: cut, between: [london, frankfurt]}

demonstrates: {law: L-PRODUCE, within: 1}
