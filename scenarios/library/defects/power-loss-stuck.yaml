name: power-loss-stuck
description: |-
  power-loss-everywhere with a bug of every release in ZooKeeper mode. The first broker to return becomes controller,
  finds that it was the leader, and keeps leading in the same leader epoch with a shortened log. Its new records
  differ from those the others have for that epoch, so leader epochs cannot tell them where to truncate. Their
  fetchers stop permanently at a batch that straddles their log end. The result is four brokers, one controller, a
  healthy ensemble, and partitions that accept no writes.
base: power-loss-everywhere
topology:
  # Without write-back, the brokers' logs end far enough apart for the bug to show in a few seeds.
  hosts:
    kafka1.lon: {disk: {write_back: never}}
    kafka2.lon: {disk: {write_back: never}}
    kafka3.fra: {disk: {write_back: never}}
    kafka4.fra: {disk: {write_back: never}}
cluster: {kafka: {defects: [unnoticed-restart]}}
expect:
  # Empty values remove what the base sets.
  at_end:
  throughout:
  sessions_expired:
  longest_outage:
phases: {random_timers: false}
demonstrates: {law: L-ISR-FULL, within: 8}
