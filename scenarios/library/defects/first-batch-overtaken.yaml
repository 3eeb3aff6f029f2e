name: first-batch-overtaken
description: |-
  A producer's first batches are lost when a later one overtakes them. A topic is created while the link between the
  brokers is slow, so a distant producer learns who the leader is before that broker does. The first batches arrive
  too early and are rejected; the next is already in flight and arrives once the broker leads. Kafka 2.5 to 4.4
  accepts it, since an unknown producer may start at any sequence number. The first batches are then out of order
  until they expire. With the fix, only the first sequence number is accepted on a log that has never held records.

topology:
  sites: [london, frankfurt]
  lan: {delay: 100us}
  loopback: {delay: 10us}
  hosts: {k1: {site: london}, k2: {site: london}, z1: {site: london}, ops: {site: london}, app: {site: frankfurt}}
  links:
    - {between: [london, frankfurt], delay: 400ms}

cluster:
  zookeeper: {servers: {1: z1}}
  kafka:
    defects: [first-batch-overtaken]
    brokers: {1: k1, 2: k2}

workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 8
  record_size: 1kB
  admin: ops
  producers: [{host: app}]
  consumers: [{host: ops}]

phases: {warm_up: 1s, faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 0s, for: 25s, fault: delay, from: k1, to: k2, direction: both, delay: 1600ms}

demonstrates: {law: I-ORDER, within: 20}
