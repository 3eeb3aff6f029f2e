name: full-load
description: |-
  The stretch cluster under the load of the published test: 100 topics of 10 partitions, and 2,000 records of 4 kB per
  second. Faults are generated as for stretch-cluster.
base: stretch-cluster
cluster:
  kafka:
    options:
      # Empty values remove what the base sets.
      offsets.topic.replication.factor:
      log.dirs:
      num.recovery.threads.per.data.dir:
      num.io.threads:
workload: {topics: 100, records_per_second: 2000, record_size: 4kB}
schedule:
  chaos: default
