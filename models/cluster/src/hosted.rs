//! The interfaces behind which Kafka's own code replaces a model. `faultline-hosted` implements them.
//!
//! An implementation must be a pure function of its inputs, like a model, and report the same observations.

use std::fmt::Debug;
use std::hash::{Hash, Hasher};
use std::panic::{RefUnwindSafe, UnwindSafe};

use faultline_types::id::{ConnId, TopicPartition};
use faultline_types::kafka::kraft::voters::{Replica, VoterChangeEnd, Voters};
use faultline_types::process::Loss;
use faultline_types::random::Random;
use faultline_types::waits;

use crate::kafka::broker::BrokerSpec;
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::server::ControllerSpec;
use crate::kafka::metrics::Metric;
use crate::kafka::protocol::{AlterPartitionRequest, AlterPartitionResponse, Origin, Request, Response};
use crate::messages::{Ctx, In};

/// A whole controller process, with its disk.
pub trait HostedController: Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Handles an input of the process, which runs with `spec`.
    fn on_input(&mut self, spec: &ControllerSpec, input: In, ctx: &mut Ctx<'_>);

    /// Ends the process; see [`Process::crash`](faultline_types::process::Process::crash).
    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool;

    /// Returns the state that operators and monitors see.
    fn status(&self) -> &ControllerStatus;

    /// Returns an independent copy that continues from the current state.
    fn fork(&self) -> Box<dyn HostedController>;
}

/// The state of a controller that operators and monitors see.
#[derive(Clone, Debug)]
pub struct ControllerStatus {
    /// Its node id and directory id.
    pub replica: Replica,
    /// The newest voter set in its log.
    pub voters: Voters,
    /// The epoch in which it leads the quorum, if it does.
    pub leader_epoch: Option<i32>,
    /// Whether it considers itself the active controller.
    pub is_active: bool,
    /// Whether it knows a leader and a high watermark.
    pub has_caught_up: bool,
    /// The outcome of the operator's last voter change, once there is one.
    pub voter_change_end: Option<VoterChangeEnd>,
}

/// A broker's replicas of all topics but the coordinators', with their logs and fetchers. The modelled broker keeps its
/// lifecycle, its sockets, its copy of the metadata log and its coordinators.
pub trait HostedReplicas: Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Handles an input that concerns its own timers, fsyncs or connections, and returns any other.
    fn intercept(&mut self, input: In, ctx: &mut Ctx<'_>) -> Option<In>;

    /// Begins to serve a request. Returns false if it concerns none of these replicas.
    fn serve(&mut self, origin: Origin, request: &Request, ctx: &mut Ctx<'_>) -> bool;

    /// Handles an event of the broker.
    fn on_event(&mut self, event: BrokerEvent<'_>, ctx: &mut Ctx<'_>);

    /// Takes the oldest action that the broker has yet to perform.
    fn next_action(&mut self) -> Option<BrokerAction>;

    /// Ends the process; see [`Process::crash`](faultline_types::process::Process::crash).
    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool;

    /// Returns what a replica waits for. Asking does not change the run.
    fn wait(&self, partition: TopicPartition) -> waits::Replica;

    /// Returns a partition that delays a Produce request on one of a client's connections.
    fn delayed_produce(&self, is_clients: &dyn Fn(ConnId) -> bool) -> Option<TopicPartition>;

    /// Returns an independent copy that continues from the current state.
    fn fork(&self) -> Box<dyn HostedReplicas>;
}

/// An event of a broker that concerns its hosted replicas.
#[derive(Debug)]
pub enum BrokerEvent<'a> {
    /// The broker publishes metadata. The first time in each incarnation, the logs are loaded.
    Metadata {
        /// The configuration of this incarnation.
        spec: &'a BrokerSpec,
        /// The epoch of its registration.
        broker_epoch: i64,
        /// Whether the ISR check starts at a random point of its period, as on a broker that has run for long.
        has_random_timers: bool,
        /// The whole metadata.
        image: &'a Image,
    },
    /// The controller has answered [`BrokerAction::AlterPartition`].
    IsrAnswer(AlterPartitionResponse),
    /// A controlled shutdown begins.
    Leaving,
    /// The broker has stopped serving, and flushes its logs.
    Stopping,
    /// The flush is complete, and the process is about to exit.
    Flushed,
}

/// An action that hosted replicas need from their broker.
#[derive(Clone, Debug)]
pub enum BrokerAction {
    /// Complete a request. With `acks=0` it has no response.
    Respond(Origin, Option<Response>),
    /// Close an accepted connection.
    HangUp(ConnId),
    /// Send this to the controller until it answers.
    AlterPartition(AlterPartitionRequest),
    /// Set the hosted replicas' share of a gauge.
    Gauge(Metric, u64),
    /// Count an event in a meter.
    Mark(Metric),
}

impl Clone for Box<dyn HostedController> {
    fn clone(&self) -> Self {
        self.fork()
    }
}

impl Clone for Box<dyn HostedReplicas> {
    fn clone(&self) -> Self {
        self.fork()
    }
}

/// The place of a hosted part in a process. Its memory is opaque, so its state shows only in what it does.
#[derive(Clone, Debug)]
pub(crate) struct Slot<T>(pub(crate) Option<T>);

impl<T> Hash for Slot<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
