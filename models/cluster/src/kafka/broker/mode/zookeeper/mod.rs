//! ZooKeeper mode (`KafkaServer`): the session, the broker's registration, its embedded controller, and its own writes
//! to ZooKeeper.
//!
//! [`startup`] and [`controlled_shutdown`] join and leave the cluster; [`control`] handles the controller's requests;
//! [`topics`], [`admin`] and [`isr_writes`] write znodes; [`config_listener`] reads the dynamic configuration;
//! [`migration`] adds the link to a KRaft quorum.

mod admin;
mod assignment;
mod config_listener;
mod control;
mod controlled_shutdown;
mod isr_writes;
mod migration;
mod startup;
#[cfg(test)]
mod tests;
mod tools;
mod topics;

use std::sync::Arc;

use crate::kafka::kraft::raft::{Raft, RaftSpec};
use faultline_types::defect::Defect;
use faultline_types::id::{Address, BrokerId, ConnId, DiskToken, Topic, TopicPartition};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::Span;

use self::admin::AdminWrites;
pub(crate) use self::admin::notification as config_notification;
use self::config_listener::ConfigListener;
use self::controlled_shutdown::ControlledShutdown;
use self::isr_writes::{IsrWrites, Outcome, PROPAGATION_CHECK};
use self::migration::Migrating;
use self::startup::StartupStep;
use self::topics::TopicCreations;
use super::{Closing, Coordination, ModeEvent, NewTopic, Parts};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::{BrokerSpec, BrokerTimer};
use crate::kafka::channel::{ChannelId, ConnInput};
use crate::kafka::controller::{Io, KafkaController, log_dir_event};
use crate::kafka::metrics::{Metric, Metrics};
use crate::kafka::protocol::{AlterPartitionItem, Origin, Request};
use crate::kafka::transaction::Session;
use crate::kafka::zk_client::{KafkaZkClient, KafkaZkSpec, ZkAnswer, ZkNotice, ZkRequests, ZkUser};
use crate::kafka::znode;
use crate::messages::{Ctx, Message, Timer};

/// Broker state specific to ZooKeeper mode.
#[derive(Clone, Debug, Hash)]
pub(in crate::kafka::broker) struct ZooKeeperMode {
    zk: KafkaZkClient,
    startup_step: StartupStep,
    /// Set while `reinitialize` waits for the controller's event thread to start processing the session expiry.
    expiring: bool,
    controller: KafkaController,
    topics: TopicCreations,
    admin_writes: AdminWrites,
    configs: ConfigListener,
    /// Replaces AlterPartition before protocol 2.7.
    isr_writes: Option<IsrWrites>,
    metrics: Metrics,
    /// SessionState as last reported.
    session_state: u64,
    /// Set once controlled shutdown has begun.
    shutdown: Option<ControlledShutdown>,
    closing: Step,
    migrating: Option<Box<Migrating>>,
    /// The metadata log of an earlier migration, which stays on the disk while the broker does not use it.
    old_log: Option<Box<Raft>>,
    update_order: control::UpdateOrder,
}

/// The event that the shutdown thread is waiting for, once the logs are closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Step {
    Nothing,
    /// The exit of the controller's event thread, which can block forever without ZooKeeper.
    Controller,
    /// The end of the session.
    Session,
}

impl ZooKeeperMode {
    pub(super) fn new(spec: &BrokerSpec, migration: Option<&RaftSpec>) -> Self {
        let BrokerSpec { config, zookeeper, addresses, defects, release, .. } = spec.clone();
        let (protocol, _) = config.rules(defects);
        let broker = spec.id();
        Self {
            zk: KafkaZkClient::new(KafkaZkSpec { broker, config: config.clone(), zookeeper, defects }),
            startup_step: StartupStep::None,
            expiring: false,
            controller: KafkaController::new(broker, config, defects, addresses),
            topics: TopicCreations::default(),
            admin_writes: AdminWrites::new(),
            configs: ConfigListener::default(),
            isr_writes: (!protocol.has_alter_partition()).then(|| IsrWrites::new(release)),
            metrics: Metrics::default(),
            session_state: 0,
            shutdown: None,
            closing: Step::Nothing,
            migrating: migration.map(|raft| Box::new(Migrating::new(spec, raft))),
            old_log: None,
            update_order: control::UpdateOrder::default(),
        }
    }

    /// Returns the metadata log on this broker's disk.
    pub(super) fn into_log(self) -> Option<Raft> {
        self.migrating.map(|it| it.quorum.raft).or(self.old_log.map(|log| *log))
    }

    pub(super) fn metadata_log(&mut self) -> Option<&mut Raft> {
        match &mut self.migrating {
            Some(migrating) => Some(&mut migrating.quorum.raft),
            None => self.old_log.as_deref_mut(),
        }
    }

    /// Takes over the previous incarnation's metadata log. Since KAFKA-16463 a migrating broker erases it instead.
    pub(super) fn inherit(&mut self, log: Option<Raft>, spec: &BrokerSpec, loss: Loss, random: &mut Random) {
        let Some(mut log) = log.filter(|_| spec.defects.has(Defect::OldMetadataLogKept)) else { return };
        log.crash(loss, random);
        match &mut self.migrating {
            Some(migrating) => migrating.quorum.raft = log,
            None => self.old_log = Some(Box::new(log)),
        }
    }

    fn begin_controlled_shutdown(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        self.shutdown = Some(ControlledShutdown::default());
        self.attempt_controlled_shutdown(ctx, parts);
    }

    /// Calls the controller with its I/O context.
    fn with_controller(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        call: impl FnOnce(&mut KafkaController, &mut Io<'_, '_>),
    ) {
        call(&mut self.controller, &mut Io { ctx, zk: &mut self.zk, answers: parts.replicas.answers() });
    }

    fn on_own_zk_response(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, answer: ZkAnswer) -> ModeEvent {
        if parts.phase.is_stopping() {
            return ModeEvent::Handled;
        }
        if self.configs.waits_for(&answer) {
            self.on_config_answer(ctx, parts, answer);
            return ModeEvent::Handled;
        }
        if !parts.phase.is_running() {
            self.on_startup_zk_response(ctx, parts, answer);
            return ModeEvent::Handled;
        }
        let Some(answer) = self.on_shutdown_zk_response(ctx, parts, answer) else { return ModeEvent::Handled };
        let Some(answer) = self.on_admin_answer(ctx, parts, answer) else { return ModeEvent::Handled };
        if let Some(writes) = &mut self.isr_writes
            && let Some(Outcome { item, answer }) = writes.on_answer(ctx, &mut self.zk, parts.spec.defects, &answer)
        {
            parts.on_isr_answer(ctx, vec![item], answer);
            return ModeEvent::Unlocked;
        }
        let configs = Arc::clone(parts.replicas.dynamic_configs());
        let io = &mut Io { ctx, zk: &mut self.zk, answers: parts.replicas.answers() };
        self.topics.on_answer(io, &parts.cache, &configs, answer);
        ModeEvent::Handled
    }

    fn on_config_answer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, answer: ZkAnswer) {
        let Some(configs) = self.configs.on_answer(ctx, &mut self.zk, answer).map(Arc::new) else { return };
        if parts.apply_configs(ctx, &configs) {
            let config = Arc::clone(parts.replicas.config());
            let enables_unclean = configs.enables_unclean_elections();
            self.with_controller(ctx, parts, |controller, io| controller.on_configs(io, config, enables_unclean));
        }
    }

    pub(super) fn session(&self) -> Session {
        match (self.expiring, self.zk.is_connected()) {
            (true, _) => Session::Expired,
            (false, true) => Session::Connected,
            (false, false) => Session::Disconnected,
        }
    }

    /// `stateToMeterMap`.
    fn meter(&mut self, ctx: &mut Ctx<'_>, notice: &ZkNotice) {
        let metric = match notice {
            ZkNotice::Connected => Metric::ZooKeeperSyncConnectsPerSec,
            ZkNotice::Disconnected => Metric::ZooKeeperDisconnectsPerSec,
            ZkNotice::Expired => Metric::ZooKeeperExpiresPerSec,
            ZkNotice::Answer(..) => return,
        };
        self.metrics.mark(ctx, metric);
    }

    /// First half of `ZooKeeperClient.reinitialize`: the controller's handler clears its queue and enqueues the expiry.
    fn on_expired(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        // Before KAFKA-4229, the controller did not react to the expiry until there was a new session.
        if parts.phase.is_running() && !parts.spec.defects.has(Defect::ResignThenSeeOwnNode) {
            self.with_controller(ctx, parts, |controller, io| controller.expire(io));
        }
        self.expiring = true;
    }

    /// Handles AuthFailed (`ZooKeeperClientWatcher`): a dead ZooKeeper handle is reinitialized one second later. With
    /// KAFKA-13461, a live handle is reinitialized too. That handle keeps its session, so the broker resigns as
    /// controller and then finds its own id in `/controller`.
    fn on_auth_failed(&self, ctx: &mut Ctx<'_>, parts: &Parts) {
        let scheduled = !self.zk.is_alive() || parts.spec.defects.has(Defect::ResignOnAuthEvent);
        if parts.phase.is_running() && !self.expiring && scheduled {
            ctx.set_timer(RETRY_BACKOFF, Timer::Kafka(KafkaTimer::Broker(BrokerTimer::ZkReinitialize)));
        }
    }

    /// Schedules the periodic check for ISR changes to propagate (before protocol 2.7).
    fn schedule_isr_propagation(&self, ctx: &mut Ctx<'_>) {
        if self.isr_writes.is_some() {
            ctx.set_timer(PROPAGATION_CHECK, Timer::Kafka(KafkaTimer::Broker(BrokerTimer::IsrChangePropagation)));
        }
    }

    fn on_broker_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: BrokerTimer) {
        match timer {
            BrokerTimer::RetryRegistration => self.zk.on_retry_registration(ctx),
            BrokerTimer::ZkPing => self.zk.ping(ctx),
            BrokerTimer::ZkAuthFailed => self.on_auth_failed(ctx, parts),
            BrokerTimer::ZkReinitialize => self.on_expired(ctx, parts),
            BrokerTimer::ZkConnectDeadline => self.on_deadline(ctx),
            BrokerTimer::ControlledShutdownRetry => self.attempt_controlled_shutdown(ctx, parts),
            BrokerTimer::IsrChangePropagation => {
                if let Some(writes) = &mut self.isr_writes {
                    writes.propagate(ctx, &mut self.zk);
                    self.schedule_isr_propagation(ctx);
                }
            }
            BrokerTimer::CreateTopicsTimeout(request) => {
                let io = &mut Io { ctx, zk: &mut self.zk, answers: parts.replicas.answers() };
                self.topics.on_timeout(io, &parts.cache, request);
            }
            // Any input is followed by `resume`, which starts the listener.
            BrokerTimer::OperationsBegin => {}
            // The broker handles these itself.
            BrokerTimer::ControllerLookup(_)
            | BrokerTimer::IsrRetry
            | BrokerTimer::Transaction(_)
            | BrokerTimer::GroupExpiry => {}
        }
    }
}

impl Coordination for ZooKeeperMode {
    fn start(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        self.connect(ctx, parts);
    }

    fn has_configs(&self) -> bool {
        self.configs.has_loaded
    }

    fn register(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts) {
        self.zk.register_broker(ctx, ZkUser::Broker);
    }

    fn leave(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        match self.kraft_mut() {
            // `BeginControlledShutdownEvent`.
            Some(quorum) if !quorum.lifecycle.is_running() => parts.stop_serving(ctx, None),
            Some(quorum) => {
                parts.replicas.stop_adding_fetchers();
                quorum.leave(ctx);
            }
            None => {
                parts.replicas.stop_adding_fetchers();
                self.begin_controlled_shutdown(ctx, parts);
            }
        }
    }

    fn close(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Closing {
        match self.closing {
            Step::Nothing => {
                self.closing = Step::Controller;
                self.with_controller(ctx, parts, |controller, io| controller.shutdown(io));
                Closing::Progressed
            }
            Step::Controller if self.controller.is_shut() => {
                self.closing = Step::Session;
                self.zk.close(ctx);
                Closing::Progressed
            }
            Step::Session if !self.zk.is_alive() => Closing::Done,
            Step::Controller | Step::Session => Closing::Waiting,
        }
    }

    fn on_message(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts, conn: ConnId, message: Message) {
        if let Message::Zk(message) = message {
            self.zk.on_message(ctx, conn, *message);
        }
    }

    fn on_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput) {
        let conn = input.conn();
        if self.zk.owns(conn) {
            match input {
                ConnInput::Opened(_) => self.zk.on_opened(ctx, conn),
                ConnInput::Closed(..) => self.zk.on_closed(ctx, conn),
                ConnInput::Frame(..) => {}
            }
        } else if parts.phase.is_stopping() {
            // During shutdown only the ZooKeeper connection is served.
        } else if self.migrating.as_ref().is_some_and(|it| it.quorum.owns(conn)) {
            self.on_quorum_conn(ctx, parts, input);
        } else if self.controller.owns(conn) {
            self.with_controller(ctx, parts, |controller, io| controller.on_conn(io, input));
        } else {
            self.on_shutdown_conn(ctx, parts, input);
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer) {
        match timer {
            Timer::ZkClient(timer) => self.zk.on_zk_timer(ctx, timer),
            _ if parts.phase.is_stopping() || self.on_quorum_timer(ctx, parts, timer) => {}
            Timer::Kafka(KafkaTimer::Controller(timer)) => {
                self.with_controller(ctx, parts, |controller, io| controller.on_timer(io, timer));
            }
            Timer::Kafka(KafkaTimer::Channel(timer)) => match timer.channel {
                ChannelId::ControllerTo(_) => {
                    self.with_controller(ctx, parts, |controller, io| controller.on_channel_timer(io, timer));
                }
                _ => self.on_shutdown_channel_timer(ctx, parts, timer.kind),
            },
            Timer::Kafka(KafkaTimer::Broker(timer)) => self.on_broker_timer(ctx, parts, timer),
            _ => {}
        }
    }

    fn on_request(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Origin, request: Request) {
        if let (Request::Admin(_) | Request::Tool(_), Some(quorum)) = (&request, self.kraft_mut()) {
            return quorum.forward(ctx, parts, Some(origin), request);
        }
        match request {
            Request::KraftControl(request) => self.on_kraft_control(ctx, parts, origin, &request),
            Request::LeaderAndIsr(request) => self.on_leader_and_isr(ctx, parts, origin, &request),
            Request::UpdateMetadata(request) => self.on_update_metadata(ctx, parts, origin, &request),
            Request::StopReplica(request) => self.on_stop_replica(ctx, parts, origin, &request),
            Request::AlterPartition(request) => {
                self.with_controller(ctx, parts, |controller, io| controller.on_alter_partition(io, origin, request));
            }
            Request::ControlledShutdown { broker, broker_epoch } => {
                self.with_controller(ctx, parts, |controller, io| {
                    controller.on_controlled_shutdown(io, origin, broker, broker_epoch);
                });
            }
            Request::AllocateProducerIds { broker, broker_epoch } => {
                self.with_controller(ctx, parts, |controller, io| {
                    controller.on_allocate_producer_ids(io, origin, broker, broker_epoch);
                });
            }
            Request::Admin(request) => self.on_admin(ctx, parts, origin, request),
            Request::Tool(request) => self.on_tool_request(ctx, parts, origin, &request),
            // The remaining requests are for KRaft controllers.
            _ => parts.replicas.answers().hang_up(ctx, origin.conn),
        }
    }

    fn on_disk(&mut self, ctx: &mut Ctx<'_>, token: DiskToken, result: Result<(), DiskError>) -> bool {
        self.migrating.as_mut().is_some_and(|it| it.quorum.raft.on_disk(ctx, token, result))
    }

    fn poll_event(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Option<ModeEvent> {
        if self.migrating.as_mut().is_some_and(|it| it.poll_event(ctx, parts)) {
            return Some(ModeEvent::Handled);
        }
        let notice = self.zk.next_notice()?;
        self.meter(ctx, &notice);
        match notice {
            ZkNotice::Connected => {
                self.configs.invalidate();
                self.on_connected(ctx);
                self.unblock_kraft_control(ctx, parts);
            }
            ZkNotice::Answer(_, ZkAnswer::Watch(path, _)) if &*path == znode::CONFIG_CHANGES => {
                self.configs.invalidate();
            }
            ZkNotice::Disconnected => {}
            ZkNotice::Expired => self.on_expired(ctx, parts),
            ZkNotice::Answer(ZkUser::Controller, answer) => {
                self.with_controller(ctx, parts, |controller, io| controller.on_zk_answer(io, answer));
            }
            ZkNotice::Answer(ZkUser::Broker, answer) => return Some(self.on_own_zk_response(ctx, parts, answer)),
        }
        Some(ModeEvent::Handled)
    }

    /// Second half of `ZooKeeperClient.reinitialize`: creates a new ZooKeeper handle once the controller's event thread
    /// has started to process the session expiry. A blocked event thread may never do so. Also keeps the dynamic
    /// configuration up to date.
    fn resume(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        if matches!(self.startup_step, StartupStep::Made) && !parts.phase.is_stopping() {
            self.configs.poll(ctx, &mut self.zk);
        }
        if !self.expiring {
            return;
        }
        let running = parts.phase.is_running();
        // The old `zkclient` library created the new session without waiting for the controller.
        let waits = running && !parts.spec.defects.has(Defect::SoftFailureLateIsrWrite);
        if parts.phase.is_stopping() || waits && !self.controller.expire_started() {
            return;
        }
        self.expiring = false;
        self.zk.reinitialize(ctx);
        if running {
            self.with_controller(ctx, parts, |controller, io| controller.session_renewed(io));
        }
    }

    fn log_dir_failed(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        // A KRaft controller would not read the notification (`ReplicaManager.handleLogDirFailure`).
        if self.migrating.is_some() {
            return ctx.exit("a log directory failed during the migration");
        }
        self.zk.submit(ctx, ZkUser::Broker, vec![log_dir_event(parts.spec.id())]);
    }

    /// Returns the controller named by the last metadata update, if that update listed it as alive.
    fn find_controller(&self, parts: &Parts) -> Option<(BrokerId, Address)> {
        if let Some(quorum) = self.kraft() {
            return quorum.raft.leader_address();
        }
        let id = parts.cache.controller().filter(|id| parts.cache.is_alive(*id))?;
        parts.spec.addresses.get(&id).map(|address| (id, *address))
    }

    fn broker_epoch(&self) -> i64 {
        self.kraft().map_or_else(|| self.controller.broker_epoch(), |quorum| quorum.lifecycle.broker_epoch())
    }

    /// `ZkAdminManager.createTopics`. Any broker may auto-create topics, without involving the controller
    /// (`DefaultAutoTopicCreationManager.createTopicsInZk`).
    fn create_topics(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    ) {
        if let Some(quorum) = self.kraft_mut() {
            return quorum.create_topics(ctx, parts, origin, topics, timeout);
        }
        let allowed = origin.is_none() || self.controller.is_active();
        let Parts { spec, cache, replicas, .. } = parts;
        let io = &mut Io { ctx, zk: &mut self.zk, answers: replicas.answers() };
        self.topics.create(io, spec, cache, allowed, origin, topics, timeout);
    }

    fn is_creating(&self, topic: Topic) -> bool {
        self.topics.is_creating(topic) || self.kraft().is_some_and(|quorum| quorum.is_creating(topic))
    }

    fn store_isr_changes(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> bool {
        let Some(writes) = &mut self.isr_writes else { return false };
        if writes.is_idle() {
            let changes = parts.replicas.take_isr_changes();
            let epoch = |item: AlterPartitionItem| {
                let epoch = parts.replicas.controller_epoch_of(item.partition);
                (item, epoch)
            };
            let changes: Vec<_> = changes.into_iter().map(epoch).collect();
            if !changes.is_empty() {
                writes.write(ctx, &mut self.zk, parts.spec.id(), changes);
            }
        }
        true
    }

    fn writes_isr(&self) -> bool {
        self.isr_writes.is_some()
    }

    fn locked(&self) -> Option<TopicPartition> {
        self.isr_writes.as_ref().and_then(IsrWrites::locked)
    }

    fn is_active_controller(&self) -> bool {
        self.controller.is_active()
    }

    fn report_metrics(&mut self, ctx: &mut Ctx<'_>) {
        let state = self.zk.session_state();
        if state != self.session_state {
            self.session_state = state;
            self.metrics.set(ctx, Metric::SessionState, state);
        }
    }
}

/// `ZooKeeperClient.RetryBackoffMs`.
const RETRY_BACKOFF: Span = Span::from_ms(1_000);
