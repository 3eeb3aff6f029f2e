//! `GroupCoordinator` and `GroupMetadataManager`: the broker's coordinator for consumer groups.
//!
//! A group is coordinated by the leader of one partition of `__consumer_offsets`. Generations and committed offsets
//! must outlive the coordinator, so they are appended to that partition with `acks=all` through the ordinary replica.
//! All other state is in memory: it is lost with the process and unloaded when leadership moves. `load` follows
//! leadership, `join` and `sync` implement the rebalance, `expiry` handles timeouts, and `offsets` handles
//! commits and fetches. Since 4.0 writes follow the rules of `runtime`, and a group may use the protocol in
//! `consumer` instead of the classic one.
//!
//! Not modelled: `group.max.size`.

mod admin;
pub(in crate::kafka) mod assignor;
mod consumer;
mod expiry;
mod join;
mod late_unload;
mod load;
mod offset_delete;
mod offsets;
mod retention;
mod runtime;
mod state;
mod static_members;
mod sync;
#[cfg(test)]
mod tests;
pub mod trace;
mod transactions;
mod waits;

pub use faultline_types::kafka::group::{config, events, messages, offsets_partition};

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defects;
use faultline_types::id::{Group, Topic, TopicId, TopicPartition};
use faultline_types::kafka::group::consumer::ConsumerGroupState;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::kraft::rules::Rules;
use faultline_types::kafka::transaction::messages::Marker;
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use self::load::{Load, Role};
use self::messages::{CoordinatorRecord, GroupRequest, GroupResponse, Membership, OffsetCommit, Position};
use self::runtime::{NO_CLIENT, Reply, Runtime};
use self::state::GroupMetadata;
use self::trace::Event;
use super::Timer as KafkaTimer;
use super::broker::BrokerTimer;
use super::config::BrokerConfig;
use super::metadata_cache::MetadataCache;
use super::protocol::{ErrorCode, Origin, Response};
use super::replica::{CoordinatorEvent, ReplicaManager};
use crate::messages::{Ctx, Timer};

/// The parts of the broker that the coordinator uses while it handles an input.
#[derive(Debug)]
pub struct Host<'a, 'c> {
    /// The process context.
    pub ctx: &'a mut Ctx<'c>,
    /// The replicas that store the coordinator's records.
    pub replicas: &'a mut ReplicaManager,
    /// The broker's metadata cache.
    pub cache: &'a MetadataCache,
}

impl Host<'_, '_> {
    fn respond(&mut self, origin: Origin, response: GroupResponse) {
        if origin != NO_CLIENT {
            self.replicas.answers().send(self.ctx, origin, Response::Group(response));
        }
    }
}

/// The action to take when an append completes or fails.
#[derive(Clone, Debug, Hash)]
enum Pending {
    /// Respond to an offset commit, unless the request has already timed out. `is_partial` is set if it also named
    /// partitions that do not exist.
    Commit { origin: Option<Origin>, commit: OffsetCommit, is_partial: bool },
    /// Send each member its part of the leader's assignment.
    Assignment { group: Group, generation: i32, assignments: messages::Assignment },
    /// Answer the JoinGroup of a static member that has taken over its instance's membership.
    StaticJoin(static_members::Takeover),
    /// Report the state of a KIP-848 group as committed.
    ConsumerGroup(Arc<ConsumerGroupState>),
    /// Apply or drop a transaction's offsets in this partition.
    Marker(TopicPartition, Marker),
    /// Serve this partition's offsets from memory, now that its loaded log is committed.
    Load(u16),
    /// No action: no request waits for the records.
    Nothing,
}

/// Appends in progress.
#[derive(Clone, Debug, Default, Hash)]
struct Appends {
    last: u64,
    pending: ChunkedMap<u64, Pending>,
    /// Set since 4.0.
    runtime: Option<Runtime>,
}

impl Appends {
    /// `GroupMetadataManager.appendForGroup`: `offsets.commit.required.acks` is -1. Since 4.0,
    /// `CoordinatorContext.append`.
    fn append(
        &mut self,
        host: &mut Host<'_, '_>,
        config: &BrokerConfig,
        partition: TopicPartition,
        records: Arc<[CoordinatorRecord]>,
        pending: Pending,
    ) {
        self.last += 1;
        self.pending.insert(self.last, pending);
        let timeout = write_timeout(config);
        if let Some(runtime) = &mut self.runtime {
            runtime.written(partition, self.last, host.ctx.now + timeout);
            runtime.append(host, partition, records, self.last);
        } else {
            host.replicas.append_for_coordinator(host.ctx, host.cache, partition, records, timeout, self.last);
        }
    }
}

fn write_timeout(config: &BrokerConfig) -> Span {
    Span::from_ms(config.offsets_commit_timeout_ms.into())
}

/// The groups that a broker coordinates.
#[derive(Clone, Debug, Hash)]
pub struct GroupCoordinator {
    config: Arc<BrokerConfig>,
    defects: Defects,
    /// The highest leader epoch at which each partition was loaded or unloaded (KAFKA-10614).
    epochs: ChunkedMap<u16, i32>,
    partitions: ChunkedMap<u16, Role>,
    loads: ChunkedMap<u64, Load>,
    last_load: u64,
    groups: ChunkedMap<Group, GroupMetadata>,
    appends: Appends,
    /// The offsets of open transactions, by partition.
    pending_offsets: ChunkedMap<u16, transactions::PendingOffsets>,
    /// The deleted topics whose offsets have been removed.
    deleted_topics: ChunkedSet<(Topic, TopicId)>,
    /// The time for which the timer is set.
    armed: Option<Instant>,
    /// The time at which the coordinator started or last scanned for expired offsets.
    last_scan: Option<Instant>,
}

impl GroupCoordinator {
    /// Creates a coordinator without any groups.
    pub fn new(config: Arc<BrokerConfig>, defects: Defects) -> Self {
        Self {
            config,
            defects,
            epochs: ChunkedMap::new(),
            partitions: ChunkedMap::new(),
            loads: ChunkedMap::new(),
            last_load: 0,
            groups: ChunkedMap::new(),
            appends: Appends::default(),
            pending_offsets: ChunkedMap::new(),
            deleted_topics: ChunkedSet::new(),
            armed: None,
            last_scan: None,
        }
    }

    /// Switches to the coordinator of Kafka 4.0 and later. `thread_delay` is its threads' longest wait for a core.
    #[must_use]
    pub(in crate::kafka) fn with_runtime(mut self, rules: Rules, thread_delay: Span) -> Self {
        self.appends.runtime = Some(Runtime::new(&self.config, rules, thread_delay));
        self
    }

    /// Returns the partition of `__consumer_offsets` that a group belongs to.
    pub fn partition_of(&self, group: &Group) -> TopicPartition {
        offsets_partition(group, self.config.offsets_topic_num_partitions)
    }

    /// Handles a request other than FindCoordinator. The response may be sent on a later input.
    pub fn handle(&mut self, host: &mut Host<'_, '_>, origin: Origin, request: GroupRequest) {
        let traced = trace::has_listener().then(|| request.clone());
        self.report_fenced_instance(host, &request);
        match request {
            GroupRequest::FindCoordinator { .. } => {
                host.respond(origin, GroupResponse::Coordinator(Err(ErrorCode::InvalidRequest)));
            }
            GroupRequest::ConsumerHeartbeat(request) => self.consumer_heartbeat(host, origin, request),
            GroupRequest::Join(join) => self.join(host, origin, join),
            GroupRequest::Sync(sync) => self.sync(host, origin, sync),
            GroupRequest::Heartbeat(membership) => {
                match self.heartbeat(host, &membership).err().unwrap_or(ErrorCode::None) {
                    result @ (ErrorCode::None | ErrorCode::RebalanceInProgress) => {
                        self.reply(host, origin, membership.group, Reply::Heartbeat(result));
                    }
                    // A request that fails validation is answered immediately, without waiting for earlier writes.
                    error => host.respond(origin, GroupResponse::Heartbeat(error)),
                }
            }
            GroupRequest::Leave { group, member } => match self.leave(host, &group, member) {
                Ok(()) => self.reply(host, origin, group, Reply::Leave(ErrorCode::None)),
                // An unknown member is an entry of a successful response, which waits like any other.
                Err(error @ ErrorCode::UnknownMemberId) if self.groups.contains_key(&group) => {
                    self.reply(host, origin, group, Reply::Leave(error));
                }
                Err(error) => host.respond(origin, GroupResponse::Leave(error)),
            },
            GroupRequest::FetchStable { group, partitions } => {
                self.fetch_stable(host, origin, group, partitions);
            }
            GroupRequest::FetchAll(group) => {
                let partitions = self.groups.get(&group).map(|known| known.offsets.keys().copied().collect());
                self.fetch_stable(host, origin, group, partitions.unwrap_or_default());
            }
            GroupRequest::Describe(group) => {
                host.respond(origin, GroupResponse::Describe(self.describe(group.as_ref())));
            }
            GroupRequest::Delete(group) => match self.delete(host, &group) {
                Ok(()) => self.reply(host, origin, group, Reply::Delete),
                Err(error) => host.respond(origin, GroupResponse::Delete(error)),
            },
            GroupRequest::Commit(commit) => self.commit(host, origin, commit),
            GroupRequest::Fetch { group, partitions } => {
                let answer = self.fetch(host, &group, &partitions);
                host.respond(origin, GroupResponse::Fetch(answer));
            }
        }
        self.arm(host.ctx);
        if let Some(request) = &traced {
            self.trace(host, &Event::Request(origin, request));
        }
    }

    /// Handles a coordinator event from the replica manager.
    pub fn on_event(&mut self, host: &mut Host<'_, '_>, event: CoordinatorEvent) {
        if self.defers(host, event) {
            return self.arm(host.ctx);
        }
        match event {
            CoordinatorEvent::Elected { partition, leader_epoch } => self.elected(host, partition, leader_epoch),
            CoordinatorEvent::Resigned { partition, leader_epoch } => {
                self.resigned(host, partition, leader_epoch);
                self.trace(host, &Event::Resigned(partition, leader_epoch));
            }
            CoordinatorEvent::Read { load } => self.loaded(host, load),
            CoordinatorEvent::Appended { append, error, base_offset } => {
                if error == ErrorCode::None {
                    self.complete_earlier(host, append);
                }
                self.appended(host, append, error, base_offset);
                if base_offset.is_none() {
                    self.trace(host, &Event::Refused(error));
                }
            }
        }
        self.arm(host.ctx);
    }

    /// Handles the coordinator's timer.
    pub fn on_timer(&mut self, host: &mut Host<'_, '_>) {
        self.armed = None;
        self.run_due_unloads(host);
        // After a pause, several deadlines have passed. An earlier one may cancel or postpone a later one.
        while let Some(due) = self.next_deadline().filter(|due| *due <= host.ctx.now) {
            self.expire_writes(host, due);
            self.expire(host, due);
        }
        self.arm(host.ctx);
        self.trace(host, &Event::Timer);
    }

    /// Returns whether this is the coordinator of Kafka 4.0 and later.
    pub(in crate::kafka) fn has_runtime(&self) -> bool {
        self.appends.runtime.is_some()
    }

    /// Returns whether this is the coordinator of the release line 4.`minor` or of a later one.
    fn is_since_4(&self, minor: u8) -> bool {
        let line = MetadataVersion { major: 4, minor };
        self.appends.runtime.as_ref().is_some_and(|runtime| runtime.rules.supported_version >= line)
    }

    /// `validateGroupStatus`: checks that this broker coordinates the group.
    fn check(&self, group: &Group) -> Result<(), ErrorCode> {
        match self.partitions.get(&self.partition_of(group).partition) {
            Some(Role::Owned { .. }) => Ok(()),
            Some(Role::Loading) => Err(ErrorCode::CoordinatorLoadInProgress),
            None => Err(ErrorCode::NotCoordinator),
        }
    }

    /// Returns the leader epoch at which the group's partition was loaded.
    fn epoch_of(&self, group: &Group) -> i32 {
        match self.partitions.get(&self.partition_of(group).partition) {
            Some(Role::Owned { leader_epoch }) => *leader_epoch,
            Some(Role::Loading) | None => -1,
        }
    }

    fn appended(&mut self, host: &mut Host<'_, '_>, append: u64, error: ErrorCode, base_offset: Option<u64>) {
        self.finish(host, append, error, base_offset);
        self.release(host, append, error);

        let Some(runtime) = &mut self.appends.runtime else { return };
        for (next, distance) in runtime.take_batched(append) {
            self.appended(host, next, error, base_offset.map(|base| base + distance));
        }
    }

    /// Takes the action that is pending for an append.
    fn finish(&mut self, host: &mut Host<'_, '_>, append: u64, error: ErrorCode, base_offset: Option<u64>) {
        match self.appends.pending.remove(&append) {
            Some(Pending::Commit { origin, commit, is_partial }) => {
                let error = match self.committed(host, &commit, error, base_offset) {
                    ErrorCode::None if is_partial => ErrorCode::UnknownTopicOrPartition,
                    error => error,
                };
                if let Some(origin) = origin {
                    host.respond(origin, GroupResponse::Commit(error));
                }
            }
            Some(Pending::Assignment { group, generation, assignments }) => {
                self.assignment_stored(host, &group, generation, &assignments, error);
            }
            Some(Pending::StaticJoin(takeover)) => self.takeover_stored(host, takeover, error),
            Some(Pending::ConsumerGroup(state)) => {
                self.consumer_group_stored(host, state, error, base_offset);
            }
            Some(Pending::Marker(partition, marker)) => {
                if let Some(offset) = base_offset {
                    self.complete_transaction(partition, marker.producer.id, marker.outcome, offset);
                }
            }
            Some(Pending::Load(partition)) => {
                if let Some(runtime) = &mut self.appends.runtime {
                    runtime.uncommitted_logs.remove(&partition);
                }
            }
            Some(Pending::Nothing) | None => {}
        }
    }

    /// Reports that a group is gone. Its uncommitted states must not be taken for those of a new group of that name.
    fn observe_deletion(&mut self, host: &mut Host<'_, '_>, name: &Group) {
        self.appends
            .pending
            .retain(|_, pending| !matches!(pending, Pending::ConsumerGroup(state) if state.group == *name));
        host.ctx.observe(Observation::GroupDeleted { group: name.clone() });
    }

    fn next_deadline(&self) -> Option<Instant> {
        let write = self.appends.runtime.as_ref().and_then(Runtime::next_deadline);
        self.groups.values().filter_map(GroupMetadata::next_deadline).chain(write).min()
    }

    /// Sets one timer for the earliest deadline. Heartbeats postpone deadlines but not the timer, which rechecks them
    /// when it fires.
    fn arm(&mut self, ctx: &mut Ctx<'_>) {
        let Some(first) = self.next_deadline() else { return };
        if self.armed.is_none_or(|armed| first < armed) {
            self.armed = Some(first);
            let after = first.max(ctx.now) - ctx.now;
            ctx.set_timer(after, Timer::Kafka(KafkaTimer::Broker(BrokerTimer::GroupExpiry)));
        }
    }
}

/// Reports a group's state.
fn observe_state(ctx: &mut Ctx<'_>, config: &BrokerConfig, name: &Group, group: &GroupMetadata) {
    let classic = (group.generation, group.members.len());
    let (generation, members) = group.consumer.as_ref().map_or(classic, |it| (it.state.epoch, it.state.members.len()));
    ctx.observe(Observation::GroupState {
        partition: offsets_partition(name, config.offsets_topic_num_partitions),
        group: name.clone(),
        state: group.state(),
        generation,
        members: members as u32,
    });
}

fn observe_membership(ctx: &mut Ctx<'_>, group: &Group, event: MembershipEvent) {
    ctx.observe(Observation::Membership { group: group.clone(), event: Box::new(event) });
}

/// Reports that a member's session was renewed.
fn observe_session_renewed(ctx: &mut Ctx<'_>, membership: &Membership) {
    let Membership { group, member, generation, .. } = membership.clone();
    ctx.observe(Observation::MemberHeard { group, member, generation, clock: ctx.now });
}

/// Strips the leader epochs from committed offsets, for observations.
fn offsets_of(positions: &[(TopicPartition, Position)]) -> Arc<[(TopicPartition, u64)]> {
    positions.iter().map(|(partition, position)| (*partition, position.offset)).collect()
}
