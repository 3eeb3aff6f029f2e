//! KRaft mode (`BrokerServer`): the broker fetches the metadata log as an observer of the quorum, keeps its
//! registration alive, and forwards clients' controller requests.

mod lifecycle;
mod log_dirs;
mod metadata;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::kafka::transaction::transaction_topic_properties;
use faultline_types::id::{Address, BrokerId, ConnId, DiskToken, Topic, TopicId};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::admin::{AdminRequest, TopicDefinition};
use faultline_types::kafka::tools::ToolRequest;
use faultline_types::observation::Observation;
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::{Instant, Span};

use self::lifecycle::{Lifecycle, Milestone, set_timer};
use self::log_dirs::{FailedDirs, halt_without_metadata_dir};
use self::metadata::{Epochs, Metadata};
use super::{Closing, Coordination, ModeEvent, NewTopic, Parts};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::parts::Phase;
use crate::kafka::broker::to_controller::ToController;
use crate::kafka::broker::{BrokerSpec, BrokerTimer};
use crate::kafka::channel::{ChannelId, ChannelTimerKind, ConnInput};
use crate::kafka::kraft::KraftTimer;
use crate::kafka::kraft::config::ms;
use crate::kafka::kraft::raft::{Raft, RaftEvent, RaftSpec};
use crate::kafka::kraft::rules::Rules;
use crate::kafka::kraft::snapshot::SnapshotGenerator;
use crate::kafka::protocol::{ErrorCode, Origin, Request, Response};
use crate::messages::{Ctx, Message, Timer};

/// A request to forward to the controller.
#[derive(Clone, Debug, Hash)]
struct Forwarded {
    /// The requesting client; `None` if this broker auto-creates topics.
    origin: Option<Origin>,
    request: Request,
    /// Time of its arrival. Its wait behind other requests counts towards [`FORWARDING_TIMEOUT`].
    since: Instant,
}

impl Forwarded {
    /// Returns the response in case the controller does not answer in time.
    fn timed_out(&self) -> Response {
        let error = ErrorCode::RequestTimedOut;
        match &self.request {
            Request::CreateTopics { topics, .. } => {
                Response::CreateTopics(topics.iter().map(|(topic, ..)| (*topic, error)).collect())
            }
            _ => Response::Admin(Box::new(AdminResponse::Failed(error))),
        }
    }
}

/// Broker state specific to KRaft mode.
#[derive(Clone, Debug, Hash)]
pub(in crate::kafka::broker) struct KraftMode {
    raft: Raft,
    metadata: Metadata,
    snapshots: SnapshotGenerator,
    rules: Rules,
    failed_dirs: FailedDirs,
    /// Whether the logs are loaded, so that metadata can be published.
    publishes: bool,
    lifecycle: Lifecycle,
    heartbeats: ToController,
    heartbeat_timeout: Span,
    forwarding: ToController,
    forwarded: VecDeque<Forwarded>,
    /// The previous incarnation's broker epoch, from the clean shutdown file, if it shut down cleanly.
    clean_since: Option<i64>,
}

impl KraftMode {
    pub(super) fn new(spec: &BrokerSpec, raft: &RaftSpec) -> Self {
        let is_steady = raft.rules.steady_heartbeats;
        // KAFKA-14392: a heartbeat must time out early enough to try another controller before the session expires.
        let heartbeat_timeout =
            if is_steady { ms(raft.config.heartbeat_interval_ms) } else { raft.config.session_timeout() / 2 };
        Self {
            lifecycle: Lifecycle::new(BrokerId(spec.config.broker_id), Arc::clone(&raft.config), raft.rules),
            raft: Raft::new(raft.clone()),
            metadata: Metadata::new(),
            snapshots: SnapshotGenerator::new(Arc::clone(&raft.config)),
            rules: raft.rules,
            failed_dirs: FailedDirs::new(raft),
            publishes: false,
            heartbeat_timeout,
            heartbeats: ToController::new(HEARTBEATS, &spec.config, Some(heartbeat_timeout)),
            forwarding: ToController::new(FORWARDING, &spec.config, Some(FORWARDING_TIMEOUT)),
            forwarded: VecDeque::new(),
            clean_since: None,
        }
    }

    /// Takes over the durable state of the previous incarnation. Returns whether any of the metadata log was lost.
    pub(super) fn inherit(&mut self, old: Self, spec: &BrokerSpec, loss: Loss, random: &mut Random) -> bool {
        self.raft = old.raft;
        if let Some(quorum) = &spec.quorum {
            self.raft.install(RaftSpec::clone(quorum));
        }
        self.clean_since = old.clean_since.filter(|_| loss != Loss::Disk);
        self.raft.crash(loss, random)
    }

    fn controller(&self) -> Option<(BrokerId, Address)> {
        self.raft.leader_address()
    }

    /// Advances the heartbeat and forwarding channels.
    fn pump(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let controller = self.controller();
        self.heartbeats.pump(ctx, || controller);
        if self.lifecycle.is_waiting() && !self.heartbeats.is_busy() {
            self.on_heartbeat(ctx, parts, None);
        }
        while let Some(Forwarded { request, since, .. }) = self.forwarded.front() {
            if !self.forwarding.is_busy() {
                self.forwarding.ask_since(*since, request.clone());
            }
            self.forwarding.pump(ctx, || controller);
            if self.forwarding.is_busy() {
                break;
            }
            self.on_forwarded(ctx, parts, None);
        }
    }

    fn on_heartbeat(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, response: Option<Response>) {
        if matches!(response, Some(Response::BrokerHeartbeat(Ok(_)))) {
            self.failed_dirs.on_acknowledged();
        }
        let before = self.lifecycle.broker_epoch();
        let milestone = self.lifecycle.on_answer(ctx, response, parts.spec.defects);
        let broker_epoch = self.lifecycle.broker_epoch();
        if broker_epoch != before {
            parts.replicas.set_broker_epoch(broker_epoch);
            ctx.observe(Observation::Registered { broker: BrokerId(parts.spec.config.broker_id), broker_epoch });
        }
        match milestone {
            Some(Milestone::CaughtUp) => parts.load_logs(ctx, CLUSTER_ID.into()),
            Some(Milestone::Unfenced) if !parts.phase.is_stopping() => {
                parts.open(ctx);
                self.lifecycle.shift_heartbeats(ctx, parts.timer_phase);
            }
            Some(Milestone::Released) => self.released(ctx, parts, Some(0)),
            Some(Milestone::Unfenced) | None => {}
        }
    }

    /// Ends controlled shutdown, after the controller's approval or a timeout.
    fn released(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, remaining: Option<u32>) {
        ctx.observe(Observation::ControlledShutdownEnd { attempt: 1, remaining });
        parts.stop_serving(ctx, None);
    }

    /// Handles the response to the oldest forwarded request; `None` means that it timed out.
    fn on_forwarded(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, response: Option<Response>) {
        let Some(forwarded) = self.forwarded.pop_front() else { return };
        if let Some(origin) = forwarded.origin {
            parts.replicas.answers().send(ctx, origin, response.unwrap_or_else(|| forwarded.timed_out()));
        }
    }

    fn on_channel_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, channel: ChannelId, kind: ChannelTimerKind) {
        match channel {
            ChannelId::Quorum(node) => self.raft.on_channel_timer(ctx, node, kind),
            ChannelId::ToController(HEARTBEATS) => self.heartbeats.on_channel_timer(ctx, kind),
            ChannelId::ToController(_) => self.forwarding.on_channel_timer(ctx, kind),
            _ => {}
        }
        self.pump(ctx, parts);
    }
}

impl Coordination for KraftMode {
    fn start(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        if halt_without_metadata_dir(ctx, parts) {
            return;
        }
        parts.replicas.set_kraft_rules(self.rules);
        self.raft.start(ctx);
        self.lifecycle.start(ctx, self.clean_since.take());
    }

    /// Starts publishing metadata and reports readiness to the controller. In KRaft mode, the registration itself
    /// happens earlier, before the logs are loaded.
    fn register(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts) {
        self.publishes = true;
        self.lifecycle.set_ready(ctx);
    }

    fn leave(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts) {
        set_timer(ctx, SHUTDOWN_TIMEOUT, KraftTimer::ShutdownDeadline);
        self.lifecycle.leave(ctx);
    }

    fn close(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts) -> Closing {
        self.lifecycle.stop(ctx);
        self.clean_since = Some(self.lifecycle.broker_epoch()).filter(|_| self.lifecycle.is_registered());
        Closing::Done
    }

    fn on_message(&mut self, _ctx: &mut Ctx<'_>, _parts: &mut Parts, _conn: ConnId, _message: Message) {}

    fn on_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput) {
        let conn = input.conn();
        if self.raft.owns(conn) {
            self.raft.on_conn(ctx, input);
        } else if self.heartbeats.owns(conn) {
            if let Some(response) = self.heartbeats.on_input(ctx, input) {
                self.on_heartbeat(ctx, parts, Some(response));
            }
        } else if self.forwarding.owns(conn)
            && let Some(response) = self.forwarding.on_input(ctx, input)
        {
            self.on_forwarded(ctx, parts, Some(response));
        }
        self.pump(ctx, parts);
    }

    fn on_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer) {
        match timer {
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::Raft)) => self.raft.on_timer(ctx),
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::Heartbeat)) => {
                if let Some(request) =
                    self.lifecycle.on_timer(self.metadata.offset(), || self.failed_dirs.report(parts))
                {
                    self.heartbeats.ask(ctx, request);
                    set_timer(ctx, self.heartbeat_timeout, KraftTimer::HeartbeatExpiry);
                }
                self.pump(ctx, parts);
            }
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::HeartbeatExpiry)) => {
                self.heartbeats.expire(ctx);
                self.pump(ctx, parts);
            }
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::RegistrationDeadline)) if !self.lifecycle.is_registered() => {
                ctx.exit("unable to register with the controller quorum");
            }
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::ShutdownDeadline)) if parts.phase.is_running() => {
                self.released(ctx, parts, None);
            }
            // The broker shuts down if the controller has not acknowledged the failed directory in time. This is an
            // ordinary controlled shutdown, so it also waits for the controller (`OfflineDirBrokerFailureEvent`).
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::LogDirDeadline(dir))) => {
                let is_overdue = parts.phase == Phase::Running && !self.failed_dirs.is_acknowledged(dir);
                if is_overdue && parts.begin_shutdown(ctx) {
                    self.leave(ctx, parts);
                }
            }
            Timer::Kafka(KafkaTimer::Channel(timer)) => self.on_channel_timer(ctx, parts, timer.channel, timer.kind),
            Timer::Kafka(KafkaTimer::Broker(BrokerTimer::ControllerLookup(number))) => {
                let conversation = if number == HEARTBEATS { &mut self.heartbeats } else { &mut self.forwarding };
                conversation.on_lookup_timer();
                self.pump(ctx, parts);
            }
            _ => {}
        }
    }

    /// Forwards an admin request. KRaft controllers never send requests to brokers, so any other closes the connection.
    fn on_request(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Origin, request: Request) {
        match &request {
            Request::Tool(request) if **request == ToolRequest::DescribeImage => {
                return parts.replicas.answers().send(ctx, origin, self.metadata.describe().into());
            }
            Request::Admin(_) | Request::Tool(_) => {}
            _ => return parts.replicas.answers().hang_up(ctx, origin.conn),
        }
        self.forwarded.push_back(Forwarded { origin: Some(origin), request, since: ctx.now });
        self.pump(ctx, parts);
    }

    fn on_disk(&mut self, ctx: &mut Ctx<'_>, token: DiskToken, result: Result<(), DiskError>) -> bool {
        self.raft.on_disk(ctx, token, result)
    }

    fn poll_event(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Option<ModeEvent> {
        match self.raft.next_event() {
            // The broker has just appended these records to its metadata log, so it halts if that directory has failed.
            Some(RaftEvent::Commit(_)) if halt_without_metadata_dir(ctx, parts) => return None,
            Some(RaftEvent::Commit(batch)) => {
                self.metadata.apply(&batch, parts.spec.defects);
                if self.snapshots.on_commit(&batch, self.raft.high_watermark(), ctx.now) {
                    let (end, image) = self.metadata.state();
                    self.raft.write_snapshot(ctx, end, image);
                }
            }
            Some(RaftEvent::Snapshot(snapshot)) => {
                self.metadata.load(&snapshot);
                self.snapshots.reset_counters(ctx.now);
            }
            Some(RaftEvent::Leader(_)) => self.pump(ctx, parts),
            None if self.publishes && self.metadata.has_changes() && !parts.phase.is_stopping() => {
                let controller_epoch = self.raft.leadership().epoch;
                let stamp = Epochs { controller_epoch, broker_epoch: self.lifecycle.broker_epoch() };
                self.metadata.publish(ctx, parts, stamp);
                self.failed_dirs.set_version(self.rules, self.metadata.state().1.metadata_version());
            }
            None => return None,
        }
        Some(ModeEvent::Handled)
    }

    /// Reports a failed log directory to the controller. Before 3.7 the controller is never notified, so the partitions
    /// that this broker led in that directory have no working leader.
    fn log_dir_failed(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        if !halt_without_metadata_dir(ctx, parts) && self.failed_dirs.on_failure(ctx, parts) {
            self.lifecycle.heartbeat_now(ctx);
        }
    }

    fn find_controller(&self, _parts: &Parts) -> Option<(BrokerId, Address)> {
        self.controller()
    }

    fn broker_epoch(&self) -> i64 {
        self.lifecycle.broker_epoch()
    }

    fn create_topics(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    ) {
        let request = match *topics {
            [(topic @ Topic::TRANSACTION_STATE, partitions, replication_factor)] if origin.is_none() => {
                let id = TopicId::FIRST;
                let properties = transaction_topic_properties(&parts.spec.config);
                let definition =
                    TopicDefinition { topic, id, partitions, replication_factor, assignment: Vec::new(), properties };
                Request::Admin(Arc::new(AdminRequest::CreateTopics(vec![definition])))
            }
            _ => Request::CreateTopics { topics: topics.to_vec(), timeout },
        };
        self.forwarded.push_back(Forwarded { origin, request, since: ctx.now });
        self.pump(ctx, parts);
    }

    fn is_creating(&self, topic: Topic) -> bool {
        self.forwarded.iter().any(|forwarded| match &forwarded.request {
            Request::CreateTopics { topics, .. } => topics.iter().any(|(requested, ..)| *requested == topic),
            Request::Admin(_) => forwarded.origin.is_none() && topic == Topic::TRANSACTION_STATE,
            _ => false,
        })
    }

    fn is_active_controller(&self) -> bool {
        false
    }
}

/// Number of the channel for registration and heartbeats.
const HEARTBEATS: u8 = 3;
/// Number of the channel for forwarded client requests.
const FORWARDING: u8 = 4;
/// `retryTimeoutMs` of the forwarding channel.
const FORWARDING_TIMEOUT: Span = Span::from_secs(60);
/// Maximum wait for the controller to approve a controlled shutdown.
const SHUTDOWN_TIMEOUT: Span = Span::from_secs(300);
/// `cluster.id` in `meta.properties`, which `kafka-storage format` sets to the same value on every node.
const CLUSTER_ID: &str = "kraft";
