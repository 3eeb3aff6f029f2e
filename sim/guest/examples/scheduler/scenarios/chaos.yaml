# Generated network, process, disk and clock faults. Only the invariants apply.
name: chaos
base: healthy.yaml
# An evicted worker takes up to 60 s to register again, and queued tasks must finish before the audit.
phases: {faults: 60s, quiet_hold: 100s}
schedule:
  chaos: {lengths: 1s..40s}
