# Acceptance E20
name: keeper
description: >-
  The experiment kills each service's only instance, and the keeper replaces it. The hypothesis is met only in the seeds
  in which the keeper polls before the second test.
base: one-instance.yaml
guests:
  keeper: {host: ops}
  agent: {host: app}
