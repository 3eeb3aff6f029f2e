name: producer-ids-repeated
description: |-
  Producer ids are given out twice. The copy takes the block of ids in use for the next free one. With the fix, it
  starts after that block.
base: migration-reply-lost

cluster: {kafka: {defects: [producer-ids-repeated]}}

schedule:
  steps:
    - {at: 0s, step: migrate, to: dual-write}

demonstrates: {law: O-MIGRATION-KEEPS, within: 1}
