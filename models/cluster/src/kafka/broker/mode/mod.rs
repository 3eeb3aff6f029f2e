//! The two modes of cluster membership: a ZooKeeper session with a controller among the brokers, or a quorum of
//! controllers that keep the metadata in a log (KRaft).
//!
//! A [`Broker`](super::Broker) consists of its mode-independent [`Parts`] and one [`Mode`]. This module defines the
//! contract between them. A new mode implements [`Coordination`] and adds a variant to [`Mode`]; nothing else in
//! `broker/` changes.
//!
//! **Lifecycle**, in this order:
//!
//! | the broker calls | the mode responds, immediately or on a later input, with |
//! |---|---|
//! | [`start`](Coordination::start) | [`Parts::load_logs`], once it knows the cluster id |
//! | [`register`](Coordination::register), when the logs are loaded | [`Parts::open`] or [`Parts::fail_startup`] |
//! | [`leave`](Coordination::leave), on SIGTERM | [`Parts::stop_serving`] after the last attempt |
//! | [`close`](Coordination::close), when the logs are closed | [`Closing::Done`] eventually; the process then exits |
//!
//! The mode emits [`Observation::ControlledShutdownEnd`] for each controlled shutdown attempt.
//!
//! **Updates from the mode**, at any time:
//!
//! - [`Parts::update_metadata`]: the controller, the live (unfenced) brokers and the partition states. Clients, group
//!   coordinators and fetches are served from these. It precedes role changes, so that a follower knows that its new
//!   leader is alive.
//! - [`Parts::change_roles`] and [`Parts::stop_replicas`]: changes to this broker's own replicas, as ZooKeeper-mode
//!   controller requests. KRaft translates metadata deltas into the same requests, with the quorum leader's epoch as
//!   `controller_epoch`. Only the mode checks `broker_epoch`. Neither may be called before the logs are loaded, because
//!   that would recreate them.
//!
//! **Calls from the broker**: [`find_controller`](Coordination::find_controller) and
//! [`broker_epoch`](Coordination::broker_epoch) for its own requests to the controller (AlterPartition and
//! AllocateProducerIds); [`create_topics`](Coordination::create_topics);
//! [`log_dir_failed`](Coordination::log_dir_failed).
//!
//! **Inputs.** The mode receives every input that no other component owns, even during shutdown: non-Kafka messages,
//! events on its own connections, its timers, and requests between brokers and controllers. An input may queue several
//! events; the broker polls them with [`poll_event`](Coordination::poll_event) after every input.
//!
//! Effects are emitted through `ctx` in push order, and responses through [`ReplicaManager::answers`].
//!
//! [`ReplicaManager::answers`]: crate::kafka::replica::ReplicaManager::answers
//!
//! [`Observation::ControlledShutdownEnd`]: faultline_types::observation::Observation::ControlledShutdownEnd

mod internal_topics;
mod kraft;
mod lifecycle;
mod quorum_client;
mod zookeeper;

use std::ops::{Deref, DerefMut};

pub(super) use self::kraft::KraftMode;
pub(super) use self::zookeeper::ZooKeeperMode;
pub(crate) use self::zookeeper::config_notification;
use super::BrokerSpec;
pub(crate) use super::parts::Parts;
use crate::kafka::channel::ConnInput;
use crate::kafka::kraft::raft::{Raft, RaftSpec};
use crate::kafka::protocol::{Origin, Request};
use crate::kafka::transaction::Session;
use crate::messages::{Ctx, Message, Timer};
use faultline_types::id::{Address, BrokerId, ConnId, DiskToken, Topic, TopicPartition};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::Span;

/// An event that a mode has processed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ModeEvent {
    /// An event that needs no action from the broker.
    Handled,
    /// [`Coordination::locked`] may have changed, so blocked requests must be retried.
    Unlocked,
}

/// Progress of a mode's shutdown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Closing {
    /// Waiting for an input.
    Waiting,
    /// One step is complete; call again.
    Progressed,
    /// Shutdown is complete.
    Done,
}

/// A topic to be created, with its number of partitions and replication factor; 0 means the broker's default.
pub(crate) type NewTopic = (Topic, u16, u16);

/// The interface between a broker and its mode. The [module documentation](self) gives the order of calls.
pub(crate) trait Coordination {
    /// Connects to ZooKeeper or the quorum when the process starts.
    fn start(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// Returns whether the dynamic configuration is loaded, which must precede the registration.
    fn has_configs(&self) -> bool {
        true
    }

    /// Registers the broker once its logs are loaded.
    fn register(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// Starts controlled shutdown: the broker keeps serving while the controller moves its leaderships away.
    fn leave(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// Releases the mode's resources, one step per call, once the logs are closed.
    fn close(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Closing;

    /// Handles a non-Kafka message.
    fn on_message(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, conn: ConnId, message: Message);

    /// Handles an event on an outgoing connection that belongs to neither a fetcher nor the broker's own controller
    /// channels.
    fn on_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput);

    /// Handles a timer that the broker itself did not set.
    fn on_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer);

    /// Handles an admin request, or a request between brokers and controllers.
    fn on_request(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Origin, request: Request);

    /// Handles a completed disk request. Returns whether the mode had issued it.
    fn on_disk(&mut self, _ctx: &mut Ctx<'_>, _token: DiskToken, _result: Result<(), DiskError>) -> bool {
        false
    }

    /// Processes the next pending event, if any.
    fn poll_event(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Option<ModeEvent>;

    /// Resumes work that waited for another part of the mode. Called after every input, following
    /// [`Coordination::poll_event`].
    fn resume(&mut self, _ctx: &mut Ctx<'_>, _parts: &mut Parts) {}

    /// Asks the controller to elect new leaders for the partitions in a failed log directory. Called only if the broker
    /// is running and has other directories left.
    fn log_dir_failed(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// Returns the id and address of the active controller, as known to this broker.
    fn find_controller(&self, parts: &Parts) -> Option<(BrokerId, Address)>;

    /// Returns the broker epoch, which increases with each registration; -1 before the first.
    fn broker_epoch(&self) -> i64;

    /// Creates topics for a client's request or, without `origin`, by auto-creation.
    fn create_topics(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    );

    /// Returns whether this broker is creating the topic.
    fn is_creating(&self, topic: Topic) -> bool;

    /// Writes pending ISR changes directly, if leaders do so in this mode. Returns false if the broker must send
    /// AlterPartition instead.
    fn store_isr_changes(&mut self, _ctx: &mut Ctx<'_>, _parts: &mut Parts) -> bool {
        false
    }

    /// Returns whether leaders write ISR changes directly.
    fn writes_isr(&self) -> bool {
        false
    }

    /// Returns the partition that is locked against reads and writes while its ISR is being stored.
    fn locked(&self) -> Option<TopicPartition> {
        None
    }

    /// Returns whether this process considers itself the active controller.
    fn is_active_controller(&self) -> bool;

    /// Reports the mode's gauges that the last input changed.
    fn report_metrics(&mut self, _ctx: &mut Ctx<'_>) {}
}

/// The mode of a broker, used through [`Coordination`].
#[derive(Clone, Debug, Hash)]
#[expect(clippy::large_enum_variant, reason = "a broker has one, and reaches it with every input")]
pub(super) enum Mode {
    ZooKeeper(ZooKeeperMode),
    Kraft(Box<KraftMode>),
}

impl Mode {
    /// Creates the mode that `spec` selects. `migration` is the quorum that a ZooKeeper-mode broker also joins.
    pub(super) fn new(spec: &BrokerSpec, migration: Option<&RaftSpec>) -> Self {
        match &spec.quorum {
            Some(raft) => Self::Kraft(Box::new(KraftMode::new(spec, raft))),
            None => Self::ZooKeeper(ZooKeeperMode::new(spec, migration)),
        }
    }

    /// Returns the state of the ZooKeeper session. It is expired only until the next [`Coordination::resume`].
    pub(super) fn session(&self) -> Session {
        match self {
            Self::ZooKeeper(mode) => mode.session(),
            Self::Kraft(_) => Session::Connected,
        }
    }

    /// Returns the broker's copy of the metadata log, if it has one.
    pub(super) fn metadata_log(&mut self) -> Option<&mut Raft> {
        match self {
            Self::ZooKeeper(mode) => mode.metadata_log(),
            Self::Kraft(mode) => Some(mode.metadata_log()),
        }
    }

    /// Takes over the durable state of the previous incarnation. Returns whether any of it was lost.
    pub(super) fn inherit(&mut self, old: Self, spec: &BrokerSpec, loss: Loss, random: &mut Random) -> bool {
        match (self, old) {
            (Self::Kraft(mode), Self::Kraft(old)) => mode.inherit(*old, spec, loss, random),
            (Self::ZooKeeper(mode), old) => {
                let log = match old {
                    Self::Kraft(old) => Some(old.into_log()),
                    Self::ZooKeeper(old) => old.into_log(),
                };
                mode.inherit(log.filter(|_| loss != Loss::Disk), spec, loss, random);
                false
            }
            (Self::Kraft(_), Self::ZooKeeper(_)) => false,
        }
    }
}

impl Deref for Mode {
    type Target = dyn Coordination;

    fn deref(&self) -> &Self::Target {
        match self {
            Self::ZooKeeper(mode) => mode,
            Self::Kraft(mode) => &**mode,
        }
    }
}

impl DerefMut for Mode {
    fn deref_mut(&mut self) -> &mut Self::Target {
        match self {
            Self::ZooKeeper(mode) => mode,
            Self::Kraft(mode) => &mut **mode,
        }
    }
}
