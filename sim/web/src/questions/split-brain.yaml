name: split-brain
description: |-
  The link between two data centres is down for 25 s, and London's brokers reach ZooKeeper 10 s later than Frankfurt's.
  The cluster has the ZooKeeper settings that Kafka ships. Frankfurt's brokers are restarted first, which puts the
  controller in London.
base: wan-cut-two-controllers
workload: {topics: 1, partitions: 4, records_per_second: 10}
