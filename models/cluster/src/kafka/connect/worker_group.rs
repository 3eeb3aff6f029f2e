//! The group of a flow's workers, which decides the task assignment (`WorkerCoordinator`, `AbstractCoordinator`).
//!
//! Tasks keep running during a rebalance. A worker that loses its coordinator and finds none within a heartbeat
//! interval revokes its own tasks. One that finds a coordinator in time resumes its heartbeats without a rebalance.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::IfSet;
use faultline_types::id::{BrokerId, Group, MemberId, Topic, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::assignor::{AssignmentInput, Assignor, Shares};
use super::job::{Job, Jobs};
use super::{ConnectConfig, MirrorConfig};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::ChannelLimits;
use crate::kafka::client::alarm::Alarm;
use crate::kafka::client::backoff::Backoff;
use crate::kafka::client::metadata::Metadata;
use crate::kafka::client::network::{Network, NetworkEvent, Node};
use crate::kafka::client::recovery::Recovery;
use crate::kafka::client::{ClientSpec, ClientTimer, Wake};
use crate::kafka::config::{ConsumerConfig, Strategy};
use crate::kafka::group::messages::{
    Assignment, GroupRequest, GroupResponse, JoinGroup, JoinRefused, Joined, Membership, Subscription, SyncGroup,
};
use crate::kafka::protocol::{ErrorCode, Request, Response};
use crate::messages::{Ctx, In, Timer};

/// `request.timeout.ms` of a worker.
const REQUEST_TIMEOUT: Span = Span::from_secs(40);
/// `retry.backoff.ms`.
const RETRY_BACKOFF: Span = Span::from_ms(100);
/// `metadata.max.age.ms`.
const METADATA_MAX_AGE: Span = Span::from_secs(300);
/// Time added to the rebalance timeout for a JoinGroup request (`JOIN_GROUP_TIMEOUT_LAPSE`).
const JOIN_LAPSE: Span = Span::from_secs(5);
/// The defaults of the Java clients.
const LIMITS: ChannelLimits = ChannelLimits {
    setup_timeout: Span::from_secs(10),
    setup_timeout_max: Span::from_secs(30),
    backoff: Span::from_ms(50),
    backoff_max: Span::from_secs(1),
    max_in_flight: 100,
    blocking: None,
};
/// Member metadata is opaque to the coordinator, so the model encodes tasks as partitions of this topic and uses an
/// arbitrary strategy as the protocol name.
const TASKS: Topic = Topic(0);
const PROTOCOL: Strategy = Strategy::Range;
/// Marks an assignment that revokes only jobs which the member never ran. Kafka's assignment lists the revoked jobs.
const REVOCATION: TopicPartition = TopicPartition { topic: Topic(1), partition: 0 };

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Unjoined,
    /// JoinGroup is in flight, with this correlation id.
    Joining(u32),
    /// SyncGroup is in flight, with this correlation id.
    Syncing(u32),
    Stable,
}

/// A worker's membership.
#[derive(Clone, Debug, Hash)]
pub(super) struct WorkerGroup {
    config: Arc<ConnectConfig>,
    group: Group,
    configured: Jobs,
    /// The version of the task configuration that the worker has read, and the one with which it joined last.
    config_version: u16,
    joined_version: u16,
    /// Whether the assignment predates the task configuration.
    is_outdated: bool,
    defects: Defects,
    network: Network,
    assignor: Assignor,
    started: bool,
    /// Whether the worker led the last generation that it joined.
    pub(super) is_leader: bool,
    stage: Stage,
    coordinator: Option<BrokerId>,
    /// The FindCoordinator request in flight.
    finding: Option<(Node, u32)>,
    member: Option<MemberId>,
    generation: Option<i32>,
    /// The last generation whose assignment was received.
    completed: Option<i32>,
    /// The generation of the last assignment if that revoked jobs, or else -1. Kafka's metadata lists those jobs.
    revoked_in: i32,
    /// The jobs assigned to this worker.
    assigned: Jobs,
    heartbeat: Option<u32>,
    heartbeat_due: Instant,
    /// The session counts as lost if no heartbeat succeeds by this time.
    session_until: Instant,
    /// The worker revokes its tasks if it has no coordinator by this time.
    revoke_tasks_at: Option<Instant>,
    /// Time of the rebalance scheduled for withheld tasks. `pending_rebalance_at` holds that time for an assignment
    /// that is still in flight.
    scheduled_rebalance_at: Option<Instant>,
    pending_rebalance_at: Option<Instant>,
    /// Whether this worker's last assignment, as leader, left out a task that mirrors records or offsets.
    has_unassigned_task: bool,
    not_before: Instant,
    alarm: Alarm,
}

impl WorkerGroup {
    /// Creates a worker that has not joined yet. It backs off and rebootstraps as the consumer `client` would.
    pub(super) fn new(
        client: ClientSpec<ConsumerConfig>,
        group: Group,
        config: Arc<ConnectConfig>,
        configured: Jobs,
    ) -> Self {
        let ClientSpec { number, config: like, bootstrap, defects, .. } = client;
        let backoff = Backoff::new(like.retry_backoff_ms, like.retry_backoff_max_ms);
        let metadata = Metadata::new(Arc::from([]), false, backoff, METADATA_MAX_AGE);
        let recovery = Recovery::new(like.metadata_recovery_strategy, like.metadata_recovery_rebootstrap_trigger_ms);
        Self {
            network: Network::new(number, bootstrap, LIMITS, REQUEST_TIMEOUT, metadata).recovering(recovery),
            config,
            group,
            configured,
            config_version: 0,
            joined_version: 0,
            is_outdated: false,
            defects,
            assignor: Assignor::default(),
            started: false,
            is_leader: false,
            stage: Stage::Unjoined,
            coordinator: None,
            finding: None,
            member: None,
            generation: None,
            completed: None,
            revoked_in: -1,
            assigned: Jobs::new(),
            heartbeat: None,
            heartbeat_due: Instant::ZERO,
            session_until: Instant::ZERO,
            revoke_tasks_at: None,
            scheduled_rebalance_at: None,
            pending_rebalance_at: None,
            has_unassigned_task: false,
            not_before: Instant::ZERO,
            alarm: Alarm::new(number, Wake::Group),
        }
    }

    /// Starts looking for the group coordinator.
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.started = true;
        self.network.start(ctx);
    }

    /// Returns the jobs that the worker should be running.
    pub(super) fn assigned(&self) -> &Jobs {
        &self.assigned
    }

    /// Adopts a new task configuration, which needs a rebalance (`DistributedHerder.processTaskConfigUpdates`).
    pub(super) fn reconfigure(&mut self, configured: Jobs, version: u16) {
        self.configured = configured;
        self.config_version = version;
        self.is_outdated = true;
        self.rejoin();
    }

    /// Returns whether tasks must wait for the rebalance that follows a reconfiguration.
    pub(super) fn is_outdated(&self) -> bool {
        self.is_outdated
    }

    /// Returns the time until which this worker, as leader, withholds a departed worker's tasks.
    pub(super) fn delayed_rebalance_until(&self) -> Option<Instant> {
        if self.has_unassigned_task { self.scheduled_rebalance_at } else { None }
    }

    /// Returns whether an input belongs to this client.
    pub(super) fn takes(&self, input: &In) -> bool {
        self.network.takes(input)
    }

    /// Handles an input. Must be followed by [`WorkerGroup::run`].
    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        let event = match input {
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, wake))), .. } => {
                return match wake {
                    Wake::Metadata => self.network.on_metadata_timer(),
                    Wake::Group => self.alarm.fired(),
                    _ => {}
                };
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                self.network.on_channel_timer(ctx, timer)
            }
            input => self.network.on_input(ctx, input),
        };
        self.on_network(ctx, event);
    }

    fn on_network(&mut self, ctx: &mut Ctx<'_>, event: NetworkEvent) {
        match event {
            NetworkEvent::Answer { from, correlation, response: Response::Group(response) } => {
                self.on_answer(ctx, from, correlation, response);
            }
            NetworkEvent::Lost { from, .. } => self.on_lost(ctx, from),
            NetworkEvent::Answer { .. }
            | NetworkEvent::Metadata { .. }
            | NetworkEvent::Rebootstrapped
            | NetworkEvent::Nothing => {}
        }
    }

    /// Gives up all jobs at a shutdown. The worker stays a member until it [leaves](Self::leave).
    pub(super) fn halt(&mut self) {
        self.assigned.clear();
        if self.stage != Stage::Stable {
            self.stage = Stage::Unjoined;
        }
    }

    /// Sends LeaveGroup if the coordinator is connected, and closes all connections.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        if let (Some(coordinator), Some(member)) = (self.coordinator, self.member)
            && self.network.ready_on(ctx, Node::Coordinator(coordinator))
        {
            let leave = GroupRequest::Leave { group: self.group.clone(), member };
            self.network.send(ctx, Node::Coordinator(coordinator), Request::Group(Box::new(leave)));
        }
        self.network.shut(ctx);
        self.alarm.cancel(ctx);
        self.assigned.clear();
        self.started = false;
    }

    /// Advances the membership. A worker whose tasks are `stopping` does not join until they have stopped.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>, stopping: bool) {
        if !self.started {
            return;
        }
        self.step(ctx, stopping);
        let events = self.network.poll(ctx);
        if !events.is_empty() {
            events.into_iter().for_each(|event| self.on_network(ctx, event));
            return self.run(ctx, stopping);
        }
        let sends_heartbeats = self.sends_heartbeats();
        let deadlines = [
            sends_heartbeats.then_some(self.session_until),
            sends_heartbeats.then_some(self.heartbeat_due),
            self.revoke_tasks_at,
            self.scheduled_rebalance_at,
            Some(self.not_before),
        ];
        if let Some(at) = deadlines.into_iter().flatten().filter(|at| *at > ctx.now).min() {
            self.alarm.at(ctx, at);
        }
    }

    fn step(&mut self, ctx: &mut Ctx<'_>, stopping: bool) {
        let now = ctx.now;
        if self.sends_heartbeats() && now >= self.session_until {
            self.lose_coordinator(ctx, true);
        }
        if self.scheduled_rebalance_at.is_some_and(|at| now >= at) {
            self.rejoin();
        }
        let Some(coordinator) = self.coordinator else {
            if self.revoke_tasks_at.take_if(|until| now >= *until).is_some() {
                self.assigned.clear();
                self.rejoin();
            }
            return self.find_coordinator(ctx);
        };
        let channel = Node::Coordinator(coordinator);
        if !self.network.ready_on(ctx, channel) {
            return;
        }
        if self.sends_heartbeats() && now >= self.heartbeat_due {
            self.heartbeat_due = now + MirrorConfig::ms(self.config.heartbeat_interval_ms);
            if let (None, Some(membership)) = (self.heartbeat, self.membership()) {
                let request = Request::Group(Box::new(GroupRequest::Heartbeat(membership)));
                self.heartbeat = Some(self.network.send(ctx, channel, request));
            }
        }
        if self.stage == Stage::Unjoined && !stopping && now >= self.not_before {
            self.join(ctx, channel);
        }
    }

    /// Returns whether the heartbeat thread is active; it is paused while the worker joins.
    fn sends_heartbeats(&self) -> bool {
        self.coordinator.is_some() && matches!(self.stage, Stage::Syncing(_) | Stage::Stable)
    }

    fn membership(&self) -> Option<Membership> {
        Some(Membership {
            group: self.group.clone(),
            member: self.member?,
            generation: self.generation?,
            instance: Default::default(),
        })
    }

    fn rejoin(&mut self) {
        if self.stage == Stage::Stable {
            self.stage = Stage::Unjoined;
        }
    }

    fn find_coordinator(&mut self, ctx: &mut Ctx<'_>) {
        if self.finding.is_some() || ctx.now < self.not_before {
            return;
        }
        // If no node is ready yet, the next channel event retries this.
        if let Some(node) = self.network.least_loaded_ready(ctx) {
            let request = Request::Group(Box::new(GroupRequest::FindCoordinator { group: self.group.clone() }));
            self.finding = Some((node, self.network.send(ctx, node, request)));
        }
    }

    /// `markCoordinatorUnknown`. The worker's thread notices the loss at the end of its poll, when the next heartbeat
    /// is due. It then looks for a coordinator for one heartbeat interval before it revokes its tasks. A worker that is
    /// joining looks indefinitely, and its tasks keep running.
    fn lose_coordinator(&mut self, ctx: &mut Ctx<'_>, disconnect: bool) {
        let Some(old) = self.coordinator.take() else { return };
        if disconnect {
            self.network.disconnect(ctx, Node::Coordinator(old));
        }
        if self.stage == Stage::Stable {
            let interval = MirrorConfig::ms(self.config.heartbeat_interval_ms);
            self.revoke_tasks_at = Some(self.heartbeat_due.max(ctx.now) + interval);
        } else {
            self.stage = Stage::Unjoined;
        }
        // `Heartbeat.failHeartbeat`: a heartbeat that was in flight is resent after the backoff.
        if self.heartbeat.take().is_some() {
            self.heartbeat_due = ctx.now + RETRY_BACKOFF;
        }
        self.pause(ctx);
    }

    fn pause(&mut self, ctx: &Ctx<'_>) {
        self.not_before = ctx.now + RETRY_BACKOFF;
    }

    fn join(&mut self, ctx: &mut Ctx<'_>, channel: Node) {
        let rebalance_timeout = MirrorConfig::ms(self.config.rebalance_timeout_ms);
        self.joined_version = self.config_version;
        let join = JoinGroup {
            group: self.group.clone(),
            member: self.member,
            session_timeout: MirrorConfig::ms(self.config.session_timeout_ms),
            rebalance_timeout,
            strategies: [PROTOCOL].into(),
            subscription: Subscription {
                // This makes the owned jobs part of the metadata, so that a revocation starts the next rebalance
                // (`IncrementalCooperativeConnectProtocol.serializeMetadata`).
                generation: IfSet(Some(self.revoked_in)),
                // Kafka's metadata has the offset in the configuration topic, so a change of it starts a rebalance too.
                topics: [Topic(self.config_version)].into(),
                owned: to_partitions(&self.assigned),
                encoded: Default::default(),
                instance: Default::default(),
            },
            is_direct: Default::default(),
        };
        let timeout = (rebalance_timeout + JOIN_LAPSE).max(REQUEST_TIMEOUT);
        let request = Request::Group(Box::new(GroupRequest::Join(join)));
        self.stage = Stage::Joining(self.network.send_within(ctx, channel, request, timeout));
    }

    fn on_lost(&mut self, ctx: &mut Ctx<'_>, from: Node) {
        if self.finding.take_if(|(node, _)| *node == from).is_some() {
            self.pause(ctx);
        }
        if self.coordinator.is_some_and(|id| Node::Coordinator(id) == from) {
            self.lose_coordinator(ctx, false);
        }
    }

    fn on_answer(&mut self, ctx: &mut Ctx<'_>, from: Node, correlation: u32, response: GroupResponse) {
        match response {
            GroupResponse::Coordinator(answer) if self.finding == Some((from, correlation)) => {
                self.finding = None;
                match answer {
                    Ok(coordinator) => {
                        self.coordinator = Some(coordinator);
                        self.revoke_tasks_at = None;
                        self.renew_session(ctx.now);
                    }
                    Err(_) => {
                        self.network.request_update();
                        self.pause(ctx);
                    }
                }
            }
            GroupResponse::Join(answer) if self.stage == Stage::Joining(correlation) => {
                self.on_joined(ctx, from, answer);
            }
            GroupResponse::Sync(answer) if self.stage == Stage::Syncing(correlation) => self.on_synced(ctx, answer),
            GroupResponse::Heartbeat(error) if self.heartbeat == Some(correlation) => {
                self.heartbeat = None;
                match error {
                    ErrorCode::None => self.renew_session(ctx.now),
                    ErrorCode::RebalanceInProgress => {
                        self.renew_session(ctx.now);
                        self.rejoin();
                    }
                    // The response to the SyncGroup in flight will carry the same error.
                    _ if self.stage != Stage::Stable => {}
                    error => self.on_error(ctx, error),
                }
            }
            _ => {}
        }
    }

    fn renew_session(&mut self, now: Instant) {
        self.session_until = now + MirrorConfig::ms(self.config.session_timeout_ms);
    }

    fn on_joined(&mut self, ctx: &mut Ctx<'_>, from: Node, answer: Result<Joined, JoinRefused>) {
        self.stage = Stage::Unjoined;
        let joined = match answer {
            Ok(joined) => joined,
            // Keep the id and rejoin immediately.
            Err(JoinRefused { error: ErrorCode::MemberIdRequired, member }) => {
                self.member = member;
                return;
            }
            Err(JoinRefused { error, .. }) => return self.on_error(ctx, error),
        };
        self.generation = Some(joined.generation);
        self.renew_session(ctx.now);
        self.heartbeat_due = ctx.now + MirrorConfig::ms(self.config.heartbeat_interval_ms);
        let leads = Some(joined.leader) == self.member;
        self.is_leader = leads;
        let assignment = if leads { self.assign_tasks(ctx.now, &joined) } else { Arc::default() };
        self.pending_rebalance_at = self.pending_rebalance_at.filter(|_| leads);
        if let Some(membership) = self.membership()
            && self.network.ready_on(ctx, from)
        {
            let request = Request::Group(Box::new(GroupRequest::Sync(SyncGroup {
                membership,
                assignment,
                encoded: Default::default(),
            })));
            self.stage = Stage::Syncing(self.network.send(ctx, from, request));
        }
    }

    fn assign_tasks(&mut self, now: Instant, joined: &Joined) -> Assignment {
        let reported: Shares =
            joined.members.iter().map(|(id, member_metadata)| (*id, to_jobs(&member_metadata.owned))).collect();
        let (shares, delay) = self.assignor.assign(AssignmentInput {
            now,
            configured: &self.configured,
            reported: &reported,
            generation: joined.generation,
            completed: self.completed,
            max_delay: MirrorConfig::ms(self.config.scheduled_rebalance_max_delay_ms),
            forgets: self.defects.has(Defect::LostTasksForgotten),
        });
        let mut tasks = self.configured.iter().filter(|job| matches!(job, Job::SourceTask(_) | Job::CheckpointTask));
        self.has_unassigned_task = tasks.any(|task| shares.values().all(|share| !share.contains(task)));
        self.pending_rebalance_at = delay.map(|delay| now + delay);

        let encode = |(member, jobs): (&MemberId, &Jobs)| {
            let mut share = to_partitions(jobs).to_vec();
            if self.assignor.has_relieved(*member) && reported.get(member).is_some_and(|ran| ran.is_subset(jobs)) {
                share.push(REVOCATION);
            }
            (*member, share.into())
        };
        shares.iter().map(encode).collect()
    }

    fn on_synced(&mut self, ctx: &mut Ctx<'_>, answer: Result<Arc<[TopicPartition]>, ErrorCode>) {
        let (share, has_revocation) = match answer {
            Ok(share) => (to_jobs(&share), share.contains(&REVOCATION)),
            Err(error) => {
                self.stage = Stage::Unjoined;
                return self.on_error(ctx, error);
            }
        };
        // A worker that had tasks revoked rejoins immediately, so that they can be reassigned.
        let gave_up = has_revocation || !self.assigned.is_subset(&share);
        self.is_outdated = self.joined_version != self.config_version;
        self.stage = if gave_up || self.is_outdated { Stage::Unjoined } else { Stage::Stable };
        self.revoked_in = if gave_up { self.generation.unwrap_or(-1) } else { -1 };
        self.assigned = share;
        self.completed = self.generation;
        self.scheduled_rebalance_at = self.pending_rebalance_at;
    }

    fn on_error(&mut self, ctx: &mut Ctx<'_>, error: ErrorCode) {
        match error {
            ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable => self.lose_coordinator(ctx, true),
            ErrorCode::UnknownMemberId => {
                (self.member, self.generation) = (None, None);
                self.rejoin();
            }
            ErrorCode::IllegalGeneration => {
                self.generation = None;
                self.rejoin();
            }
            // Start over with JoinGroup.
            ErrorCode::RebalanceInProgress => {}
            _ => self.pause(ctx),
        }
    }
}

fn to_partitions(jobs: &Jobs) -> Arc<[TopicPartition]> {
    jobs.iter().map(|job| TopicPartition { topic: TASKS, partition: job.encode() }).collect()
}

fn to_jobs(partitions: &[TopicPartition]) -> Jobs {
    partitions
        .iter()
        .filter(|partition| partition.topic == TASKS)
        .map(|partition| Job::decode(partition.partition))
        .collect()
}
