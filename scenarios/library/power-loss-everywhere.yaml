name: power-loss-everywhere
description: |-
  All broker and ZooKeeper hosts lose power at once, and their page caches are lost. Records that every replica had
  acknowledged but none had flushed are gone. Compare kill-everything, which loses nothing.
base: stretch-cluster
topology:
  hosts:
    kafka1.lon: {disk: {bandwidth: 1MB}}
    kafka2.lon: {disk: {bandwidth: 1MB}}
    kafka3.fra: {disk: {bandwidth: 1MB}}
    kafka4.fra: {disk: {bandwidth: 1MB}}
cluster:
  kafka:
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
schedule:
  faults:
    - at: 90s
      for: 5s
      fault: host-crash
      host: [zk1.lon, zk2.lon, zk3.fra, zk4.fra, kafka1.lon, kafka2.lon, kafka3.fra, kafka4.fra]
expect:
  accept: [lost-records]
  throughout: {controllers: 0..1}
  sessions_expired: 4
  longest_outage: 20s..60s
  lossy_restarts: ">= 4"
