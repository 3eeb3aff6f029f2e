//! The positions that tasks have reached in the source, kept in a topic of the target (`KafkaOffsetBackingStore`). The topic has one partition
//! here, and is not compacted.

use std::collections::BTreeMap;
use std::hash::Hash;

use faultline_types::id::ValueId;

use super::backing_log::BackingLog;
use crate::world::{Ctx, In};

/// Bytes of a record: names of connector, cluster and topic, partition and offset as JSON.
const RECORD_SIZE: u32 = 150;
/// A record is an offset in this many bits, and above them the partition's position in the flow's list.
const OFFSET_BITS: u32 = 40;

/// The positions as one worker knows them.
#[derive(Clone, Debug, Hash)]
pub(super) struct OffsetStore {
    log: BackingLog,
    /// Offset of the last record that the target has for good, by the partition's position in the flow's list.
    stored: BTreeMap<u32, u64>,
}

impl OffsetStore {
    pub(super) fn new(log: BackingLog) -> Self {
        Self { log, stored: BTreeMap::new() }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.log.start(ctx);
    }

    /// Whether it knows all that was stored; see [`BackingLog::is_read_to_end`].
    pub(super) fn is_read_to_end(&mut self, ctx: &mut Ctx<'_>) -> bool {
        self.log.is_read_to_end(ctx)
    }

    /// The last record of a partition that is known to be at the target.
    pub(super) fn stored(&self, partition: u32) -> Option<u64> {
        self.stored.get(&partition).copied()
    }

    /// Writes a position, which counts when it comes back through the topic. False if that is not possible now.
    pub(super) fn store(&mut self, ctx: &mut Ctx<'_>, partition: u32, offset: u64) -> bool {
        let value = ValueId((u64::from(partition) << OFFSET_BITS) | offset);
        self.log.write(ctx, 0, value, RECORD_SIZE)
    }

    /// Whether nothing is under way.
    pub(super) fn is_written(&self) -> bool {
        self.log.is_written()
    }

    pub(super) fn takes(&self, input: &In) -> bool {
        self.log.takes(input)
    }

    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        self.log.on_input(ctx, input);
    }

    /// To be called after each input.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) {
        for fetched in self.log.take_records() {
            for ValueId(value) in fetched.values.iter() {
                self.stored.insert((value >> OFFSET_BITS) as u32, value & ((1 << OFFSET_BITS) - 1));
            }
        }
        self.log.run(ctx);
    }
}
