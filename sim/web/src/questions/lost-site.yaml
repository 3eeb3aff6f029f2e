name: lost-site
description: Four brokers and four ZooKeeper servers are spread over two data centres, and London loses power permanently.
base: stretch-cluster
workload: {topics: 1, partitions: 4, records_per_second: 10}
phases: {faults: 90s}
schedule:
  faults:
    - {at: 10s, for: forever, fault: host-crash, host: london}
