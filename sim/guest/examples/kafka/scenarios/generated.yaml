# Faults generated from the seed.
name: generated
base: isolated-leader.yaml
# Kafka acknowledges a record before it flushes it, so by default a power loss can lose it even with acks=all.
cluster: {kafka: {options: {log.flush.interval.messages: 1}}}
schedule: {chaos: default}
# Generated faults may keep the partition offline for any time.
expect:
