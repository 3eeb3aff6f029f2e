name: leader-on-failed-disk
description: |-
  A partition stays offline although an eligible replica runs. Broker 2 is stopped, and a disk of broker 1 fails while
  that broker is cut off from the controller. One heartbeat then unfences broker 1 and reports the disk, and the
  controller elects the replica on that disk. With Faultline's fix, it waits for broker 2.

topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    controller1: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    version: fixed
    defects: [leader-on-failed-disk]
    options:
      min.insync.replicas: 2
      log.dirs: '/data/1,/data/2'
      metadata.log.dir: /metadata
    controllers: {101: controller1}
    brokers: {1: kafka1, 2: kafka2}

workload:
  topics:
    - {name: orders, assignment: [[1, 2]]}
  records_per_second: 4
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {faults: 60s, quiet_hold: 10s}

schedule:
  faults:
    - {at: 0s, for: 50s, fault: stop, process: broker2}
    - {at: 10s, for: 30s, fault: cut, between: [kafka1, controller1]}
    - {at: 20s, for: forever, fault: fail-disk, host: kafka1, dir: /data/1}

demonstrates: {law: L-NO-OFFLINE, within: 2}
