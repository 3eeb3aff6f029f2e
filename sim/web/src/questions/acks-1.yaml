name: acks-1
description: Producers use `acks=1`. One broker is cut off from the rest of the cluster, but not from the clients.
base: three-zones
workload:
  topics: 1
  partitions: 3
  records_per_second: 9
  producers:
    - {host: app.a, options: {acks: 1, enable.idempotence: false}}
phases: {faults: 60s}
schedule:
  faults:
    - {at: 10s, for: 30s, fault: cut, between: [[kafka1.a], [kafka2.b, kafka3.c, controller1.a, controller2.b, controller3.c]]}
