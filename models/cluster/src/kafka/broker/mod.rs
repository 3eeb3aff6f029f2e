//! The broker process, which dispatches inputs to its components.
//!
//! `mode` handles cluster membership (ZooKeeper or KRaft), and `parts` holds the state and lifecycle common to both
//! modes. `requests` serves accepted connections; `controller_requests` sends the broker's own requests to the
//! controller.

mod connections;
mod controller_requests;
mod handlers;
mod hosted;
mod leader_hints;
mod metrics;
pub(crate) mod mode;
mod parts;
pub(super) mod producer_ids;
mod requests;
mod stage;
#[cfg(test)]
mod tests;
mod to_controller;
mod tools;
mod transactions;
mod waits;

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::Port;
use faultline_types::id::{Address, BrokerId, ConnId};
use faultline_types::kafka::migration::{MigrationEvent, NodeMode};
use faultline_types::observation::Observation;
use faultline_types::ports::CONTROLLER_PORT;
use faultline_types::ports::KAFKA_PORT;
use faultline_types::process::{Effect, Input, Loss, Process, WriteBack};
use faultline_types::random::Random;
use faultline_types::socket::SocketBuffers;
use faultline_types::time::Span;

use self::handlers::Handlers;
pub use self::hosted::host_replicas;
use self::mode::{Closing, Mode, ModeEvent};
use self::parts::{Parts, Phase};
use self::producer_ids::ProducerIdManager;
pub use self::stage::{recovery, stage};
use self::to_controller::ToController;
use super::answers::Settled;
use super::channel::{ChannelId, ChannelTimer, ConnInput};
use super::config::BrokerConfig;
use super::group::{GroupCoordinator, Host};
use super::kraft::image::Image;
use super::kraft::raft::RaftSpec;
use super::metrics::Metrics;
use super::protocol::{AlterPartitionRequest, Body, Frame, Origin};
use super::release::KafkaRelease;
use super::replica::ReplicaManager;
use super::timer_phase::TimerPhase;
use super::transaction::{LinkInput, Transactions, TxnTimer};
use super::{Addresses, Racks, Timer as KafkaTimer};
use crate::hosted::BrokerEvent;
use crate::kafka::controller::ControllerTimer;
use crate::messages::{Ctx, In, Message, Timer};

faultline_types::numbered! {
    /// The broker's timers.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum BrokerTimer {
        /// Retry of a registration in [`crate::kafka::zk_client::KafkaZkClient`].
        RetryRegistration = 0,
        /// The ZooKeeper client reports AuthFailed although its session is alive (SASL fails late).
        ZkAuthFailed = 1,
        /// `scheduleReinitialize`.
        ZkReinitialize = 2,
        /// Start-up has timed out after waiting `zookeeper.connection.timeout.ms` for a session.
        ZkConnectDeadline = 3,
        /// A broker-to-controller channel retries its controller lookup.
        ControllerLookup(u8) = 4,
        /// End of the backoff between controlled shutdown attempts.
        ControlledShutdownRetry = 5,
        /// End of the backoff after a rejected AlterPartition.
        IsrRetry = 6,
        /// A group deadline in [`crate::kafka::group::GroupCoordinator`].
        GroupExpiry = 7,
        /// `isr-change-propagation`, before protocol 2.7: periodic check for ISR changes to report to the controller.
        IsrChangePropagation = 8,
        /// A CreateTopics request, identified by its number, times out while a topic still has no leader.
        CreateTopicsTimeout(u32) = 9,
        /// A single extra ZooKeeper ping, which shifts all later pings to a random point of the ping interval.
        ZkPing = 10,
        /// Has no effect. Kept for compatibility.
        OperationsBegin = 11,
        /// A timer of the transaction coordinator, or of a verification.
        Transaction(TxnTimer) = 20,
    }
}

/// Static configuration of a broker.
#[derive(Clone, Debug, Hash)]
pub struct BrokerSpec {
    /// `server.properties`.
    pub config: Arc<BrokerConfig>,
    /// `zookeeper.connect`.
    pub zookeeper: Arc<[Address]>,
    /// Listener address of every broker, including this one.
    pub addresses: Addresses,
    /// Rack of every broker. Real brokers learn it from UpdateMetadata.
    pub racks: Racks,
    /// Known bugs that are enabled.
    pub defects: Defects,
    /// Kafka version, for behaviour that the inter-broker protocol version does not determine.
    pub release: Option<KafkaRelease>,
    /// Metadata quorum settings in KRaft mode; `None` in ZooKeeper mode.
    pub quorum: Option<Arc<RaftSpec>>,
    /// The longest time that a thread waits for a core, where threads race.
    pub thread_delay: Span,
}

impl BrokerSpec {
    fn id(&self) -> BrokerId {
        BrokerId(self.config.broker_id)
    }
}

/// A broker.
#[derive(Clone, Debug, Hash)]
pub struct Broker {
    parts: Parts,
    mode: Mode,
    groups: GroupCoordinator,
    transactions: Transactions,
    handlers: Handlers,
    alter_partition: ToController,
    /// The AlterPartition request in flight.
    isr_changes: Option<Arc<AlterPartitionRequest>>,
    allocate_ids: ToController,
    producer_ids: ProducerIdManager,
    metrics: Metrics,
    /// BrokerState as last reported.
    state: u64,
    /// Whether error responses name the current leader (KIP-951).
    leader_hints: bool,
    /// The configuration and version name that the next start uses.
    installed: Option<(Box<BrokerSpec>, Arc<str>)>,
    /// The quorum that this ZooKeeper-mode broker also joins, according to its `server.properties`.
    migration: Option<Arc<RaftSpec>>,
    /// The mode that the broker last started in, or would start in unless an operator changes it.
    node_mode: NodeMode,
}

/// Sets `zookeeper.metadata.migration.enable` and the quorum for a ZooKeeper-mode broker, or removes them. Like
/// [`Broker::install`], which must accompany it, this takes effect at the next start.
pub fn configure_migration(broker: &mut Broker, quorum: Option<RaftSpec>) {
    broker.migration = quorum.map(Arc::new);
}

/// Returns whether the last UpdateMetadata of a ZooKeeper-mode broker came from a KRaft controller.
pub fn follows_kraft_controller(broker: &Broker) -> bool {
    matches!(&broker.mode, Mode::ZooKeeper(mode) if mode.follows_kraft())
}

/// Ends the warm-up for a broker, whose replicas then begin to copy the data from before the run.
pub fn begin_copies(broker: &mut Broker) {
    broker.parts.replicas.begin_copies();
}

/// Returns the partitions of a topic in a broker's metadata, each as whether it has a leader.
pub fn known_leaders(broker: &Broker, topic: faultline_types::id::Topic) -> Vec<bool> {
    broker.parts.cache.respond(Some(&[topic])).partitions.iter().map(|partition| partition.leader.is_some()).collect()
}

/// Returns a broker's replicas, for the functions of [`super::replica::inspect`].
pub fn replicas(broker: &Broker) -> &ReplicaManager {
    &broker.parts.replicas
}

/// Returns a broker's replicas, for the functions of [`super::replica::sizes`].
pub fn replicas_mut(broker: &mut Broker) -> &mut ReplicaManager {
    &mut broker.parts.replicas
}

/// Returns the metadata that a KRaft-mode broker's replicas have seen, and the offset after its last record.
pub fn published_metadata(broker: &Broker) -> Option<(u64, &Image)> {
    match &broker.mode {
        Mode::Kraft(mode) => mode.published(),
        Mode::ZooKeeper(_) => None,
    }
}

/// Returns whether a running broker has just completed a copy of data from before the run.
pub fn is_copying(broker: &Broker) -> bool {
    broker.parts.replicas.is_copying()
}

impl Broker {
    /// Corrupts the index files of all logs. The next start detects this and reads every log to rebuild them.
    pub fn damage_indexes(&mut self) {
        self.parts.replicas.damage_indexes();
    }

    /// Returns whether a log directory has failed since the broker started.
    pub fn has_offline_log_dir(&self) -> bool {
        self.parts.replicas.offline_dirs().next().is_some()
    }

    /// Returns whether the broker has started up and serves requests.
    pub fn is_serving(&self) -> bool {
        self.parts.phase.is_running()
    }

    /// Creates a broker that has never run.
    pub fn new(spec: BrokerSpec) -> Self {
        Self::with_migration(spec, None)
    }

    fn with_migration(spec: BrokerSpec, migration: Option<Arc<RaftSpec>>) -> Self {
        let (_, defects) = spec.config.rules(spec.defects);
        let spec = BrokerSpec { defects, ..spec };
        let config = &spec.config;
        let request_timeout = Span::from_ms(config.request_timeout_ms.into());
        let rules = spec.quorum.as_ref().map(|quorum| quorum.rules);
        let groups = GroupCoordinator::new(Arc::clone(config), defects);
        Self {
            mode: Mode::new(&spec, migration.as_deref()),
            node_mode: match (&spec.quorum, &migration) {
                (Some(_), _) => NodeMode::Kraft,
                (None, Some(_)) => NodeMode::Migrating,
                (None, None) => NodeMode::ZooKeeper,
            },
            migration,
            groups: match rules.filter(|rules| rules.coordinator_runtime) {
                Some(rules) => groups.with_runtime(rules, spec.thread_delay),
                None => groups,
            },
            leader_hints: rules
                .map_or(spec.release.is_some_and(|release| release.has("3.7.0")), |rules| rules.leader_hints),
            transactions: Transactions::new(&spec),
            handlers: Handlers::default(),
            alter_partition: ToController::new(ALTER_PARTITION, config, None),
            isr_changes: None,
            allocate_ids: ToController::new(ALLOCATE_PRODUCER_IDS, config, Some(request_timeout)),
            producer_ids: ProducerIdManager::default(),
            metrics: Metrics::default(),
            state: 0,
            installed: None,
            parts: Parts::new(spec),
        }
    }

    /// Makes the periodic timers of the broker's first incarnation start at random points of their periods, as if the
    /// broker had been running for a long time.
    #[must_use]
    pub fn with_random_timer_phase(mut self) -> Self {
        self.parts.timer_phase = TimerPhase::Random;
        self.parts.replicas.set_timer_phase(TimerPhase::Random);
        self
    }

    /// Does nothing: a broker always follows its dynamic configuration.
    #[doc(hidden)]
    pub fn expect_operations(&mut self) {}

    /// Installs other binaries or another `server.properties`, which take effect at the next start. `version` names the
    /// binaries.
    pub fn install(&mut self, spec: BrokerSpec, version: Arc<str>) {
        self.installed = Some((Box::new(spec), version));
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if let Some((spec, version)) = self.installed.take() {
            let is_same = (&spec.config, spec.release) == (&self.parts.spec.config, self.parts.spec.release);
            self.parts.replicas.install(Arc::clone(&spec.config), spec.defects, spec.release);
            self.parts.spec = *spec;
            let before = self.node_mode;
            self.crash(Loss::Memory, ctx.random);
            if !is_same || self.node_mode == before {
                ctx.observe(Observation::Reconfigured { version, config: Arc::clone(&self.parts.spec.config) });
            }
            if self.node_mode != before {
                ctx.observe(Observation::Migration { event: MigrationEvent::Restarted { mode: self.node_mode } });
            }
        }
        self.parts.phase = Phase::Starting;
        self.mode.start(ctx, &mut self.parts);
    }

    fn dispatch(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let Self { parts, mode, .. } = self;
        match input {
            Input::Message { conn, message: Message::Kafka(frame) } => self.on_frame(ctx, conn, frame),
            Input::Message { conn, message } => mode.on_message(ctx, parts, conn, message),
            Input::Timer { timer, .. } => self.on_timer(ctx, timer),
            Input::Disk { token, result } => {
                if !mode.on_disk(ctx, token, result) {
                    parts.replicas.on_disk(ctx, &parts.cache, token, result);
                }
            }
            Input::Accepted { conn, .. } if parts.phase.is_stopping() => ctx.close(conn),
            Input::Accepted { conn, .. } => parts.connections.accept(conn),
            Input::Opened { conn } => self.on_conn(ctx, ConnInput::Opened(conn)),
            Input::Closed { conn, .. } if parts.connections.remove(conn) => parts.replicas.on_client_closed(ctx, conn),
            Input::Closed { conn, reason } => self.on_conn(ctx, ConnInput::Closed(conn, reason)),
            Input::Start => self.start(ctx),
            Input::Terminate => self.terminate(ctx),
            // Brokers do not use datagrams.
            Input::Datagram { .. } => {}
        }
    }

    /// Handles SIGTERM. A second signal has no effect.
    fn terminate(&mut self, ctx: &mut Ctx<'_>) {
        let Self { parts, mode, .. } = self;
        match parts.phase {
            Phase::Running => {
                if parts.begin_shutdown(ctx) {
                    mode.leave(ctx, parts);
                }
            }
            Phase::Leaving | Phase::Stopping(_) => {}
            // During start-up, Kafka's `shutdown` throws an exception, and the shutdown hook then halts the JVM.
            Phase::Down | Phase::Starting | Phase::Recovering | Phase::Registering => {
                ctx.exit("terminated during start-up");
            }
        }
    }

    fn on_frame(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, frame: Frame) {
        match frame.body {
            // A stopping broker has already closed the request's connection, so the request is dropped.
            Body::Request(_) if self.parts.phase.is_stopping() => {}
            Body::Request(_) if self.is_misrouted(&frame) => {
                self.disconnect(ctx, conn);
            }
            Body::Request(request) => {
                let origin = Origin { conn, correlation: frame.correlation };
                if let Some(request) = self.parts.connections.arrived(origin, request) {
                    self.serve(ctx, origin, request);
                }
            }
            Body::Response(_) => self.on_conn(ctx, ConnInput::Frame(conn, frame)),
        }
    }

    /// Returns whether the sender meant to reach a different broker.
    ///
    /// With `Defect::MisroutedConnection`, requests do not name their target, and this broker serves them as best it
    /// can.
    fn is_misrouted(&self, frame: &Frame) -> bool {
        let spec = &self.parts.spec;
        !spec.defects.has(Defect::MisroutedConnection) && frame.meant_for.is_some_and(|broker| broker != spec.id())
    }

    /// Handles an event on an outgoing connection. During shutdown, only the ZooKeeper or KRaft connections are still
    /// in use.
    fn on_conn(&mut self, ctx: &mut Ctx<'_>, input: ConnInput) {
        let Self { parts, mode, .. } = self;
        if parts.phase.is_stopping() {
            return mode.on_conn(ctx, parts, input);
        }
        let Some(input) = parts.replicas.on_conn(ctx, &parts.cache, input) else { return };
        if let Some((channel, to)) = self.transactions.owner_of(&input) {
            self.with_transactions(ctx, |transactions, host| {
                transactions.on_link(host, channel, to, LinkInput::Conn(input));
            });
        } else if let Some(input) = self.on_controller_conn(ctx, input) {
            self.mode.on_conn(ctx, &mut self.parts, input);
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<'_>, timer: Timer) {
        let Self { parts, mode, .. } = self;
        match timer {
            Timer::Kafka(timer) if !parts.phase.is_stopping() => match timer {
                KafkaTimer::Replica(timer) => parts.replicas.on_timer(ctx, &parts.cache, timer),
                KafkaTimer::Channel(timer) => self.on_channel_timer(ctx, timer),
                KafkaTimer::Broker(timer) => self.on_broker_timer(ctx, timer),
                // The check 5 s after a controller's election would undo the leaders that the scenario states.
                KafkaTimer::Controller(ControllerTimer::AutoPreferredReplicaLeaderElection)
                    if parts.replicas.awaits_start() =>
                {
                    let interval = Span::from_secs(parts.spec.config.leader_imbalance_check_interval_seconds.into());
                    ctx.set_timer(interval, Timer::Kafka(timer));
                }
                KafkaTimer::Controller(_) | KafkaTimer::Client(_) | KafkaTimer::Kraft(_) => {
                    mode.on_timer(ctx, parts, Timer::Kafka(timer));
                }
            },
            // `run_cleanup` follows every input.
            Timer::DeleteRecords => {}
            Timer::Backlog if parts.phase.is_stopping() => {}
            Timer::Backlog => parts.replicas.on_backlog_timer(ctx, &parts.cache),
            timer => mode.on_timer(ctx, parts, timer),
        }
    }

    fn on_channel_timer(&mut self, ctx: &mut Ctx<'_>, timer: ChannelTimer) {
        let Self { parts, mode, .. } = self;
        match timer.channel {
            ChannelId::Fetcher(..) => parts.replicas.on_channel_timer(ctx, &parts.cache, timer),
            ChannelId::ToController(ALTER_PARTITION) => {
                self.alter_partition.on_channel_timer(ctx, timer.kind);
                self.after_alter_partition(ctx, None);
            }
            ChannelId::ToController(ALLOCATE_PRODUCER_IDS) => {
                self.allocate_ids.on_channel_timer(ctx, timer.kind);
                self.after_allocate_ids(ctx, None);
            }
            ChannelId::Transaction(channel, to) => self.with_transactions(ctx, |transactions, host| {
                transactions.on_link(host, channel, to, LinkInput::Timer(timer.kind));
            }),
            _ => mode.on_timer(ctx, parts, Timer::Kafka(KafkaTimer::Channel(timer))),
        }
    }

    fn on_broker_timer(&mut self, ctx: &mut Ctx<'_>, timer: BrokerTimer) {
        match timer {
            BrokerTimer::ControllerLookup(ALTER_PARTITION) => {
                self.alter_partition.on_lookup_timer();
                self.after_alter_partition(ctx, None);
            }
            BrokerTimer::ControllerLookup(ALLOCATE_PRODUCER_IDS) => {
                self.allocate_ids.on_lookup_timer();
                self.after_allocate_ids(ctx, None);
            }
            BrokerTimer::Transaction(timer) => {
                self.with_transactions(ctx, |transactions, host| transactions.on_timer(host, timer));
            }
            BrokerTimer::IsrRetry => self.parts.replicas.retry_isr_changes(),
            BrokerTimer::GroupExpiry => {
                let Self { groups, parts, .. } = self;
                groups.on_timer(&mut Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache });
            }
            timer => self.mode.on_timer(ctx, &mut self.parts, Timer::Kafka(KafkaTimer::Broker(timer))),
        }
    }

    /// Processes the mode's pending events. Returns whether there were any.
    fn poll_event(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let mut any = false;
        while let Some(mode_event) = self.mode.poll_event(ctx, &mut self.parts) {
            any = true;
            if mode_event == ModeEvent::Unlocked {
                self.serve_blocked(ctx);
            }
        }
        any
    }

    /// Registers the broker once all logs are loaded.
    fn after_recovery(&mut self, ctx: &mut Ctx<'_>) {
        let Self { parts, mode, .. } = self;
        if parts.phase == Phase::Recovering && parts.replicas.is_loaded() && mode.has_configs() {
            parts.phase = Phase::Registering;
            mode.register(ctx, parts);
        }
    }

    /// Completes DeleteRecords requests, and runs the cleaner and the expiry of offsets if they are due.
    fn run_cleanup(&mut self, ctx: &mut Ctx<'_>) {
        let Self { groups, parts, .. } = self;
        if parts.phase.is_running() {
            parts.replicas.complete_deletions(ctx, &parts.cache);
            parts.replicas.run_cleaner(ctx);
            groups.expire_offsets(&mut Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache });
        }
    }

    /// Passes partition changes and append results to the group coordinator.
    fn run_coordinator(&mut self, ctx: &mut Ctx<'_>) {
        let Self { groups, parts, .. } = self;
        groups.delete_offsets_of_deleted_topics(&mut Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache });
        while parts.replicas.has_coordinator_events() {
            for event in parts.replicas.take_coordinator_events() {
                groups.on_event(&mut Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache }, event);
            }
        }
        groups.follow_high_watermarks(&mut Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache });
    }

    /// Serves requests that were queued behind requests that have now completed. Returns whether it served any.
    fn serve_waiting(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let mut served = false;
        while let Some(settled) = self.parts.replicas.answers().next_settled() {
            match settled {
                Settled::Answered(origin) => {
                    if let Some((origin, request)) = self.parts.connections.answered(origin) {
                        self.serve(ctx, origin, request);
                        served = true;
                    }
                }
                Settled::HungUp(conn) => {
                    self.parts.connections.remove(conn);
                }
            }
        }
        served
    }

    /// Runs the next shutdown step if the previous one is complete. Returns whether it made progress.
    fn advance_shutdown(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let Self { parts, mode, .. } = self;
        let Phase::Stopping(reason) = parts.phase else { return false };
        if !parts.replicas.is_closed() {
            return false;
        }
        match mode.close(ctx, parts) {
            Closing::Waiting => false,
            Closing::Progressed => true,
            Closing::Done => {
                parts.notify_hosted(ctx, BrokerEvent::Flushed);
                ctx.exit(reason);
                false
            }
        }
    }

    pub(crate) fn socket_buffers(&self, to: Option<Port>) -> SocketBuffers {
        server_buffers(&self.parts.spec.config, to)
    }

    pub(crate) fn ignore_clock_step(&mut self, by_ns: i64) {
        self.parts.replicas.ignore_clock_step(by_ns);
        if let Mode::Kraft(mode) = &mut self.mode {
            mode.ignore_clock_step(by_ns);
        }
    }
}

/// Returns the buffers of a server's connection to the port `to`, or of one that it accepts (`SocketServer`). Of the
/// connections between brokers, only the fetchers' carry bulk data (`BrokerBlockingSender`).
pub(crate) fn server_buffers(config: &BrokerConfig, to: Option<Port>) -> SocketBuffers {
    match to {
        None => SocketBuffers::new(config.socket_send_buffer_bytes, config.socket_receive_buffer_bytes),
        Some(KAFKA_PORT) => SocketBuffers::new(-1, config.replica_socket_receive_buffer_bytes),
        Some(CONTROLLER_PORT) => SocketBuffers::new(-1, config.socket_receive_buffer_bytes),
        Some(_) => SocketBuffers::default(),
    }
}

impl Process for Broker {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match &mut self.parts.hosted.0 {
            None => self.dispatch(input, ctx),
            Some(hosted) => {
                if let Some(input) = hosted.intercept(input, ctx) {
                    self.dispatch(input, ctx);
                }
            }
        }
        loop {
            let mut more = self.poll_event(ctx);
            if self.parts.replicas.handle_log_dir_failures(ctx) && self.parts.phase.is_running() {
                self.mode.log_dir_failed(ctx, &mut self.parts);
            }
            // The engine drops the effects that follow an exit, so further appends would reach the log unobserved.
            if ctx.effects.iter().any(|effect| matches!(effect, Effect::Exit { .. })) {
                break;
            }

            self.after_recovery(ctx);
            self.transactions.follow_session(|| self.mode.session());
            self.mode.resume(ctx, &mut self.parts);
            self.propagate_isr_changes(ctx);
            self.run_cleanup(ctx);
            self.run_coordinator(ctx);
            if self.transactions.has_work(&self.parts.replicas) && !self.parts.phase.is_stopping() {
                self.with_transactions(ctx, Transactions::advance);
                more |= self.parts.replicas.has_coordinator_events();
            }
            more |= self.parts.hosted.0.is_some() && self.act_for_hosted(ctx);
            more |= self.serve_waiting(ctx);
            more |= self.advance_shutdown(ctx);
            if !more {
                break;
            }
        }
        self.cache_controller(ctx);
        if self.leader_hints {
            self.parts.add_leader_hints(ctx);
        }
        self.report_metrics(ctx);
    }

    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        let fresh = Self::with_migration(self.parts.spec.clone(), self.migration.clone());
        let Self { parts: old, mode, installed, node_mode, .. } = std::mem::replace(self, fresh);
        if installed.is_some() {
            self.node_mode = node_mode;
        }
        self.installed = installed;
        if loss != Loss::Disk {
            self.parts.meta = old.meta;
        }
        self.parts.replicas = old.replicas;
        let mut lost = self.mode.inherit(mode, &self.parts.spec, loss, random);
        lost |= self.parts.replicas.crash(loss, random);
        if let Some(mut hosted) = old.hosted.0 {
            lost |= hosted.code.crash(loss, random);
            host_replicas(self, hosted.code);
        }
        lost
    }

    fn write_back(&mut self, done: WriteBack) {
        self.parts.replicas.write_back(done);
        if let Some(log) = self.mode.metadata_log() {
            log.write_back(done.before);
        }
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}

/// Number of the channel for AlterPartition.
const ALTER_PARTITION: u8 = 0;
/// Number of the channel for AllocateProducerIds.
const ALLOCATE_PRODUCER_IDS: u8 = 1;
