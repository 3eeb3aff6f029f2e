//! The logs that brokers have created and deleted, and the incarnation of the topic that each belongs to.
//!
//! Real brokers do not report this. A log without an entry belongs to the first incarnation.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::TopicPartition;

/// The last report about a broker's log of some partition.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Holding {
    /// The index of the partition's incarnation; `None` if the stored metadata never had the log's topic id.
    pub(crate) partition: Option<usize>,
    /// Whether the log still exists.
    pub(crate) exists: bool,
}

/// The reported logs of all brokers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Holdings {
    /// By broker index and partition name.
    logs: ChunkedMap<(usize, TopicPartition), Holding>,
    /// The stored leader epoch at the last deletion of each log, by broker index and partition index.
    deleted_in: ChunkedMap<(usize, usize), i32>,
}

impl Holdings {
    pub(crate) fn get(&self, broker: usize, name: TopicPartition) -> Option<Holding> {
        self.logs.get(&(broker, name)).copied()
    }

    pub(crate) fn set(&mut self, broker: usize, name: TopicPartition, holding: Holding) {
        self.logs.insert((broker, name), holding);
    }

    /// Records that a broker deleted a log while the stored leader epoch was `epoch`.
    pub(crate) fn on_deleted(&mut self, broker: usize, partition: usize, epoch: i32) {
        self.deleted_in.insert((broker, partition), epoch);
    }

    /// Returns whether a broker deleted its log when a leader epoch after `epoch` was already stored.
    pub(crate) fn was_deleted_after(&self, broker: usize, partition: usize, epoch: i32) -> bool {
        self.deleted_in.get(&(broker, partition)).is_some_and(|deleted_in| *deleted_in > epoch)
    }
}
