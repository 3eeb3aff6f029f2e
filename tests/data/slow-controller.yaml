name: slow-controller
description: |-
  Over a lossy link, the controller takes 15 s to remove an expired broker from all ISRs. Meanwhile a leader that
  writes its own ISRs adds another follower, and keeps the expired one.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    kafka2.frankfurt: {site: frankfurt}
    kafka3.london: {site: london}
    kafka4.frankfurt: {site: frankfurt}
    zk1.frankfurt: {site: frankfurt}
    zk2.frankfurt: {site: frankfurt}
    zk3.london: {site: london}
    zk4.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {from: london, to: frankfurt, delay: 15ms}
    - {from: frankfurt, to: london, delay: 15ms}
cluster:
  zookeeper:
    version: fixed
    servers:
      1: {host: zk1.frankfurt}
      2: {host: zk2.frankfurt}
      3: {host: zk3.london}
      4: {host: zk4.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      replica.lag.time.max.ms: 5000
      inter.broker.protocol.version: 2.7-IV1
    brokers:
      1:
        host: kafka1.london
      2:
        host: kafka2.frankfurt
      3:
        host: kafka3.london
      4:
        host: kafka4.frankfurt
workload:
  topics: 1
  partitions: 3
  replication_factor: 4
  records_per_second: 4
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
    - host: app.frankfurt
      count: 1
    - host: app.london
      count: 1
      options:
        request.timeout.ms: 5000
        enable.idempotence: false
    - host: app.frankfurt
      count: 1
      options:
        max.in.flight.requests.per.connection: 2
  consumers:
    - host: app.frankfurt
      count: 1
    - host: app.frankfurt
      count: 1
      group: readers
    - host: app.london
      count: 1
      group: readers
    - host: app.london
      count: 1
      group: readers
phases:
  warm_up: 30500ms
  faults: 117s
  quiet_hold: 10s
schedule:
  faults:
    - {at: 1817ms, for: 10ms, fault: delete-controller}
    - {at: 12765ms, for: 10s, fault: restart, process: broker4, grace: 10s, delay: 0s}
    - {at: 31402ms, for: 9360ms, fault: restart, process: broker4, grace: 9s, delay: 0s}
    - {at: 47743ms, for: 10s, fault: cut, from: "host-of controller", to: [kafka1.london, kafka2.frankfurt, kafka3.london, kafka4.frankfurt, zk1.frankfurt, zk2.frankfurt, zk3.london, zk4.london], direction: both}
    - {at: 56659ms, for: 10ms, fault: impair, from: zk3.london, to: zk1.frankfurt, direction: both, loss: {gemodel: {p: 0.1%, r: 16%, 1-h: 95%, 1-k: 0%}}}
    - {at: 70288ms, for: 1ms, fault: reset-connections, from: "host-of broker4", to: [kafka1.london, kafka2.frankfurt], direction: both}
    - {at: 85805ms, for: 31195ms, fault: impair, from: london, to: frankfurt, direction: both, loss: 39%}
    - {at: 88850ms, for: 15s, fault: impair, from: frankfurt, to: london, loss: 34%}
    - {at: 91129ms, for: 10s, fault: link-down, host: "host-of broker4"}
    - {at: 100715ms, for: 399ms, fault: impair, from: zk4.london, to: frankfurt, direction: both, loss: {gemodel: {p: 0.4%, r: 25%, 1-h: 95%, 1-k: 0%}}}
