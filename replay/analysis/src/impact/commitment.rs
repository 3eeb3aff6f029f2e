//! Tracks whether `acks=all` would have acknowledged a record too. If so, a weaker `acks` did not cause its loss.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{TopicPartition, ValueId};
use faultline_types::kafka::by_partition::ByPartition;
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{Observation, Observed, ReplicaRole};
use faultline_types::time::Instant;

use super::state::State;
use crate::checks::losses::Acknowledged;

/// The committed part of each log.
#[derive(Clone, Debug, Default)]
pub(super) struct Commitment {
    partitions: ByPartition<Partition>,
    /// The offsets of records, from the first send with `acks=0` on, since its producer does not learn them.
    offsets: Option<ChunkedMap<ValueId, u64>>,
}

#[derive(Clone, Debug, Default)]
struct Partition {
    epoch: i32,
    high_watermark: u64,
    /// The moments at which acknowledgements began and ceased, in turn, to have an ISR below `min.insync.replicas`.
    crossings: Vec<Instant>,
}

impl Commitment {
    pub(super) fn on_log(&mut self, seen: &Observed) {
        match (&seen.what, &mut self.offsets) {
            (Observation::HighWatermark { partition, value, leader_epoch, role: ReplicaRole::Leader }, _) => {
                let known = self.partitions.get_or_default(*partition);
                if *leader_epoch == known.epoch {
                    known.high_watermark = known.high_watermark.max(*value);
                }
            }
            (Observation::Append { base_offset, values, role: ReplicaRole::Leader, .. }, Some(offsets)) => {
                offsets.extend(values.iter().copied().zip(*base_offset..));
            }
            _ => {}
        }
    }

    pub(super) fn on_leader(&mut self, partition: TopicPartition, epoch: i32, log_end: u64) {
        let known = self.partitions.get_or_default(partition);
        known.epoch = epoch;
        known.high_watermark = known.high_watermark.min(log_end);
    }

    pub(super) fn on_acknowledged(&mut self, partition: TopicPartition, acks: Acks, at: Instant, state: &State) {
        match acks {
            Acks::All => return,
            Acks::None => _ = self.offsets.get_or_insert_default(),
            Acks::Leader => {}
        }
        let shrunk = state.partitions.get(&partition).filter(|known| known.isr.len() < known.replicas.len());
        let is_below = shrunk.is_some_and(|known| known.isr.len() < state.min_isr(partition).value);
        if is_below != self.was_below_min_isr(partition, at) {
            self.partitions.get_or_default(partition).crossings.push(at);
        }
    }

    /// Returns the offset of a record; `None` if no leader was seen to append it.
    pub(super) fn offset(&self, record: &Acknowledged) -> Option<u64> {
        record.offset.or_else(|| self.offsets.as_ref()?.get(&record.value).copied())
    }

    /// Returns the end of the committed records in the current leader's log, as far as it has been observed.
    pub(super) fn high_watermark(&self, partition: TopicPartition) -> u64 {
        self.partitions.get(partition).map_or(0, |known| known.high_watermark)
    }

    /// Returns whether `acks=all` would have rejected a record that was acknowledged at `at`.
    pub(super) fn was_below_min_isr(&self, partition: TopicPartition, at: Instant) -> bool {
        self.partitions.get(partition).is_some_and(|known| known.crossings.partition_point(|it| *it <= at) % 2 == 1)
    }
}
