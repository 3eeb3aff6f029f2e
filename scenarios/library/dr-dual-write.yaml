name: dr-dual-write
description: |-
  Dual writes with one cluster in each of two sites. Applications in both sites write every record to both clusters,
  without a mirror. London loses power for 2 minutes. `sim dr` measures the permanent loss of London.

topology:
  sites: [london, frankfurt]
  hosts:
    zk1.lon: {site: london}
    zk2.lon: {site: london}
    zk3.lon: {site: london}
    kafka1.lon: {site: london}
    kafka2.lon: {site: london}
    kafka3.lon: {site: london}
    app.lon: {site: london}
    zk1.fra: {site: frankfurt}
    zk2.fra: {site: frankfurt}
    zk3.fra: {site: frankfurt}
    kafka1.fra: {site: frankfurt}
    kafka2.fra: {site: frankfurt}
    kafka3.fra: {site: frankfurt}
    app.fra: {site: frankfurt}
  links:
    - {between: [london, frankfurt], delay: 15ms, jitter: 200us}

clusters:
  left:
    zookeeper: &zookeeper
      version: fixed
      options: {tickTime: 2000, initLimit: 10, syncLimit: 5}
      servers:
        1: {host: zk1.lon}
        2: {host: zk2.lon}
        3: {host: zk3.lon}
    kafka: &kafka
      version: fixed
      options:
        default.replication.factor: 3
        min.insync.replicas: 2
        offsets.topic.replication.factor: 3
      brokers:
        1: {host: kafka1.lon}
        2: {host: kafka2.lon}
        3: {host: kafka3.lon}
    workload: &workload
      topics: 1
      partitions: 10
      replication_factor: 3
      records_per_second: 50
      record_size: 1kB
      producers:
        - {host: app.lon, options: {acks: all}}
        - {host: app.fra, options: {acks: all}}
      consumers:
        - {host: app.lon, options: {auto.offset.reset: earliest}}
  right:
    zookeeper:
      <<: *zookeeper
      servers:
        1: {host: zk1.fra}
        2: {host: zk2.fra}
        3: {host: zk3.fra}
    kafka:
      <<: *kafka
      brokers:
        1: {host: kafka1.fra}
        2: {host: kafka2.fra}
        3: {host: kafka3.fra}
    workload:
      <<: *workload
      consumers:
        - {host: app.fra, options: {auto.offset.reset: earliest}}

phases: {faults: 3m, quiet_limit: 2m}

schedule:
  faults:
    - {at: 60s, for: 2m, fault: host-crash, host: london}

# London's brokers lose power together, and with it what they had not flushed.
expect: {accept: [lost-records]}
