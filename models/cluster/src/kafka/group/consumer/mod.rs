//! Groups with the consumer protocol (KIP-848). There is no barrier and no group leader: the coordinator computes a
//! [`target`] assignment, and each [`heartbeat`] moves one member a step towards it ([`reconcile`]). Every change
//! applies to memory at once and is written to the log, and responses wait until it is committed.
//!
//! Only an empty group changes its protocol, as with `group.consumer.migration.policy=disabled`.

mod heartbeat;
mod reconcile;
mod target;
mod topic_ids;

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Group, MemberId, TopicPartition};
use faultline_types::kafka::group::consumer::{ConsumerGroupState, ConsumerMember, MemberState};
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::{GroupState, Observation, RemovalReason};
use faultline_types::time::{Instant, Span};

use self::topic_ids::TopicIds;
use super::messages::{CoordinatorRecord, Membership, Position, StoredGroup, StoredMember, Subscription};
use super::runtime::{NO_CLIENT, Reply, Runtime};
use super::{GroupCoordinator, Host, Pending, observe_membership, observe_state};
use crate::kafka::config::BrokerConfig;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::ErrorCode;

/// The time after which `CoordinatorTimer` repeats an operation that has failed.
const TIMER_RETRY: Span = Span::from_ms(500);

/// A group as its coordinator holds it in memory.
#[derive(Clone, Debug, Hash)]
pub(super) struct ConsumerGroup {
    /// The state as last written, which may not be committed yet.
    pub(super) state: Arc<ConsumerGroupState>,
    /// The committed state, followed by those whose writes are pending (`SnapshotRegistry`).
    snapshots: Vec<Snapshot>,
    /// Whether the last write failed within the log, so that no response may depend on `state` before it is rewritten.
    is_unwritten: bool,
    /// The time at which each member's session expires, or at which a former member's expiry is retried. A static
    /// member keeps its timer when it is replaced.
    pub(super) sessions: ChunkedMap<MemberId, Instant>,
    /// The time by which a member must have revoked its partitions.
    revocations: ChunkedMap<MemberId, Instant>,
    /// The wall-clock time of the target assignment (`assignmentTimestamp`).
    assigned_at: Option<Instant>,
    /// The last epoch whose assignment is complete and committed.
    settled: i32,
    topic_ids: TopicIds,
}

/// The parts of a group that its records hold. Timers are not among them.
#[derive(Clone, Debug, Hash)]
struct Snapshot {
    state: Arc<ConsumerGroupState>,
    assigned_at: Option<Instant>,
    topic_ids: TopicIds,
}

impl ConsumerGroup {
    fn new(state: Arc<ConsumerGroupState>) -> Self {
        let settled = if state.state() == GroupState::Stable { state.epoch } else { 0 };
        let (sessions, revocations) = Default::default();
        let first = Snapshot { state: Arc::clone(&state), assigned_at: None, topic_ids: TopicIds::default() };
        Self {
            state,
            snapshots: vec![first],
            is_unwritten: false,
            sessions,
            revocations,
            assigned_at: None,
            settled,
            topic_ids: TopicIds::default(),
        }
    }

    /// Restores a group from its record. All timers start again (`GroupMetadataManager.onLoaded`).
    pub(super) fn restored(
        state: Arc<ConsumerGroupState>,
        assigned_at: Option<Instant>,
        config: &BrokerConfig,
        host: &Host<'_, '_>,
    ) -> Self {
        let now = host.ctx.now;
        let topic_ids = TopicIds::current(&state, host.cache);
        let sessions = state.members.keys().map(|id| (*id, now + session_timeout(config))).collect();
        let revoking = state.members.iter().filter(|(_, member)| member.state == MemberState::UnrevokedPartitions);
        let revocations = revoking.map(|(id, member)| (*id, now + member.rebalance_timeout)).collect();
        let mut group = Self { sessions, revocations, assigned_at, topic_ids, ..Self::new(state) };
        group.snapshots = vec![group.snapshot()];
        group
    }

    fn snapshot(&self) -> Snapshot {
        Snapshot { state: Arc::clone(&self.state), assigned_at: self.assigned_at, topic_ids: self.topic_ids.clone() }
    }

    fn snapshot_index(&self, state: &Arc<ConsumerGroupState>) -> Option<usize> {
        self.snapshots.iter().position(|snapshot| Arc::ptr_eq(&snapshot.state, state))
    }

    /// Undoes a write that the log has refused, and those after it (`revertLastWrittenOffset`).
    fn revert(&mut self, refused: &Arc<ConsumerGroupState>) {
        let Some(index @ 1..) = self.snapshot_index(refused) else { return };
        self.snapshots.truncate(index);
        Snapshot { state: self.state, assigned_at: self.assigned_at, topic_ids: self.topic_ids } =
            self.snapshots[index - 1].clone();
    }

    /// Returns the earliest deadline of any member.
    pub(super) fn next_deadline(&self) -> Option<Instant> {
        self.sessions.values().chain(self.revocations.values()).copied().min()
    }

    /// Validates the sender of a commit (`ConsumerGroup.validateOffsetCommit`). Its epoch must be the
    /// member's. Since 4.3, an older one passes if the member has held all partitions since (KIP-1251).
    ///
    /// # Errors
    /// `UnknownMemberId`, `StaleMemberEpoch`.
    pub(super) fn check_commit(
        &self,
        sender: &Membership,
        offsets: &[(TopicPartition, Position)],
        runtime: Option<&Runtime>,
        cache: &MetadataCache,
    ) -> Result<(), ErrorCode> {
        let member = self.state.members.get(&sender.member).ok_or(ErrorCode::UnknownMemberId)?;
        let epoch = sender.generation;
        let by_partition = runtime.is_some_and(|runtime| runtime.rules.commits_by_partition_epoch);
        let has_held = |(partition, _): &(TopicPartition, Position)| {
            self.topic_ids.is_current(partition.topic, cache)
                && !self.topic_ids.is_outdated(sender.member, partition.topic)
                && member.held().any(|(held, since)| held == *partition && since <= epoch)
        };
        if epoch == member.epoch || by_partition && epoch < member.epoch && offsets.iter().all(has_held) {
            Ok(())
        } else {
            Err(ErrorCode::StaleMemberEpoch)
        }
    }

    /// Returns the group in the terms of DescribeGroups.
    pub(super) fn described(&self, config: &BrokerConfig) -> StoredGroup {
        let member = |(id, member): (&MemberId, &ConsumerMember)| StoredMember {
            member: *id,
            session_timeout: session_timeout(config),
            rebalance_timeout: member.rebalance_timeout,
            subscription: Subscription {
                topics: Arc::clone(&member.topics),
                owned: member.held().map(|(partition, _)| partition).collect(),
                generation: Default::default(),
                encoded: Default::default(),
                instance: member.instance,
            },
            assignment: member.assignment(),
            encoded_assignment: Default::default(),
        };
        let ConsumerGroupState { group, epoch, members, .. } = &*self.state;
        let members = members.iter().map(member).collect();
        StoredGroup { group: group.clone(), generation: *epoch, leader: None, strategy: None, members }
    }
}

impl GroupCoordinator {
    /// Removes the members whose session or revocation timer has expired.
    pub(super) fn expire_consumers(&mut self, host: &mut Host<'_, '_>, name: &Group, due: Instant) {
        let Some(group) = self.groups.get_mut(name).and_then(|group| group.consumer.as_mut()) else { return };
        let [silent, late] = [&mut group.sessions, &mut group.revocations].map(|timers| {
            let expired: Vec<MemberId> = timers.iter().filter(|(_, at)| **at <= due).map(|(id, _)| *id).collect();
            timers.retain(|_, at| *at > due);
            expired
        });
        for id in silent {
            self.remove_consumer(host, name, id, RemovalReason::SessionTimeout);
            self.reply(host, NO_CLIENT, name.clone(), Reply::SessionExpiry(id));
        }
        for id in late {
            self.remove_consumer(host, name, id, RemovalReason::NotRevoked);
        }
    }

    /// Repeats an expiry whose write has failed. The retry has the key of the session's timer, so it cuts the new
    /// session short if the member has rejoined meanwhile (`CoordinatorTimer.schedule`).
    pub(super) fn retry_session_expiry(&mut self, host: &Host<'_, '_>, name: &Group, id: MemberId) {
        if let Some(group) = self.groups.get_mut(name).and_then(|group| group.consumer.as_mut())
            && (self.defects.has(Defect::ExpiryRetryEndsSession) || !group.sessions.contains_key(&id))
        {
            group.sessions.insert(id, host.ctx.now + TIMER_RETRY);
        }
    }

    /// Removes a member, which frees its partitions (`consumerGroupFenceMember`). The next heartbeat of any member
    /// computes the new target assignment.
    pub(super) fn remove_consumer(
        &mut self,
        host: &mut Host<'_, '_>,
        name: &Group,
        id: MemberId,
        reason: RemovalReason,
    ) {
        let assigns_empty_groups = self.is_since_4(4);
        let Some(group) = self.groups.get_mut(name).and_then(|group| group.consumer.as_mut()) else { return };
        let mut state = ConsumerGroupState::clone(&group.state);
        if state.members.remove(&id).is_some() {
            group.sessions.remove(&id);
            group.topic_ids.on_revoked(id);
            host.ctx.observe(Observation::MemberRemoved {
                group: name.clone(),
                member: id,
                reason,
                clock: host.ctx.now,
            });
            target::update_epoch(&mut state, host.cache, true);
            if assigns_empty_groups && state.members.is_empty() {
                // The next member then gets its assignment at once.
                (state.target_epoch, group.assigned_at) = (state.epoch, None);
            }
            self.write_consumer_group(host, state);
        }
    }

    /// Applies a group's next state and appends it, unless nothing has changed.
    fn write_consumer_group(&mut self, host: &mut Host<'_, '_>, state: ConsumerGroupState) {
        let partition = self.partition_of(&state.group);
        let state = Arc::new(state);
        let Some(metadata) = self.groups.get_mut(&state.group) else { return };
        let Some(group) = metadata.consumer.as_mut().filter(|it| it.state != state || it.is_unwritten) else { return };
        let before = std::mem::replace(&mut group.state, Arc::clone(&state));
        group.is_unwritten = false;
        group.snapshots.push(group.snapshot());
        group.revocations.retain(|id, _| state.members.contains_key(id));
        if (before.epoch, before.state()) != (state.epoch, state.state()) {
            observe_state(host.ctx, &self.config, &state.group, metadata);
        }
        let record = CoordinatorRecord::ConsumerGroup(Arc::clone(&state));
        self.appends.append(host, &self.config, partition, [record].into(), Pending::ConsumerGroup(state));
    }

    /// Completes the write of a group's state. `offset` is that of its record, or `None` if the log refused it.
    pub(super) fn consumer_group_stored(
        &mut self,
        host: &mut Host<'_, '_>,
        state: Arc<ConsumerGroupState>,
        error: ErrorCode,
        offset: Option<u64>,
    ) {
        let name = state.group.clone();
        let leader_epoch = self.epoch_of(&state.group);
        let Some(group) = self.groups.get_mut(&name).and_then(|group| group.consumer.as_mut()) else { return };
        let Some(offset) = offset else { return group.revert(&state) };
        if error != ErrorCode::None {
            group.is_unwritten = true;
            return;
        }

        let outdated = group.snapshot_index(&state).unwrap_or(0);
        group.snapshots.drain(..outdated);
        observe_membership(
            host.ctx,
            &name,
            MembershipEvent::Committed { leader_epoch, offset, state: Arc::clone(&state) },
        );
        if state.state() == GroupState::Stable && state.epoch > group.settled {
            group.settled = state.epoch;
            let assignment = state.members.iter().map(|(id, member)| (*id, member.assignment())).collect();
            host.ctx.observe(Observation::GroupAssigned { group: name, generation: state.epoch, assignment });
        }
    }
}

fn session_timeout(config: &BrokerConfig) -> Span {
    Span::from_ms(config.group_consumer_session_timeout_ms.into())
}
