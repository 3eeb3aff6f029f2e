//! The group of a flow's workers: who runs which task (`WorkerCoordinator`, `AbstractCoordinator`).
//!
//! Tasks go on while the group rebalances. A worker that has lost its coordinator and finds none for a heartbeat's time gives its
//! tasks up by itself. One that finds a coordinator in time resumes its heartbeats, without a rebalance.

use std::collections::BTreeSet;
use std::hash::Hash;
use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, Group, MemberId, Topic, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::assignor::{Assignor, Question, Shares};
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
use crate::world::{Ctx, In, Timer};

/// `request.timeout.ms` of a worker.
const REQUEST_TIMEOUT: Span = Span::from_secs(40);
/// `retry.backoff.ms`.
const RETRY_BACKOFF: Span = Span::from_ms(100);
/// `metadata.max.age.ms`.
const METADATA_MAX_AGE: Span = Span::from_secs(300);
/// How much longer than a rebalance a JoinGroup may take (`JOIN_GROUP_TIMEOUT_LAPSE`).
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
/// A coordinator does not look into what members tell each other, so that tasks travel as partitions of this topic, and the protocol
/// has the name of some strategy.
const TASKS: Topic = Topic(0);
const PROTOCOL: Strategy = Strategy::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Unjoined,
    /// JoinGroup is under way; its number.
    Joining(u32),
    /// SyncGroup is under way; its number.
    Syncing(u32),
    Stable,
}

/// A worker's membership.
#[derive(Clone, Debug, Hash)]
pub(super) struct WorkerGroup {
    config: Arc<ConnectConfig>,
    group: Group,
    tasks: u16,
    defects: Defects,
    network: Network,
    assignor: Assignor,
    started: bool,
    stage: Stage,
    coordinator: Option<BrokerId>,
    /// FindCoordinator is under way.
    finding: Option<(Node, u32)>,
    member: Option<MemberId>,
    generation: Option<i32>,
    /// The last generation whose assignment came.
    completed: Option<i32>,
    /// What it runs.
    mine: BTreeSet<u16>,
    heartbeat: Option<u32>,
    heartbeat_due: Instant,
    /// The session is taken for lost if no heartbeat is answered by then.
    session_until: Instant,
    /// It gives its tasks up if it has no coordinator by then.
    patience_until: Option<Instant>,
    /// When the group is to meet again, because tasks are held back; and what the assignment that is under way says of that.
    meets_at: Option<Instant>,
    will_meet_at: Option<Instant>,
    not_before: Instant,
    alarm: Alarm,
}

impl WorkerGroup {
    /// A worker that has not joined. `tasks`: how many there are. It backs off and rebootstraps as the consumer `client` would.
    pub(super) fn new(
        client: ClientSpec<ConsumerConfig>,
        group: Group,
        config: Arc<ConnectConfig>,
        tasks: u16,
    ) -> Self {
        let ClientSpec { number, config: like, bootstrap, defects, .. } = client;
        let backoff = Backoff::new(like.retry_backoff_ms, like.retry_backoff_max_ms);
        let metadata = Metadata::new(Arc::from([]), false, backoff, METADATA_MAX_AGE);
        let recovery = Recovery::new(like.metadata_recovery_strategy, like.metadata_recovery_rebootstrap_trigger_ms);
        Self {
            network: Network::new(number, bootstrap, LIMITS, REQUEST_TIMEOUT, metadata).recovering(recovery),
            config,
            group,
            tasks,
            defects,
            assignor: Assignor::default(),
            started: false,
            stage: Stage::Unjoined,
            coordinator: None,
            finding: None,
            member: None,
            generation: None,
            completed: None,
            mine: BTreeSet::new(),
            heartbeat: None,
            heartbeat_due: Instant::ZERO,
            session_until: Instant::ZERO,
            patience_until: None,
            meets_at: None,
            will_meet_at: None,
            not_before: Instant::ZERO,
            alarm: Alarm::new(number, Wake::Group),
        }
    }

    /// Begins to look for the group.
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.started = true;
        self.network.start(ctx);
    }

    /// The tasks that the worker is to run now.
    pub(super) fn mine(&self) -> &BTreeSet<u16> {
        &self.mine
    }

    /// How many tasks there are.
    pub(super) fn tasks(&self) -> u16 {
        self.tasks
    }

    /// Until when this worker, as leader, holds tasks back for one that has gone.
    pub(super) fn holds_back_until(&self) -> Option<Instant> {
        self.meets_at
    }

    /// Whether an input is for this client.
    pub(super) fn takes(&self, input: &In) -> bool {
        self.network.takes(input)
    }

    /// Takes an input. [`WorkerGroup::run`] has to follow.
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

    /// Leaves the group, if it can be told, and closes all connections.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        if let (Some(coordinator), Some(member)) = (self.coordinator, self.member)
            && self.network.ready_on(ctx, Node::Coordinator(coordinator))
        {
            let leave = GroupRequest::Leave { group: self.group.clone(), member };
            self.network.send(ctx, Node::Coordinator(coordinator), Request::Group(Box::new(leave)));
        }
        self.network.shut(ctx);
        self.alarm.cancel(ctx);
        self.mine.clear();
        self.started = false;
    }

    /// Does what can be done now. A worker whose tasks are `stopping` does not join before they have stopped.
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
        let beats = self.beats();
        let deadlines = [
            beats.then_some(self.session_until),
            beats.then_some(self.heartbeat_due),
            self.patience_until,
            self.meets_at,
            Some(self.not_before),
        ];
        if let Some(at) = deadlines.into_iter().flatten().filter(|at| *at > ctx.now).min() {
            self.alarm.at(ctx, at);
        }
    }

    fn step(&mut self, ctx: &mut Ctx<'_>, stopping: bool) {
        let now = ctx.now;
        if self.beats() && now >= self.session_until {
            self.lose_coordinator(ctx, true);
        }
        if self.meets_at.is_some_and(|at| now >= at) {
            self.rejoin();
        }
        let Some(coordinator) = self.coordinator else {
            if self.patience_until.take_if(|until| now >= *until).is_some() {
                self.mine.clear();
                self.rejoin();
            }
            return self.find_coordinator(ctx);
        };
        let channel = Node::Coordinator(coordinator);
        if !self.network.ready_on(ctx, channel) {
            return;
        }
        if self.beats() && now >= self.heartbeat_due {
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

    /// The heartbeat thread rests while the worker joins.
    fn beats(&self) -> bool {
        self.coordinator.is_some() && matches!(self.stage, Stage::Syncing(_) | Stage::Stable)
    }

    fn membership(&self) -> Option<Membership> {
        Some(Membership { group: self.group.clone(), member: self.member?, generation: self.generation? })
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
        // Without a node, or with one that is being dialled, the next event of a channel leads here again.
        if let Some(node) = self.network.least_loaded_ready(ctx) {
            let request = Request::Group(Box::new(GroupRequest::FindCoordinator { group: self.group.clone() }));
            self.finding = Some((node, self.network.send(ctx, node, request)));
        }
    }

    /// `markCoordinatorUnknown`. The worker's thread notices at the end of its poll, which is when the next heartbeat is due, and
    /// looks for another one for as long as a heartbeat interval. While it joins it looks without end, and its tasks go on.
    fn lose_coordinator(&mut self, ctx: &mut Ctx<'_>, disconnect: bool) {
        let Some(old) = self.coordinator.take() else { return };
        if disconnect {
            self.network.disconnect(ctx, Node::Coordinator(old));
        }
        if self.stage == Stage::Stable {
            let interval = MirrorConfig::ms(self.config.heartbeat_interval_ms);
            self.patience_until = Some(self.heartbeat_due.max(ctx.now) + interval);
        } else {
            self.stage = Stage::Unjoined;
        }
        // `Heartbeat.failHeartbeat`: one that was in flight is repeated after the back-off.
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
        let join = JoinGroup {
            group: self.group.clone(),
            member: self.member,
            session_timeout: MirrorConfig::ms(self.config.session_timeout_ms),
            rebalance_timeout,
            strategies: [PROTOCOL].into(),
            subscription: Subscription { topics: Arc::default(), owned: to_partitions(&self.mine) },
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
                        self.patience_until = None;
                        self.prolong(ctx.now);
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
                    ErrorCode::None => self.prolong(ctx.now),
                    ErrorCode::RebalanceInProgress => {
                        self.prolong(ctx.now);
                        self.rejoin();
                    }
                    // The answer to a sync that is under way says the same.
                    _ if self.stage != Stage::Stable => {}
                    error => self.on_error(ctx, error),
                }
            }
            _ => {}
        }
    }

    fn prolong(&mut self, now: Instant) {
        self.session_until = now + MirrorConfig::ms(self.config.session_timeout_ms);
    }

    fn on_joined(&mut self, ctx: &mut Ctx<'_>, from: Node, answer: Result<Joined, JoinRefused>) {
        self.stage = Stage::Unjoined;
        let joined = match answer {
            Ok(joined) => joined,
            // The id is kept, and the join repeated at once.
            Err(JoinRefused { error: ErrorCode::MemberIdRequired, member }) => {
                self.member = member;
                return;
            }
            Err(JoinRefused { error, .. }) => return self.on_error(ctx, error),
        };
        self.generation = Some(joined.generation);
        self.prolong(ctx.now);
        self.heartbeat_due = ctx.now + MirrorConfig::ms(self.config.heartbeat_interval_ms);
        let leads = Some(joined.leader) == self.member;
        let assignment = if leads { self.divide(ctx.now, &joined) } else { Arc::default() };
        self.will_meet_at = self.will_meet_at.filter(|_| leads);
        if let Some(membership) = self.membership()
            && self.network.ready_on(ctx, from)
        {
            let request = Request::Group(Box::new(GroupRequest::Sync(SyncGroup { membership, assignment })));
            self.stage = Stage::Syncing(self.network.send(ctx, from, request));
        }
    }

    fn divide(&mut self, now: Instant, joined: &Joined) -> Assignment {
        let reported: Shares = joined.members.iter().map(|(id, told)| (*id, to_tasks(&told.owned))).collect();
        let (shares, delay) = self.assignor.assign(Question {
            now,
            tasks: self.tasks,
            reported: &reported,
            generation: joined.generation,
            completed: self.completed,
            max_delay: MirrorConfig::ms(self.config.scheduled_rebalance_max_delay_ms),
            forgets: self.defects.has(Defect::LostTasksForgotten),
        });
        self.will_meet_at = delay.map(|delay| now + delay);
        shares.iter().map(|(member, tasks)| (*member, to_partitions(tasks))).collect()
    }

    fn on_synced(&mut self, ctx: &mut Ctx<'_>, answer: Result<Arc<[TopicPartition]>, ErrorCode>) {
        let share = match answer {
            Ok(share) => to_tasks(&share),
            Err(error) => {
                self.stage = Stage::Unjoined;
                return self.on_error(ctx, error);
            }
        };
        // Whoever had to give something up joins again at once, so that others can have it.
        let gave_up = !self.mine.is_subset(&share);
        self.stage = if gave_up { Stage::Unjoined } else { Stage::Stable };
        self.mine = share;
        self.completed = self.generation;
        self.meets_at = self.will_meet_at;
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
            // A sync or join is repeated from the join on.
            ErrorCode::RebalanceInProgress => {}
            _ => self.pause(ctx),
        }
    }
}

fn to_partitions(tasks: &BTreeSet<u16>) -> Arc<[TopicPartition]> {
    tasks.iter().map(|task| TopicPartition { topic: TASKS, partition: *task }).collect()
}

fn to_tasks(partitions: &[TopicPartition]) -> BTreeSet<u16> {
    partitions.iter().map(|partition| partition.partition).collect()
}
