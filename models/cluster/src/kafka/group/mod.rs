//! `GroupCoordinator` and `GroupMetadataManager`: a broker's part as coordinator of consumer groups (classic protocol).
//!
//! A group belongs to the leader of one partition of `__consumer_offsets`. What has to outlast the coordinator, generations
//! and committed offsets, is appended to that partition's log with `acks=all` through the ordinary replica; everything
//! else is memory, lost with the process and unloaded when leadership goes. [`load`] follows leadership, [`join`] and
//! [`sync`] are the rebalance, [`expiry`] what time alone does, [`offsets`] commits and fetches. Since 4.0 the
//! protocol is the same, but writes follow the rules of [`runtime`].
//!
//! Not modelled: static membership, transactional commits, cooperative rebalancing, expiry of offsets, `group.max.size`.

mod expiry;
mod join;
mod load;
mod offsets;
mod runtime;
mod state;
mod sync;
#[cfg(test)]
mod tests;

pub use faultline_types::kafka::group::{messages, offsets_partition};

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::defect::Defects;
use faultline_types::id::{Group, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use self::load::{Load, Role};
use self::messages::{CoordinatorRecord, GroupRequest, GroupResponse, Membership, OffsetCommit, Position};
use self::runtime::{Reply, Runtime};
use self::state::GroupMetadata;
use super::Timer as KafkaTimer;
use super::broker::BrokerTimer;
use super::config::BrokerConfig;
use super::metadata_cache::MetadataCache;
use super::protocol::{ErrorCode, Origin, Response};
use super::replica::{CoordinatorEvent, ReplicaManager};
use crate::world::{Ctx, Timer};

/// What the coordinator works with while it handles something: the broker's own replicas, and the world.
#[derive(Debug)]
pub struct Host<'a, 'c> {
    /// The world.
    pub ctx: &'a mut Ctx<'c>,
    /// Where records are kept.
    pub replicas: &'a mut ReplicaManager,
    /// What the broker knows of the cluster.
    pub cache: &'a MetadataCache,
}

impl Host<'_, '_> {
    fn respond(&mut self, origin: Origin, response: GroupResponse) {
        self.replicas.answers().send(self.ctx, origin, Response::Group(response));
    }
}

/// What follows when records are appended, or when that failed.
#[derive(Clone, Debug, Hash)]
enum Pending {
    /// Positions are kept: the member hears of it, unless its request has timed out.
    Commit { origin: Option<Origin>, commit: OffsetCommit },
    /// The leader's assignment is stored: everybody gets its share.
    Assignment { group: Group, generation: i32, shares: messages::Assignment },
    /// The group is empty; nobody waits.
    Nothing,
}

/// Appends that are not answered.
#[derive(Clone, Debug, Default, Hash)]
struct Appends {
    last: u64,
    pending: BTreeMap<u64, Pending>,
    /// Set since 4.0.
    runtime: Option<Runtime>,
}

impl Appends {
    /// `GroupMetadataManager.appendForGroup`: `offsets.commit.required.acks` is -1. Since 4.0, `CoordinatorContext.append`.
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
            host.replicas.append_for_runtime(host.ctx, host.cache, partition, records, self.last);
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
    /// Per partition the largest leader epoch under which it was loaded or unloaded (KAFKA-10614).
    epochs: BTreeMap<u16, i32>,
    partitions: BTreeMap<u16, Role>,
    loads: BTreeMap<u64, Load>,
    last_load: u64,
    groups: BTreeMap<Group, GroupMetadata>,
    appends: Appends,
    /// For when the timer is set.
    armed: Option<Instant>,
}

impl GroupCoordinator {
    /// A coordinator of nothing yet.
    pub fn new(config: Arc<BrokerConfig>, defects: Defects) -> Self {
        Self {
            config,
            defects,
            epochs: BTreeMap::new(),
            partitions: BTreeMap::new(),
            loads: BTreeMap::new(),
            last_load: 0,
            groups: BTreeMap::new(),
            appends: Appends::default(),
            armed: None,
        }
    }

    /// The same with the write rules of Kafka 4.0 and later.
    #[must_use]
    pub(in crate::kafka) fn with_runtime(mut self) -> Self {
        self.appends.runtime = Some(Runtime::default());
        self
    }

    /// The partition of `__consumer_offsets` that a group belongs to.
    pub fn partition_of(&self, group: &Group) -> TopicPartition {
        offsets_partition(group, self.config.offsets_topic_num_partitions)
    }

    /// Handles a request other than FindCoordinator. The answer may come with a later input.
    pub fn handle(&mut self, host: &mut Host<'_, '_>, origin: Origin, request: GroupRequest) {
        match request {
            GroupRequest::FindCoordinator { .. } => {
                host.respond(origin, GroupResponse::Coordinator(Err(ErrorCode::InvalidRequest)));
            }
            GroupRequest::Join(join) => self.join(host, origin, join),
            GroupRequest::Sync(sync) => self.sync(host, origin, sync),
            GroupRequest::Heartbeat(membership) => {
                match self.heartbeat(host, &membership).err().unwrap_or(ErrorCode::None) {
                    result @ (ErrorCode::None | ErrorCode::RebalanceInProgress) => {
                        self.reply(host, origin, membership.group, Reply::Heartbeat(result));
                    }
                    // A request that fails validation waits for nothing.
                    error => host.respond(origin, GroupResponse::Heartbeat(error)),
                }
            }
            GroupRequest::Leave { group, member } => match self.leave(host, &group, member) {
                Ok(()) => self.reply(host, origin, group, Reply::Leave),
                Err(error) => host.respond(origin, GroupResponse::Leave(error)),
            },
            GroupRequest::FetchStable { group, partitions } => {
                self.reply(host, origin, group, Reply::Fetch(partitions));
            }
            GroupRequest::Commit(commit) => self.commit(host, origin, commit),
            GroupRequest::Fetch { group, partitions } => {
                let answer = self.fetch(host, &group, &partitions);
                host.respond(origin, GroupResponse::Fetch(answer));
            }
        }
        self.arm(host.ctx);
    }

    /// Something happened to the broker's replicas that concerns coordinators.
    pub fn on_event(&mut self, host: &mut Host<'_, '_>, event: CoordinatorEvent) {
        match event {
            CoordinatorEvent::Elected { partition, leader_epoch } => self.elected(host, partition, leader_epoch),
            CoordinatorEvent::Resigned { partition, leader_epoch } => self.resigned(host, partition, leader_epoch),
            CoordinatorEvent::Read { load } => self.loaded(host, load),
            CoordinatorEvent::Appended { append, error, base_offset } => {
                self.appended(host, append, error, base_offset);
            }
        }
        self.arm(host.ctx);
    }

    /// The coordinator's timer fired.
    pub fn on_timer(&mut self, host: &mut Host<'_, '_>) {
        self.armed = None;
        self.expire_writes(host);
        self.expire(host);
        self.arm(host.ctx);
    }

    /// `validateGroupStatus`: whether this broker coordinates the group.
    fn check(&self, group: &Group) -> Result<(), ErrorCode> {
        match self.partitions.get(&self.partition_of(group).partition) {
            Some(Role::Owned { .. }) => Ok(()),
            Some(Role::Loading) => Err(ErrorCode::CoordinatorLoadInProgress),
            None => Err(ErrorCode::NotCoordinator),
        }
    }

    /// The leader epoch under which the group's partition was loaded.
    fn epoch_of(&self, group: &Group) -> i32 {
        match self.partitions.get(&self.partition_of(group).partition) {
            Some(Role::Owned { leader_epoch }) => *leader_epoch,
            Some(Role::Loading) | None => -1,
        }
    }

    fn appended(&mut self, host: &mut Host<'_, '_>, append: u64, error: ErrorCode, base_offset: Option<u64>) {
        match self.appends.pending.remove(&append) {
            Some(Pending::Commit { origin, commit }) => self.committed(host, origin, &commit, error, base_offset),
            Some(Pending::Assignment { group, generation, shares }) => {
                self.assignment_stored(host, &group, generation, &shares, error);
            }
            Some(Pending::Nothing) | None => {}
        }
        self.release(host, append, error);
    }

    /// One timer for all deadlines. Heartbeats move deadlines away, not the timer: it looks again when it fires.
    fn arm(&mut self, ctx: &mut Ctx<'_>) {
        let write = self.appends.runtime.as_ref().and_then(Runtime::next_deadline);
        let Some(first) = self.groups.values().filter_map(GroupMetadata::next_deadline).chain(write).min() else {
            return;
        };
        if self.armed.is_none_or(|armed| first < armed) {
            self.armed = Some(first);
            let after = first.max(ctx.now) - ctx.now;
            ctx.set_timer(after, Timer::Kafka(KafkaTimer::Broker(BrokerTimer::GroupExpiry)));
        }
    }
}

/// Reports a group's state.
fn observe_state(ctx: &mut Ctx<'_>, config: &BrokerConfig, name: &Group, group: &GroupMetadata) {
    ctx.observe(Observation::GroupState {
        partition: offsets_partition(name, config.offsets_topic_num_partitions),
        group: name.clone(),
        state: group.state(),
        generation: group.generation,
        members: group.members.len() as u32,
    });
}

/// Reports a sign of life.
fn observe_heard(ctx: &mut Ctx<'_>, membership: &Membership) {
    let Membership { group, member, generation } = membership.clone();
    ctx.observe(Observation::MemberHeard { group, member, generation, clock: ctx.now });
}

/// The positions without their epochs, for observers.
fn offsets_of(positions: &[(TopicPartition, Position)]) -> Arc<[(TopicPartition, u64)]> {
    positions.iter().map(|(partition, position)| (*partition, position.offset)).collect()
}
