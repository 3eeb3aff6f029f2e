//! A broker's connections to the metadata quorum: it fetches the log as an observer, keeps its registration alive, and
//! forwards clients' requests. ZooKeeper-mode brokers have them too during a migration.

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::id::{ConnId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse, TopicDefinition};
use faultline_types::time::{Instant, Span};

use super::internal_topics;
use super::lifecycle::{Lifecycle, set_timer};
use super::{NewTopic, Parts};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::to_controller::ToController;
use crate::kafka::broker::{BrokerSpec, BrokerTimer};
use crate::kafka::channel::{ChannelId, ChannelTimer, ConnInput};
use crate::kafka::kraft::KraftTimer;
use crate::kafka::kraft::config::ms;
use crate::kafka::kraft::raft::{Raft, RaftSpec};
use crate::kafka::protocol::{ErrorCode, Origin, Request, Response};
use crate::messages::{Ctx, Timer};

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

/// The quorum's client in a broker.
#[derive(Clone, Debug, Hash)]
pub(super) struct QuorumClient {
    pub(super) raft: Raft,
    pub(super) lifecycle: Lifecycle,
    heartbeats: ToController,
    heartbeat_timeout: Span,
    forwarding: ToController,
    forwarded: VecDeque<Forwarded>,
}

impl QuorumClient {
    pub(super) fn new(spec: &BrokerSpec, raft: &RaftSpec) -> Self {
        let is_zk_broker = spec.quorum.is_none();
        // KAFKA-14392: a heartbeat must time out early enough to try another controller before the session expires.
        // `KafkaServer` lacks that fix, so a controller that fails silently gets every ZooKeeper-mode broker fenced.
        let (heartbeat_timeout, forwarding_timeout) = if is_zk_broker {
            (ms(spec.config.request_timeout_ms), ms(spec.config.request_timeout_ms))
        } else if raft.rules.steady_heartbeats {
            (ms(raft.config.heartbeat_interval_ms), FORWARDING_TIMEOUT)
        } else {
            (raft.config.session_timeout() / 2, FORWARDING_TIMEOUT)
        };
        Self {
            lifecycle: Lifecycle::new(spec.id(), Arc::clone(&raft.config), raft.rules, is_zk_broker),
            raft: Raft::new(raft.clone()),
            heartbeat_timeout,
            heartbeats: ToController::new(HEARTBEATS, &spec.config, Some(heartbeat_timeout)),
            forwarding: ToController::new(FORWARDING, &spec.config, Some(forwarding_timeout)),
            forwarded: VecDeque::new(),
        }
    }

    /// Advances the heartbeat and forwarding channels.
    pub(super) fn pump(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let controller = self.raft.leader_address();
        self.heartbeats.pump(ctx, || controller);
        if self.lifecycle.is_waiting() && !self.heartbeats.is_busy() {
            self.lifecycle.on_answer(ctx, None, parts.spec.defects);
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
        self.forwarding.idle(ctx, true, || controller);
    }

    /// Handles the response to the oldest forwarded request; `None` means that it timed out.
    fn on_forwarded(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, response: Option<Response>) {
        let Some(forwarded) = self.forwarded.pop_front() else { return };
        if let Some(origin) = forwarded.origin {
            parts.replicas.answers().send(ctx, origin, response.unwrap_or_else(|| forwarded.timed_out()));
        }
    }

    pub(super) fn owns(&self, conn: ConnId) -> bool {
        self.raft.owns(conn) || self.heartbeats.owns(conn) || self.forwarding.owns(conn)
    }

    /// Handles a connection event. Returns a response for [`Lifecycle::on_answer`]. [`Self::pump`] must follow.
    pub(super) fn on_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput) -> Option<Response> {
        let conn = input.conn();
        if self.raft.owns(conn) {
            self.raft.on_conn(ctx, input);
        } else if self.heartbeats.owns(conn) {
            return self.heartbeats.on_input(ctx, input);
        } else if self.forwarding.owns(conn)
            && let Some(response) = self.forwarding.on_input(ctx, input)
        {
            self.on_forwarded(ctx, parts, Some(response));
        }
        None
    }

    /// Sends the registration or heartbeat that is due. `metadata_offset` is the last applied offset.
    pub(super) fn heartbeat(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        metadata_offset: i64,
        offline_replicas: impl FnOnce(&Parts) -> Vec<TopicPartition>,
    ) {
        if let Some(request) = self.lifecycle.on_timer(metadata_offset, || offline_replicas(parts)) {
            self.heartbeats.ask(ctx, request);
            set_timer(ctx, self.heartbeat_timeout, KraftTimer::HeartbeatExpiry);
        }
        self.pump(ctx, parts);
    }

    /// Handles a timer. Returns whether it belongs to this client.
    pub(super) fn on_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer) -> bool {
        let Timer::Kafka(timer) = timer else { return false };
        match timer {
            KafkaTimer::Kraft(KraftTimer::Raft) => {
                self.raft.on_timer(ctx);
                return true;
            }
            KafkaTimer::Kraft(KraftTimer::RegistrationDeadline) => {
                if !self.lifecycle.is_registered() {
                    ctx.exit("unable to register with the controller quorum");
                }
                return true;
            }
            KafkaTimer::Kraft(KraftTimer::HeartbeatExpiry) => self.heartbeats.expire(ctx),
            KafkaTimer::Channel(ChannelTimer { channel, kind, .. }) => match channel {
                ChannelId::Quorum(node) => self.raft.on_channel_timer(ctx, node, kind),
                ChannelId::ToController(HEARTBEATS) => self.heartbeats.on_channel_timer(ctx, kind),
                ChannelId::ToController(FORWARDING) => self.forwarding.on_channel_timer(ctx, kind),
                _ => return false,
            },
            KafkaTimer::Broker(BrokerTimer::ControllerLookup(HEARTBEATS)) => self.heartbeats.on_lookup_timer(),
            KafkaTimer::Broker(BrokerTimer::ControllerLookup(FORWARDING)) => self.forwarding.on_lookup_timer(),
            _ => return false,
        }
        self.pump(ctx, parts);
        true
    }

    /// Forwards a request to the active controller.
    pub(super) fn forward(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Option<Origin>, request: Request) {
        self.forwarded.push_back(Forwarded { origin, request, since: ctx.wall });
        self.pump(ctx, parts);
    }

    /// See [`Coordination::create_topics`](super::Coordination::create_topics).
    pub(super) fn create_topics(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    ) {
        let mut request = Request::CreateTopics { topics: topics.to_vec(), timeout };
        if let (&[(topic, partitions, replication_factor)], None) = (topics, &origin) {
            let config = &parts.spec.config;
            let properties = internal_topics::properties(config, topic);
            let assignment = internal_topics::assignment(&config.internal_topics, topic);
            if !properties.is_empty() || !assignment.is_empty() {
                let id = TopicId::FIRST;
                let assignment = assignment.iter().map(|replicas| replicas.as_slice().into()).collect();
                let definition = TopicDefinition { topic, id, partitions, replication_factor, assignment, properties };
                request = Request::Admin(Arc::new(AdminRequest::CreateTopics(vec![definition])));
            }
        }
        self.forward(ctx, parts, origin, request);
    }

    pub(super) fn is_creating(&self, topic: Topic) -> bool {
        self.forwarded.iter().any(|forwarded| match &forwarded.request {
            Request::CreateTopics { topics, .. } => topics.iter().any(|(requested, ..)| *requested == topic),
            Request::Admin(request) if forwarded.origin.is_none() => {
                matches!(&**request, AdminRequest::CreateTopics(all) if all.iter().any(|it| it.topic == topic))
            }
            _ => false,
        })
    }

    /// Asks the controller to approve a controlled shutdown. [`KraftTimer::ShutdownDeadline`] ends the wait.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        set_timer(ctx, SHUTDOWN_TIMEOUT, KraftTimer::ShutdownDeadline);
        self.lifecycle.leave(ctx);
    }
}

/// Number of the channel for registration and heartbeats.
const HEARTBEATS: u8 = 3;
/// Number of the channel for forwarded client requests.
const FORWARDING: u8 = 4;
/// `retryTimeoutMs` of a KRaft-mode broker's forwarding channel.
const FORWARDING_TIMEOUT: Span = Span::from_secs(60);
/// Maximum wait for the controller to approve a controlled shutdown.
const SHUTDOWN_TIMEOUT: Span = Span::from_secs(300);
