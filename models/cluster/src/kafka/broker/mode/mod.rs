//! The two ways in which a broker belongs to its cluster: by a session with ZooKeeper and a controller among the brokers, or by a quorum
//! of controllers that keep the metadata as a log (KRaft).
//!
//! A [`Broker`](super::Broker) is its [`Parts`], which know of no mode, and one [`Mode`]. This is the contract between them; whoever
//! writes a mode implements [`Coordination`], adds a variant to [`Mode`], and touches nothing else in `broker/`.
//!
//! **What a mode does in the life of a broker**, in this order:
//!
//! | the broker calls | the mode answers, then or with a later input, by |
//! |---|---|
//! | [`start`](Coordination::start) | [`Parts::load_logs`], once it knows the cluster's id |
//! | [`register`](Coordination::register), when the logs are loaded | [`Parts::open`], or [`Parts::fail_startup`] |
//! | [`leave`](Coordination::leave), on SIGTERM | [`Observation::ControlledShutdownEnd`] for each attempt, and [`Parts::stop_serving`] after the last |
//! | [`close`](Coordination::close), when the logs are closed, until that is [`Closing::Done`] | the process ends |
//!
//! **What a mode tells the broker**, whenever it learns it:
//!
//! - [`Parts::update_metadata`]: who is controller, which brokers live (fenced ones do not), how partitions stand. Clients, group
//!   coordinators and fetches are served from that. Before the roles, so that a follower's new leader is known to be alive.
//! - [`Parts::change_roles`] and [`Parts::stop_replicas`]: what of that concerns this broker's own replicas. These are the requests of
//!   the ZooKeeper-mode controller; a metadata log's delta is put in the same words, with the epoch of the quorum's leader as
//!   `controller_epoch`. `broker_epoch` is for the mode alone to look at. Not before the logs are loaded: they would be made anew.
//!
//! **What the broker asks a mode**: [`find_controller`](Coordination::find_controller) and [`broker_epoch`](Coordination::broker_epoch) for
//! requests that it sends to the controller itself, which are AlterPartition for ISR changes and AllocateProducerIds;
//! [`create_topics`](Coordination::create_topics); [`log_dir_failed`](Coordination::log_dir_failed).
//!
//! **Inputs.** The mode gets whatever is nobody else's: messages that are not Kafka's, what happens on connections that it dialled, its
//! timers, and requests among brokers and controllers. It gets them to the end, also while the broker stops. An input may leave several
//! things to act on; the broker takes them one by one with [`hear`](Coordination::hear), after every input of any kind.
//!
//! Effects go out through `ctx` in the order in which they are pushed, answers through [`ReplicaManager::answers`].
//!
//! [`ReplicaManager::answers`]: crate::kafka::replica::ReplicaManager::answers
//! [`Observation::ControlledShutdownEnd`]: crate::observation::Observation::ControlledShutdownEnd

mod kraft;
mod zookeeper;

use std::ops::{Deref, DerefMut};

pub(super) use self::kraft::KraftMode;
pub(super) use self::zookeeper::ZooKeeperMode;
use super::BrokerSpec;
pub(crate) use super::parts::Parts;
use crate::kafka::channel::ConnInput;
use crate::kafka::protocol::{Origin, Request};
use crate::world::{Ctx, Message, Timer};
use faultline_types::id::{Address, BrokerId, ConnId, DiskToken, Topic, TopicPartition};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::Span;

/// What a mode heard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Heard {
    /// Something that it has acted on.
    Something,
    /// [`Coordination::locked`] may be another partition now: requests that waited for it are served.
    Unlocked,
}

/// How far a mode has come with its own end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Closing {
    /// It waits for an input.
    Waits,
    /// It has done a step, and is to be asked again.
    Goes,
    /// Nothing is left.
    Done,
}

/// A topic to be created, with its number of partitions and replication factor; 0 means the broker's default.
pub(crate) type NewTopic = (Topic, u16, u16);

/// What a broker needs of its mode. See the [module](self) for the order of things.
pub(crate) trait Coordination {
    /// The process starts: contact is to be made.
    fn start(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// The logs are loaded: the broker is to be registered.
    fn register(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// The broker is to end and serves on meanwhile: the controller is to move its leaderships away (controlled shutdown).
    fn leave(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// The logs are closed: whatever the mode holds is to be given back, step by step.
    fn close(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Closing;

    /// A message that is not Kafka's.
    fn on_message(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, conn: ConnId, message: Message);

    /// Something happened on a connection that this process dialled, and that is not one of a fetcher's or of the broker's own
    /// conversations with the controller.
    fn on_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput);

    /// A timer fired that the broker itself has not set.
    fn on_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer);

    /// A request among brokers and controllers.
    fn on_request(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Origin, request: Request);

    /// A request to the disk has ended. Returns whether it was one of its own.
    fn on_disk(&mut self, _ctx: &mut Ctx<'_>, _token: DiskToken, _result: Result<(), DiskError>) -> bool {
        false
    }

    /// Acts on the next thing that earlier inputs have left, if there is any.
    fn hear(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Option<Heard>;

    /// Goes on with what waited for another part of the mode. Called after every input, behind [`Coordination::hear`].
    fn go_on(&mut self, _ctx: &mut Ctx<'_>, _parts: &mut Parts) {}

    /// A log directory of the running broker failed, and others are left: the controller is to elect other leaders for what was in it.
    fn log_dir_failed(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts);

    /// Where the active controller listens, as far as this broker knows.
    fn find_controller(&self, parts: &Parts) -> Option<(BrokerId, Address)>;

    /// The epoch of the broker's registration; -1 before the first. It rises with each.
    fn broker_epoch(&self) -> i64;

    /// Creates topics, for a client that asks the controller for it, or (without `origin`) because this broker misses them.
    fn create_topics(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    );

    /// Whether this broker is creating the topic.
    fn is_creating(&self, topic: Topic) -> bool;

    /// Stores the ISR changes of this broker's partitions where that is not the controller's work. Returns false where it is: then the
    /// broker asks it with AlterPartition.
    fn store_isr_changes(&mut self, _ctx: &mut Ctx<'_>, _parts: &mut Parts) -> bool {
        false
    }

    /// The partition that nobody can read or write, because its ISR is being stored.
    fn locked(&self) -> Option<TopicPartition> {
        None
    }

    /// Whether this process takes itself for the active controller.
    fn is_active_controller(&self) -> bool;

    /// Reports gauges of its own that an input has changed.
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
    /// The mode that a specification asks for.
    pub(super) fn new(spec: &BrokerSpec) -> Self {
        match &spec.quorum {
            Some(raft) => Self::Kraft(Box::new(KraftMode::new(spec, raft))),
            None => Self::ZooKeeper(ZooKeeperMode::new(spec)),
        }
    }

    /// The process has ended, and this is the mode of its next life: it takes what the old one kept on disk. Returns whether anything of
    /// that is lost.
    pub(super) fn inherit(&mut self, old: Self, loss: Loss, random: &mut Random) -> bool {
        match (self, old) {
            (Self::Kraft(mode), Self::Kraft(old)) => mode.inherit(*old, loss, random),
            _ => false,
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
