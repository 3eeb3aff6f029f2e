# Acceptance E19
name: two-instances
description: Each service has two instances, and the experiment kills the first. The gateway fails over to the second.
base: one-instance.yaml
guests:
  data2: {host: app, program: data, options: {port: 8081}}
  show2: {host: app, program: show, options: {port: 8091}}
