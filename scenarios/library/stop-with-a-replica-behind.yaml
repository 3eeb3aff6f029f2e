name: stop-with-a-replica-behind
description: |-
  Maintenance on a cluster that is not healthy: broker 3 is 2 GB behind on one partition when broker 1 is stopped. That
  partition refuses writes with acks=all until broker 3 has caught up.
base: three-zones

workload:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]}

start:
  partitions:
    orders-0: {size: 10GB, lag: {3: 2GB}}

schedule:
  faults:
    - {at: 10s, for: 60s, fault: stop, process: broker1}
expect: {accept: [unsafe-stop]}
