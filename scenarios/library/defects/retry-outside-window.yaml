name: retry-outside-window
description: |-
  An idempotent producer writes a record twice. Five batches wait for responses from the former leader, while later ones
  go to the new leader, which remembers only the last five. It rejects the retries until the first expires, and then
  accepts the others under a new epoch. With the fix, it finds them in its log.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    quorum: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [retry-outside-window]
    controllers: {101: quorum}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - {name: orders, assignment: [[1, 2]]}
  records_per_second: 25
  record_size: 100B
  producers:
    - host: app
      options:
        metadata.max.age.ms: 2000
        request.timeout.ms: 10000
        delivery.timeout.ms: 20000
        retry.backoff.ms: 10
        retry.backoff.max.ms: 10
  consumers: []

phases: {faults: 40s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 1s, for: 15s, fault: delay, from: kafka1, to: app, delay: 12s}
    - {at: 3s, for: 20s, fault: stop, process: broker1}

demonstrates: {law: J-NONMONOTONIC-SEND, within: 8}
