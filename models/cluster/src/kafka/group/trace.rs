//! A read-only listener for the coordinator's inputs, so that Kafka's own coordinator can be given the same ones.
//!
//! The kernel's hook does not show them: most arise inside a broker's step, such as a request that was queued on its
//! connection, or a transaction's offsets after their verification.

use std::sync::{Arc, OnceLock};

use faultline_types::application::Blob;
use faultline_types::id::{Group, MemberId, ProcessId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::group::consumer::ConsumerGroupState;
use faultline_types::kafka::transaction::ProducerEpoch;
use faultline_types::kafka::transaction::messages::Marker;
use faultline_types::observation::GroupState;
use faultline_types::time::Instant;
use serde::Serialize;

use super::messages::{GroupRequest, OffsetCommit, Position};
use super::state::Member;
use super::{GroupCoordinator, Host};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{ErrorCode, Origin, RecordBatch};
use crate::kafka::replica::inspect;

/// A function that is called after each input of any coordinator.
pub type Listener = fn(&Event<'_>, &View<'_, '_, '_>);

static LISTENER: OnceLock<Listener> = OnceLock::new();

/// Installs the listener for all runs of this program. Later calls have no effect.
pub fn listen(listener: Listener) {
    LISTENER.get_or_init(|| listener);
}

pub(super) fn has_listener() -> bool {
    LISTENER.get().is_some()
}

/// An input that a coordinator has handled.
#[derive(Debug)]
pub enum Event<'a> {
    /// A request of the group protocols.
    Request(Origin, &'a GroupRequest),
    /// A TxnOffsetCommit that has passed its verification.
    TransactionalCommit(Origin, ProducerEpoch, &'a OffsetCommit),
    /// A transaction's marker for an offsets partition.
    Marker(u16, Marker),
    /// The start of a partition's load, with its log.
    Elected(u16, &'a [Arc<RecordBatch>]),
    /// The end of a partition's load.
    Loaded(u16),
    /// The end of the broker's leadership of a partition, with the new leader epoch.
    Resigned(u16, Option<i32>),
    /// The replica's refusal of an append earlier in this step.
    Refused(ErrorCode),
    /// The deletion of topics.
    TopicsDeleted,
    /// The coordinator's timer.
    Timer,
    /// The check of the high watermarks, which follows every input of the broker.
    HighWatermarks,
}

/// The offsets of a partition that the coordinator owns or loads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LogView {
    partition: u16,
    leader_epoch: i32,
    high_watermark: u64,
    end: u64,
    /// The base offset of the last batch.
    last_batch: Option<u64>,
    is_lingering: bool,
}

/// A topic in the broker's metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct TopicView {
    topic: Topic,
    id: TopicId,
    partitions: usize,
}

/// A group in memory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GroupView {
    state: GroupState,
    generation: i32,
    leader: Option<MemberId>,
    members: Vec<MemberView>,
    pending: Vec<MemberId>,
    consumer: Option<Arc<ConsumerGroupState>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct MemberView {
    member: MemberId,
    instance: Blob,
    awaits_join: bool,
    awaits_sync: bool,
    assignment: Arc<[TopicPartition]>,
}

/// A coordinator after an input.
#[derive(Debug)]
pub struct View<'a, 'h, 'c> {
    coordinator: &'a GroupCoordinator,
    host: &'a Host<'h, 'c>,
}

impl View<'_, '_, '_> {
    /// Returns the broker's configuration.
    pub fn config(&self) -> &BrokerConfig {
        &self.coordinator.config
    }

    /// Returns the broker's process.
    pub fn process(&self) -> ProcessId {
        self.host.ctx.me
    }

    /// Returns the time for which the coordinator's timer is set.
    pub fn timer(&self) -> Option<Instant> {
        self.coordinator.armed
    }

    /// Returns those of the offsets partitions that a coordinator of Kafka 4 owns or loads.
    pub fn logs(&self, partitions: &[u16]) -> Vec<LogView> {
        let log = |&partition: &u16| {
            self.coordinator.partitions.get(&partition)?;
            let id = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition };
            let (_, end) = self.host.replicas.committed_and_end(id)?;
            let runtime = self.coordinator.appends.runtime.as_ref()?;
            let high_watermark = runtime.committed_offset(self.host.replicas, partition)?;
            let last_batch = inspect::batch_at(self.host.replicas, id, end.saturating_sub(1)).map(|it| it.base_offset);
            let (_, leader_epoch) = self.host.replicas.leadership(id)?;
            Some(LogView {
                partition,
                leader_epoch,
                high_watermark,
                end,
                last_batch,
                is_lingering: runtime.is_lingering(partition),
            })
        };
        partitions.iter().filter_map(log).collect()
    }

    /// Returns the users' topics.
    pub fn topics(&self) -> Vec<TopicView> {
        let cache = self.host.cache;
        let topics = cache.topics().filter(|(topic, _)| !topic.is_internal());
        topics.map(|(topic, id)| TopicView { topic, id, partitions: cache.partitions_of(topic).count() }).collect()
    }

    /// Returns a group's membership, if the group is in memory.
    pub fn group(&self, name: &Group) -> Option<GroupView> {
        let group = self.coordinator.groups.get(name)?;
        let member = |(id, member): (&MemberId, &Member)| MemberView {
            member: *id,
            instance: member.subscription.instance,
            awaits_join: member.awaiting_join.is_some(),
            awaits_sync: member.awaiting_sync.is_some(),
            assignment: Arc::clone(&member.assignment),
        };
        Some(GroupView {
            state: group.state(),
            generation: group.generation,
            leader: group.leader,
            members: group.members.iter().map(member).collect(),
            pending: group.pending.keys().copied().collect(),
            consumer: group.consumer.as_ref().map(|consumer| Arc::clone(&consumer.state)),
        })
    }

    /// Returns the ends of a group's running sessions.
    pub fn sessions(&self, name: &Group) -> Vec<(MemberId, Instant)> {
        let Some(group) = self.coordinator.groups.get(name) else { return Vec::new() };
        match &group.consumer {
            Some(consumer) => {
                consumer.state.members.keys().filter_map(|id| Some((*id, *consumer.sessions.get(id)?))).collect()
            }
            None => group.members.iter().filter_map(|(id, member)| Some((*id, member.expires()?))).collect(),
        }
    }

    /// Returns a group's committed offsets.
    pub fn offsets(&self, name: &Group) -> Vec<(TopicPartition, Position)> {
        let offsets = self.coordinator.groups.get(name).into_iter().flat_map(|group| &group.offsets);
        offsets.map(|(partition, stored)| (*partition, stored.position)).collect()
    }
}

impl GroupCoordinator {
    /// Shows an input that has been handled to the listener, if there is one.
    pub(in crate::kafka) fn trace(&self, host: &Host<'_, '_>, event: &Event<'_>) {
        if let Some(listener) = LISTENER.get() {
            listener(event, &View { coordinator: self, host });
        }
    }
}
