//! The offsets that each client library commits.
//!
//! Java commits every position, even one that it has only looked up. The other libraries commit only what they have
//! read. A quiet partition thus has no committed offset, and its next owner follows `auto.offset.reset`.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::id::TopicPartition;
use faultline_types::kafka::profile::ClientProfile;

use super::member::Member;
use super::position::PartitionState;
use super::{KafkaConsumer, Phase, Position};

type Offsets = Arc<[(TopicPartition, Position)]>;

/// The offsets that a consumer remembers for a partition besides its position.
#[derive(Clone, Copy, Debug)]
pub(super) struct Progress {
    /// The offset after the last record that the application got since the position was set, and that record's epoch.
    pub(super) delivered: Option<(u64, i32)>,
    /// The group's offset, as this member has last fetched or committed it.
    pub(super) committed: Option<Position>,
}

/// Both follow from responses, which a fingerprint already covers.
impl Hash for Progress {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl PartitionState {
    /// Returns the position up to which the library considers the partition consumed.
    fn consumed(&self, client: ClientProfile) -> Option<Position> {
        let offset = self.offset.filter(|_| matches!(self.phase, Phase::Fetch | Phase::Validate))?;
        let (offset, leader_epoch) = match client {
            // `SubscriptionState.allConsumed`.
            ClientProfile::Java => (offset, self.offset_epoch),
            // `rd_kafka_fetch_op_app_prepare` stores the offset of each message, and of each marker too.
            ClientProfile::Librdkafka if self.has_read() => (offset, self.offset_epoch),
            ClientProfile::Librdkafka => return None,
            // `MarkMessage` and `updateUncommitted` see only the application's records.
            ClientProfile::Sarama | ClientProfile::FranzGo => {
                let (offset, epoch) = self.progress.delivered?;
                (offset, Some(epoch))
            }
        };
        Some(Position { offset, leader_epoch, metadata: Default::default() })
    }

    /// Returns the consumed position, unless the library skips it because of the committed one.
    pub(super) fn uncommitted(&self, client: ClientProfile) -> Option<Position> {
        let consumed = self.consumed(client)?;
        let Some(committed) = self.progress.committed else { return Some(consumed) };
        let is_new = match (client, consumed.leader_epoch, committed.leader_epoch) {
            (ClientProfile::Java, ..) => true,
            // `rd_kafka_fetch_pos_cmp`.
            (ClientProfile::Librdkafka, Some(epoch), Some(old)) if epoch != old => epoch > old,
            // sarama's `MarkOffset` never goes back, even after the log has lost records.
            (ClientProfile::Librdkafka | ClientProfile::Sarama, ..) => consumed.offset > committed.offset,
            // `getUncommittedLocked`.
            (ClientProfile::FranzGo, epoch, old) => consumed.offset != committed.offset || epoch != old,
        };
        is_new.then_some(consumed)
    }
}

impl KafkaConsumer {
    /// Returns the offsets that an application adds to its transaction.
    pub(super) fn consumed(&self, member: &Member) -> Offsets {
        self.offsets(member, PartitionState::consumed)
    }

    /// Returns the offsets of a commit while the member keeps its partitions.
    pub(super) fn uncommitted(&self, member: &Member) -> Offsets {
        self.offsets(member, PartitionState::uncommitted)
    }

    /// Returns the offsets of the commit before a revocation.
    pub(super) fn last_offsets(&self, member: &Member) -> Offsets {
        match self.spec.config.client {
            // `rd_kafka_assignment_serve_removals` does not compare them with the committed ones.
            ClientProfile::Librdkafka => self.consumed(member),
            ClientProfile::Java | ClientProfile::Sarama | ClientProfile::FranzGo => self.uncommitted(member),
        }
    }

    fn offsets(&self, member: &Member, pick: fn(&PartitionState, ClientProfile) -> Option<Position>) -> Offsets {
        let position = |id: &TopicPartition| {
            let state = &self.partitions[self.network.metadata.index(*id)? as usize];
            Some((*id, pick(state, self.spec.config.client)?))
        };
        member.assigned.iter().filter_map(position).collect()
    }
}
