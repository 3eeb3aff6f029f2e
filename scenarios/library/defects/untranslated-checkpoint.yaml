name: untranslated-checkpoint
description: |-
  MirrorMaker checkpoints an untranslated offset. A mirror that copies only new records starts after a group has been
  reading for a while. Partitions without new records have no offset sync, so the group's source offset goes to the
  target unchanged, past the end of an empty remote partition. With the fix, such offsets wait for an offset sync.

topology:
  sites: [london, frankfurt]
  hosts:
    server.lon: {site: london}
    app.lon: {site: london}
    kafka1.fra: {site: frankfurt}
    zk.fra: {site: frankfurt}
    mirror.fra: {site: frankfurt}
  links:
    - {between: [london, frankfurt], delay: 15ms}

clusters:
  active:
    zookeeper: {servers: {1: {host: server.lon}}}
    kafka:
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: server.lon}}
    workload:
      topics: 1
      partitions: 40
      replication_factor: 1
      records_per_second: 1
      record_size: 1kB
      producers: [{host: app.lon}]
      consumers: [{host: app.lon, group: orders, options: {auto.offset.reset: earliest, auto.commit.interval.ms: 1000}}]
  standby:
    zookeeper: {servers: {1: {host: zk.fra}}}
    kafka:
      defects: [untranslated-checkpoint]
      options: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}
      brokers: {1: {host: kafka1.fra}}
    workload:
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 0
      record_size: 1kB
      producers: []
      consumers: []

mirrors:
  - from: active
    to: standby
    hosts: [mirror.fra]
    options: {replication.factor: 1, consumer.auto.offset.reset: latest, emit.checkpoints.interval.seconds: 1}

phases: {faults: 30s, quiet_hold: 5s, random_timers: false}

schedule:
  faults:
    - {at: 1s, for: 1s, fault: pause, process: mirror-active-standby-1}


demonstrates: {law: M-CHECKPOINT-IN-LOG, within: 3}
