//! Invariants on consumer groups and committed offsets. [`GroupInvariants`] passes every
//! group observation to each of them.

pub(super) mod client_alive;
pub(super) mod commit_durable;
pub(super) mod committed_state;
pub(super) mod consume;
pub(super) mod coordinator_unique;
pub(super) mod exclusive;
pub(super) mod generation_fence;
pub(super) mod group_no_loss;
pub(super) mod group_stable;
pub(super) mod handover;
pub(super) mod member_fencing;
pub(super) mod no_silent_skip;
pub(super) mod offset_retained;
pub(super) mod overlap_bound;
pub(super) mod revoke_committed;
pub(super) mod static_members;
pub(super) mod sticky;

use self::commit_durable::CommitDurable;
use self::committed_state::CommittedState;
use self::consume::Consume;
use self::coordinator_unique::CoordinatorUnique;
use self::exclusive::Exclusive;
use self::generation_fence::GenerationFence;
use self::group_no_loss::GroupNoLoss;
use self::group_stable::GroupStable;
use self::handover::Handover;
use self::member_fencing::MemberFencing;
use self::no_silent_skip::NoSilentSkip;
pub(crate) use self::no_silent_skip::Read;
use self::overlap_bound::OverlapBound;
use self::revoke_committed::RevokeCommitted;
use self::static_members::StaticMembers;
use self::sticky::Sticky;
use crate::check_log::{CheckLog, Permit};
use crate::config::Roster;
use crate::recovery::conditions::Conditions;
use crate::views::Views;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

/// The topics that each group's members have subscribed to.
#[derive(Clone, Debug, Default)]
struct Subscriptions(ChunkedMap<Group, ChunkedSet<Topic>>);

impl Subscriptions {
    /// Returns whether a partition exists and the group must read it. Without an observed subscription, a group must
    /// read all of the workload's topics.
    fn includes(&self, group: &Group, partition: usize, views: Views<'_>) -> bool {
        let topic = views.roster.name(partition).topic;
        let is_subscribed = self.0.get(group).is_none_or(|topics| topics.contains(&topic));
        is_subscribed && !topic.is_internal() && views.store.is_live(partition)
    }
}

/// All consumer group invariants.
#[derive(Clone, Debug)]
pub(super) struct GroupInvariants {
    /// The group that each process subscribed with.
    groups: Vec<Option<Group>>,
    subscriptions: Subscriptions,
    commit_durable: CommitDurable,
    generation_fence: GenerationFence,
    exclusive: Exclusive,
    committed_state: CommittedState,
    handover: Handover,
    sticky: Sticky,
    static_members: StaticMembers,
    revoke_committed: RevokeCommitted,
    overlap_bound: OverlapBound,
    no_silent_skip: NoSilentSkip,
    coordinator_unique: CoordinatorUnique,
    member_fencing: MemberFencing,
    group_no_loss: GroupNoLoss,
    group_stable: GroupStable,
    consume: Consume,
}

impl GroupInvariants {
    pub(super) fn new(roster: &Roster) -> Self {
        Self {
            groups: vec![None; roster.config.processes.len()],
            subscriptions: Subscriptions::default(),
            commit_durable: CommitDurable::default(),
            generation_fence: GenerationFence::default(),
            exclusive: Exclusive::default(),
            committed_state: CommittedState::default(),
            handover: Handover::default(),
            sticky: Sticky::default(),
            static_members: StaticMembers::default(),
            revoke_committed: RevokeCommitted::default(),
            overlap_bound: OverlapBound::default(),
            no_silent_skip: NoSilentSkip::new(roster),
            coordinator_unique: CoordinatorUnique::default(),
            member_fencing: MemberFencing::default(),
            group_no_loss: GroupNoLoss::default(),
            group_stable: GroupStable::default(),
            consume: Consume::new(roster),
        }
    }

    pub(super) fn add_partition(&mut self) {
        self.no_silent_skip.add_partition();
        self.consume.add_partition();
    }

    /// Records that a partition was added or deleted.
    pub(super) fn on_partition_changed(&mut self, partition: TopicPartition, at: Instant) {
        self.group_stable.on_partition_changed(partition, at);
        self.sticky.on_partition_changed();
    }

    /// Returns the group of a consumer.
    pub(super) fn group_of(&self, process: ProcessId) -> Option<&Group> {
        self.groups.get(usize::from(process.0))?.as_ref()
    }

    /// Returns the offset up to which a consumer's group has read the partition with this index.
    pub(super) fn read_to(&self, process: ProcessId, partition: usize) -> Option<u64> {
        self.consume.read_to(self.group_of(process)?, partition)
    }

    /// Handles a group observation.
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        if let Observation::Subscribe { group, topics } = what
            && let Some(slot) = self.groups.get_mut(usize::from(views.process.0))
        {
            *slot = Some(group.clone());
            self.subscriptions.0.entry(group.clone()).or_default().extend(topics.iter());
        }
        self.commit_durable.observe(what, views, check_log);
        self.generation_fence.observe(what, views, check_log);
        self.exclusive.observe(what, views, check_log);
        self.committed_state.observe(what, views, check_log);
        self.handover.observe(what, views, check_log);
        self.sticky.observe(what, views, check_log);
        self.static_members.observe(what, views, check_log);
        self.revoke_committed.observe(what, views, check_log);
        client_alive::observe(what, views, check_log);
        offset_retained::observe(what, views, check_log);
        self.overlap_bound.observe(what, views, check_log);
        self.no_silent_skip.observe(what, views);
        self.coordinator_unique.observe(what, views, check_log);
        self.member_fencing.observe(what, views, check_log);
        self.group_no_loss.observe(what, views, check_log);
        self.group_stable.observe(what, views);
    }

    /// Handles a transactional batch that a leader has appended.
    pub(super) fn on_logged(&mut self, partition: TopicPartition, batch: &RecordBatch) {
        if partition.topic == Topic::CONSUMER_OFFSETS {
            self.commit_durable.on_logged(partition, batch);
        }
    }

    /// Handles a poll by any consumer from the partition with this index.
    pub(super) fn on_poll(&mut self, partition: usize, read: Read<'_>, views: Views<'_>, check_log: &mut CheckLog) {
        let previous_offset = self.no_silent_skip.on_poll(partition, read, views, check_log);
        let Some(group) = self.groups.get(usize::from(views.process.0)).and_then(Option::as_ref) else { return };
        let base_offset = read.base_offset;
        let end = read.end();
        let name = views.roster.name(partition);
        self.group_no_loss.on_poll(group, partition, previous_offset.unwrap_or(base_offset).min(base_offset), end);
        self.overlap_bound.on_poll(group, name, views, check_log);
        self.consume.on_poll(group, partition, end, views);
    }

    /// Handles the records of a poll that reached the application, unlike markers and aborted records.
    pub(super) fn on_delivered(&mut self, process: ProcessId, partition: usize, offsets: std::ops::Range<u64>) {
        self.revoke_committed.on_poll(process, partition, offsets);
    }

    /// Returns the number of records that groups have yet to read where they have not caught up.
    pub(super) fn backlog(&self, views: Views<'_>) -> u64 {
        self.consume.backlog(&self.subscriptions, views)
    }

    /// Records that a partition has acknowledged all offsets below `end`.
    pub(super) fn on_ack(&mut self, partition: usize, end: u64, at: Instant) {
        self.consume.on_ack(partition, end, at);
    }

    /// Records a position reset that was reported to the consumer.
    pub(super) fn on_reset(&mut self, partition: usize, from: u64, to: u64, process: ProcessId) {
        self.no_silent_skip.on_reset(partition, to, process);
        if to < from {
            self.revoke_committed.on_rewind(process);
        }
        if let Some(group) = self.groups.get(usize::from(process.0)).and_then(Option::as_ref) {
            self.group_no_loss.on_reset(group, partition, from, to);
        }
    }

    /// Records the leader of a partition in this epoch.
    pub(super) fn on_leader(&mut self, partition: TopicPartition, leader_epoch: i32, process: ProcessId) {
        if partition.topic == Topic::CONSUMER_OFFSETS {
            self.group_stable.on_leader(partition, leader_epoch, process);
        }
    }

    /// Drops the state of a process that went down.
    pub(super) fn on_down(&mut self, process: ProcessId, at: Instant) {
        self.no_silent_skip.forget(process);
        self.overlap_bound.forget(process);
        self.handover.forget(process);
        self.sticky.forget(process);
        self.group_stable.on_down(process, at);
        self.generation_fence.forget(process);
        self.member_fencing.forget(process);
    }

    /// Marks the start of the recovery phase.
    pub(super) fn recovery_begins(&mut self, now: Instant) {
        self.consume.recovery_begins(now);
    }

    /// Reports the unmet conditions of L-GROUP-STABLE.
    pub(super) fn unstable(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        self.group_stable.unmet(&self.subscriptions, views, unmet);
    }

    /// Reports the unmet conditions of L-CONSUME.
    pub(super) fn behind(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        self.consume.unmet(&self.subscriptions, views, unmet);
    }
}

/// Returns the reason, if any, for which a group's offsets partition has lost committed records.
fn lost_group_records(group: &Group, views: Views<'_>) -> Option<Permit> {
    views.preconditions.loss(views.roster.partition(views.roster.config.offsets_partition(group))?)
}

/// A group and a partition that it reads.
type GroupPartition = (Group, TopicPartition);
