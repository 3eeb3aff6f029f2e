//! All process types of a Kafka deployment in one enum, which avoids boxing and dynamic dispatch on every input.

use std::hash::Hash;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::Port;
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::process::{Context, Input, Loss, Process, TERMINATED, WriteBack};
use faultline_types::random::Random;
use faultline_types::socket::SocketBuffers;

use crate::guest::Guest;
use crate::kafka::broker::{Broker, server_buffers};
use crate::kafka::client::{AdminClient, Consumer, Producer, Relay};
use crate::kafka::connect::MirrorMaker;
use crate::kafka::kraft::server::Controller;
use crate::messages::{Message, Timer};
use crate::zk::client::ZkClientTimerKind;
use crate::zk::server::Server;
use crate::zk::session_client::SessionClient;

/// A process of the deployment.
#[derive(Debug, Hash)]
#[expect(
    clippy::large_enum_variant,
    reason = "there are a dozen of them, and each is reached by index a million times"
)]
pub enum Node {
    /// A ZooKeeper server.
    ZooKeeper(Server),
    /// A Kafka broker.
    Broker(Broker),
    /// A KRaft controller.
    Controller(Box<Controller>),
    /// A producing application.
    Producer(Producer),
    /// A consuming application.
    Consumer(Consumer),
    /// The admin client that creates the topics.
    Admin(AdminClient),
    /// An application with a ZooKeeper session.
    Session(SessionClient),
    /// A MirrorMaker 2 worker.
    MirrorMaker(Box<MirrorMaker>),
    /// A real client.
    Relay(Relay),
    /// A user's own program.
    Guest(Guest),
}

/// Keeps a server's deadlines from noticing a step of its wall clock that only changes the date of the run.
pub fn ignore_clock_step(node: &mut Node, by_ns: i64) {
    match node {
        Node::Broker(broker) => broker.ignore_clock_step(by_ns),
        Node::Controller(controller) => controller.ignore_clock_step(by_ns),
        _ => {}
    }
}

// A derived `clone` is `#[inline]`, so every crate that copies a run would compile it again for every model.
impl Clone for Node {
    #[inline(never)]
    fn clone(&self) -> Self {
        match self {
            Self::ZooKeeper(process) => Self::ZooKeeper(process.clone()),
            Self::Broker(process) => Self::Broker(process.clone()),
            Self::Controller(process) => Self::Controller(process.clone()),
            Self::Producer(process) => Self::Producer(process.clone()),
            Self::Consumer(process) => Self::Consumer(process.clone()),
            Self::Admin(process) => Self::Admin(process.clone()),
            Self::Session(process) => Self::Session(process.clone()),
            Self::MirrorMaker(process) => Self::MirrorMaker(process.clone()),
            Self::Relay(process) => Self::Relay(process.clone()),
            Self::Guest(process) => Self::Guest(process.clone()),
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: Input<Message, Timer>, ctx: &mut Context<'_, Message, Timer>) {
        // Only brokers, controllers, consumers and Connect workers shut down gracefully. `QuorumPeerMain` has no
        // shutdown hook, and a producer does not flush its records on SIGTERM: the kernel closes their sockets.
        let has_work = matches!(self, Self::Broker(_) | Self::Controller(_) | Self::Consumer(_) | Self::MirrorMaker(_));
        if matches!(input, Input::Terminate) && !has_work && !matches!(self, Self::Guest(_)) {
            return ctx.exit(TERMINATED);
        }
        match self {
            Self::ZooKeeper(server) => server.on_input(input, ctx),
            Self::Broker(broker) => broker.on_input(input, ctx),
            Self::Controller(controller) => controller.on_input(input, ctx),
            Self::Producer(producer) => producer.on_input(input, ctx),
            Self::Consumer(consumer) => consumer.on_input(input, ctx),
            Self::Admin(admin) => admin.on_input(input, ctx),
            Self::Session(session) => session.on_input(input, ctx),
            Self::MirrorMaker(worker) => worker.on_input(input, ctx),
            Self::Relay(relay) => relay.on_input(input, ctx),
            Self::Guest(guest) => guest.on_input(input, ctx),
        }
    }

    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        match self {
            Self::ZooKeeper(server) => server.crash(loss, random),
            Self::Broker(broker) => broker.crash(loss, random),
            Self::Controller(controller) => controller.crash(loss, random),
            Self::Producer(producer) => producer.crash(loss, random),
            Self::Consumer(consumer) => consumer.crash(loss, random),
            Self::Admin(admin) => admin.crash(loss, random),
            Self::Session(session) => session.crash(loss, random),
            Self::MirrorMaker(worker) => worker.crash(loss, random),
            Self::Guest(guest) => guest.crash(loss, random),
            Self::Relay(relay) => {
                relay.crash();
                false
            }
        }
    }

    fn write_back(&mut self, done: WriteBack) {
        match self {
            Self::ZooKeeper(server) => server.write_back(done),
            Self::Broker(broker) => broker.write_back(done),
            Self::Controller(controller) => controller.write_back(done),
            Self::Guest(guest) => guest.write_back(done),
            // These have no files.
            Self::Producer(_)
            | Self::Consumer(_)
            | Self::Admin(_)
            | Self::Session(_)
            | Self::MirrorMaker(_)
            | Self::Relay(_) => {}
        }
    }

    fn yields_to_input(timer: &Timer) -> bool {
        match timer {
            Timer::ZkServer(timer) => timer.is_read_timeout(),
            Timer::ZkClient(timer) => timer.kind == ZkClientTimerKind::Wake,
            Timer::Backlog
            | Timer::DeleteRecords
            | Timer::Migration(_)
            | Timer::SessionClient
            | Timer::Kafka(_)
            | Timer::Guest(_) => false,
        }
    }

    fn socket_buffers(&self, to: Option<Port>) -> SocketBuffers {
        match self {
            Self::Broker(broker) => broker.socket_buffers(to),
            Self::Controller(_) => server_buffers(&BrokerConfig::default(), to),
            Self::Producer(producer) => producer.socket_buffers(),
            Self::Consumer(consumer) => consumer.socket_buffers(),
            Self::MirrorMaker(worker) => worker.socket_buffers(),
            Self::Guest(guest) => guest.socket_buffers(to),
            // ZooKeeper sets none, admin requests are small, and the settings of real clients are unknown.
            Self::ZooKeeper(_) | Self::Session(_) | Self::Admin(_) | Self::Relay(_) => SocketBuffers::default(),
        }
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}
