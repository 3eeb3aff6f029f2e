name: own-claim-refused
description: |-
  A new controller never starts dual write. The response to its claim of /controller is lost, and it then takes its
  own epoch there for a rival's. With the fix, it recognises its claim.
base: migration-reply-lost

cluster: {kafka: {defects: [own-claim-refused]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}
  faults:
    - {at: 19s, for: 20s, fault: delay, between: [[kraft11, kraft12, kraft13], zk1], delay: 250ms}
    - {at: 20s, fault: restart, process: controller, grace: 10s}
    - {at: 21s, for: 14s, fault: cut, from: zk1, to: [kraft11, kraft12, kraft13]}

demonstrates: {law: L-DUAL-WRITE-RESUMES, within: 3}
