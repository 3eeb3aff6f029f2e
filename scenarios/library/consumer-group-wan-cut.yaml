name: consumer-group-wan-cut
description: |-
  Consumer groups on the stretch cluster during a one-minute network partition between the sites. An offset commit
  needs three of the four replicas of its __consumer_offsets partition, so nothing is committed during that minute.
  Members that cannot reach their coordinator are removed after 45 s, but keep their assignment until they find out.
  Afterwards both groups recover, and no acknowledged offset commit is lost.
base: stretch-cluster
cluster:
  kafka:
    options:
      # Empty values remove what the base sets.
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
workload:
  topics: 2
  records_per_second: 40
  producers:
    - {host: app.lon, options: {acks: all, max.in.flight.requests.per.connection: 1}}
    - {host: app.fra, options: {acks: all, max.in.flight.requests.per.connection: 1}}
  consumers:
    - {host: app.lon, options: {auto.offset.reset: earliest}}
    - {host: app.lon, count: 2, group: orders, options: {auto.offset.reset: earliest}}
    - {host: app.fra, count: 2, group: orders, options: {auto.offset.reset: earliest}}
    - {host: app.lon, group: billing, options: {auto.offset.reset: earliest, enable.auto.commit: false, partition.assignment.strategy: StickyAssignor}}
    - {host: app.fra, group: billing, options: {auto.offset.reset: earliest, enable.auto.commit: false, partition.assignment.strategy: StickyAssignor}}
schedule:
  faults:
    - {at: 30s, for: 60s, fault: cut, between: [london, frankfurt]}
expect: {permitted_losses: 0, group_rebalances: ">= 2", members_expired: 1..6}
