name: partial-metadata
topology:
  sites: [london, frankfurt]
  hosts:
    kafka3.frankfurt: {site: frankfurt}
    kafka4.frankfurt: {site: frankfurt}
    zk3.london: {site: london}
    app.london: {site: london}
  links:
    - {from: london, to: frankfurt, delay: 58400us}
    - {from: frankfurt, to: london, delay: 58400us}
cluster:
  zookeeper:
    version: fixed
    servers:
      3: {host: zk3.london}
  kafka:
    version: fixed
    options:
      zookeeper.session.timeout.ms: 6000
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 1
    brokers:
      3:
        host: kafka3.frankfurt
      4:
        host: kafka4.frankfurt
workload:
  topics: 1
  partitions: 2
  replication_factor: 1
  records_per_second: 0
  record_size: 1kB
  admin: app.london
  producers: []
  consumers:
    - host: app.london
      count: 1
      group: readers
      options:
        session.timeout.ms: 10000
        max.poll.interval.ms: 30000
phases:
  warm_up: 37s
  faults: 31s
  quiet_hold: 22s
schedule:
  faults:
    - {at: 0s, for: 10ms, fault: kill, process: broker4}
    - {at: 0s, for: 30s, fault: cut, from: "host-of broker3", to: "host-of broker4", direction: both}
    - {at: 10500ms, for: 10ms, fault: kill, process: broker3}
    - {at: 30s, for: 10ms, fault: kill, process: broker4}
