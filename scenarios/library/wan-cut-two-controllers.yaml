name: wan-cut-two-controllers
description: |-
  The stretch cluster loses its WAN for 30 s and has two active controllers for a moment after the heal. Its zoo.cfg has no
  `tickTime` line, like the file that Kafka ships, so that a tick takes 3 s: the cut-off ZooKeeper leader stays in office for
  (`syncLimit` 5 + 1) x 3 s = 18 s, as long as a session lasts, and closes sessions of the other site. The controller's is one of them:
  the brokers in Frankfurt were restarted before the cut, so that it is in London, and ZooKeeper's leader in Frankfurt.
  With `tickTime=2000` nothing of it happens: `wan-cut-one-controller`.
base: wan-cut-one-controller
cluster: {zookeeper: {options: {tickTime: 3000}}}
expect: {sessions_expired: "<= 2", throughout: {controllers: 0..2}}
