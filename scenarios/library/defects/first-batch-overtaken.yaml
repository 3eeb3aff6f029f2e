name: first-batch-overtaken
description: |-
  Topics are created over a line that loses packets in bursts. Producers know already who leads; a leader hears of it later than it
  should. The first batch comes too early and is refused, the next one finds the leader in office. Kafka 2.5 to 4.4 accepts it, since it may
  hold any sequence of a producer that it does not know. From then on the first batch is out of order, until the producer gives it up:
  its records are lost. With the repaired rule nothing but the first sequence begins a log in which nothing ever stood.

topology:
  sites: [london, frankfurt]
  lan: {delay: 100us}
  loopback: {delay: 10us}
  hosts: {k1: {site: london}, k2: {site: frankfurt}, z1: {site: london}, app: {site: london}}
  links:
    - {between: [london, frankfurt], delay: 10ms}

cluster:
  zookeeper: {servers: {1: z1}}
  kafka:
    defects: [first-batch-overtaken]
    brokers: {1: k1, 2: k2}

workload:
  topics: 1
  partitions: 60
  replication_factor: 2
  records_per_second: 100
  record_size: 1kB
  admin: app
  producers: [{host: app}]
  consumers: [{host: app}]

phases: {warm_up: 1s, faults: 30s, quiet_hold: 5s}

schedule:
  faults:
    - {at: 0s, for: 25s, fault: impair, from: london, to: frankfurt, direction: both, loss: {gemodel: {p: 10%, r: 20%}}}

demonstrates: {law: I-ORDER, within: 20}
