name: commit-previous-epoch
description: |-
  A Raft leader commits records of an earlier epoch too early. Controllers 101 and 102 go down with records that no
  other controller has. The other two elect 103, which writes the first record of its epoch; all three go down before
  the other two have flushed it. Then 101 leads again. Three of five now have the old records, which count as
  committed although 102 has not yet flushed the first record of the new epoch. The power fails, and 103, which never
  had them, is elected. With the fix, 101 waits for that first record, since a controller that has flushed it will not
  vote for 103.

topology:
  sites: [london]
  hosts:
    controller1: {site: london}
    controller2: {site: london}
    controller3: {site: london}
    controller4: {site: london}
    controller5: {site: london}
    kafka1: {site: london}
    app: {site: london}

cluster:
  kafka:
    mode: kraft
    defects: [commit-previous-epoch]
    controllers: {101: controller1, 102: controller2, 103: controller3, 104: controller4, 105: controller5}
    # A long timeout keeps other controllers from standing for election out of turn.
    options: {controller.quorum.election.timeout.ms: 8000}
    brokers: {1: kafka1}

workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 10
  record_size: 100B
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]

phases: {warm_up: 40s, faults: 70s, quiet_hold: 10s, random_timers: false}

schedule:
  faults:
    # 101 leads from here on.
    - {at: 0s, for: 2500ms, fault: kill, process: [controller102, controller103, controller104, controller105]}
    # 103 gets more than 104 and 105, and 101 and 102 get more than 103.
    - {at: 5s, for: 1200ms, fault: cut, between: [controller3, [controller4, controller5]]}
    - {at: 5s, for: 10s, fault: cut, between: [[controller1, controller2], [controller4, controller5]]}
    - {at: 6200ms, for: 9s, fault: cut, between: [[controller1, controller2], controller3]}
    - {at: 7500ms, for: 8500ms, fault: kill, process: controller101}
    - {at: 7500ms, for: 10500ms, fault: kill, process: controller102}
    # 103 is elected.
    - {at: 6500ms, for: 6s, fault: slow-disk, host: [controller4, controller5], sync: 1500ms}
    - {at: 11700ms, for: 15s, fault: kill, process: controller103}
    - {at: 11700ms, for: 5300ms, fault: host-crash, host: controller4, unsynced: lose}
    - {at: 11700ms, for: 15s, fault: host-crash, host: controller5, unsynced: lose}
    # 101 is elected again, with the votes of 102 and 104.
    - {at: 15s, for: 11s, fault: slow-disk, host: [controller1, controller2], sync: 800ms}
    - {at: 23400ms, for: 3s, fault: host-crash, host: controller2, unsynced: lose}
    - {at: 23400ms, for: 40s, fault: kill, process: [controller101, controller104]}

demonstrates: {law: K-LEADER-COMPLETE, within: 1}
