# The deployment, without faults. The other scenarios inherit it.
name: healthy
topology:
  sites: [dc]
  hosts:
    master1: {site: dc}
    master2: {site: dc}
    master3: {site: dc}
    worker1: {site: dc}
    worker2: {site: dc}
    worker3: {site: dc}
    client: {site: dc}
guests:
  master1: {program: master, roles: [leader]}
  master2: {program: master, roles: [leader]}
  master3: {program: master, roles: [leader]}
  worker1: {program: worker}
  worker2: {program: worker}
  worker3: {program: worker}
  client: {client: true}
guest_options: {early_ack: false, inverted_probe: false}
phases: {warm_up: 15s, faults: 30s, quiet_hold: 30s}
