//! Observations of compaction, DeleteRecords and the expiry of committed offsets.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Key;
use crate::id::{BrokerId, Group, Topic, TopicPartition, ValueId};
use crate::observation::{GroupState, Observation};
use crate::ranges::Ranges;
use crate::time::Span;

crate::numbered! {
    /// The content of [`Observation::Cleanup`].
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum CleanupEvent {
        /// A leader appended records with keys.
        Keys {
            /// The partition.
            partition: TopicPartition,
            /// The records.
            values: Arc<[ValueId]>,
            /// The key of each.
            keys: Vec<Key>,
        } = 0,
        /// A replica no longer has, or never got, records that compaction removed.
        Compacted {
            /// The partition.
            partition: TopicPartition,
            /// The offsets of the records.
            removed: Ranges,
            /// Whether it copied the gaps from its leader. Otherwise its own cleaner made them.
            is_copied: bool,
        } = 1,
        /// A leader accepted DeleteRecords, and raises its log start offset.
        RecordsDeleted {
            /// The partition.
            partition: TopicPartition,
            /// The new log start offset.
            below: u64,
        } = 2,
        /// A leader reports that DeleteRecords has succeeded.
        DeletionConfirmed {
            /// The partition.
            partition: TopicPartition,
            /// The requested log start offset.
            below: u64,
            /// The replicas that are live according to the leader's metadata.
            live: Vec<BrokerId>,
        } = 3,
    }
}

impl CleanupEvent {
    /// Returns the partition that the event is about.
    pub const fn partition(&self) -> TopicPartition {
        match self {
            Self::Keys { partition, .. }
            | Self::Compacted { partition, .. }
            | Self::RecordsDeleted { partition, .. }
            | Self::DeletionConfirmed { partition, .. } => *partition,
        }
    }
}

/// The content of [`Observation::OffsetsExpired`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ExpiredOffsets {
    /// The group.
    pub group: Group,
    /// Its state.
    pub state: GroupState,
    /// The topics that its members subscribe to.
    pub subscribed: Vec<Topic>,
    /// The partitions, each with the time since its commit or, in an empty classic group, since the last member left.
    pub offsets: Vec<(TopicPartition, Span)>,
    /// The coordinator's `offsets.retention.minutes`.
    pub retention: Span,
}

impl From<CleanupEvent> for Observation {
    fn from(event: CleanupEvent) -> Self {
        Self::Cleanup { event: Box::new(event) }
    }
}
