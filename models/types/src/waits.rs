//! Facts about what each request of a simulation is waiting for.
//!
//! The models and the network answer these questions from their own state, without changing it. Only a run with an
//! [`Inspector`] is ever asked, so fuzzing does not pay for explanations. Real hosts cannot answer them.

use crate::id::{BrokerId, FaultId, Group, MemberId, ProcessId, TopicPartition};
use crate::observation::Observed;
use crate::time::{Instant, Span};

/// An observer that also questions the simulation between two events.
pub trait Inspector {
    /// Handles an observation.
    fn record(&mut self, seen: &Observed);
    /// Returns the time of the next inspection. Each inspection must advance it.
    fn next_inspection(&self) -> Instant;
    /// Inspects the simulation, after all events up to [`Self::next_inspection`].
    fn inspect(&mut self, facts: &dyn Facts);
}

/// The current waits of a simulation.
pub trait Facts {
    /// Returns the wait of a client's oldest record for a partition, or of its next one. A group member writes to its
    /// partition of `__consumer_offsets`. `None` if the process is no such client.
    fn writer(&self, client: ProcessId, partition: TopicPartition) -> Option<Request>;
    /// Returns the wait of a client for the next record of a partition; `None` if it is not assigned the partition.
    fn reader(&self, client: ProcessId, partition: TopicPartition) -> Option<Read>;
    /// Returns the id under which a consumer is in its group.
    fn member_id(&self, consumer: ProcessId) -> Option<MemberId>;
    /// Returns a broker's replica of a partition.
    fn replica(&self, broker: ProcessId, partition: TopicPartition) -> Replica;
    /// Returns a partition whose high watermark delays a client's Produce request. A broker serves the requests of a
    /// connection in order, so the client's other writes wait too.
    fn delayed_produce(&self, broker: ProcessId, client: ProcessId) -> Option<TopicPartition>;
    /// Returns the wait of a coordinator before it can assign a partition to a member of a group.
    fn coordinator(&self, broker: ProcessId, group: &Group, partition: TopicPartition) -> Option<Coordinator>;
    /// Returns the state of the connections that `from` has opened to `to`.
    fn connection(&self, from: ProcessId, to: ProcessId) -> Connection;
    /// Returns the time that a new input waits for the CPU.
    fn cpu(&self, process: ProcessId) -> Option<Delay>;
    /// Returns the time until a process's disk requests complete; `None` if it has none.
    fn disk(&self, process: ProcessId) -> Option<Delay>;
    /// Returns the facts whose types are internal, as an `InternalFacts`: the replicas that are catching up, and the
    /// subjects of the unmet liveness conditions.
    #[doc(hidden)]
    fn copies(&self) -> &dyn std::any::Any {
        &()
    }
}

/// The wait of a client's request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// A response or a connection of this broker.
    Broker(BrokerId),
    /// A connection to this broker. An attempt has failed, and the client has no connection to another one.
    Stranded(BrokerId),
    /// Room on the connection to this broker, which has the maximum number of requests in flight.
    Saturated(BrokerId),
    /// The end of a retry backoff of this length, after which the request goes to this broker.
    Backoff(BrokerId, Span),
    /// The name of the leader or coordinator, from this process if the client is asking one.
    Metadata(Option<ProcessId>),
    /// The first metadata of a client whose bootstrap list leaves brokers out, from this process if it is asking one.
    Bootstrap(Option<ProcessId>),
    /// A producer id, from this process if the client is asking one.
    ProducerId(Option<ProcessId>),
}

/// The wait of a consumer for a partition that it is assigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Read {
    /// A fetch or an offset lookup.
    Fetch {
        /// The wait of the request.
        request: Request,
        /// The next offset to read, if it is known.
        position: Option<u64>,
        /// Whether the leader has redirected the consumer to a follower (KIP-392).
        is_from_follower: bool,
    },
    /// A commit, or the committed offset.
    Coordinator,
    /// The application, which must first write earlier records: to this partition, or else in a transaction.
    Output(Option<TopicPartition>),
    /// Nothing: the position is invalid, and there is no reset policy.
    Halted,
}

/// The role of a replica, as its own broker sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Replica {
    /// It has no role, or the broker has no such replica.
    Idle,
    /// Its log directory has failed.
    Offline,
    /// It fetches from a leader.
    Follower {
        /// The leader epoch in its requests.
        epoch: i32,
        /// Whether its fetcher waits for an fsync.
        is_flushing: bool,
        /// Whether it waits for `replica.fetch.backoff.ms` after an error.
        is_backing_off: bool,
    },
    /// It leads.
    Leader(Leader),
}

/// The waits of a partition's leader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leader {
    /// The leader epoch.
    pub epoch: i32,
    /// The high watermark.
    pub high_watermark: u64,
    /// Size of the committed ISR.
    pub in_sync: usize,
    /// The followers that the high watermark waits for. They may be outside the ISR.
    pub awaited: Vec<BrokerId>,
    /// Whether an ISR change waits for the controller or for ZooKeeper.
    pub is_changing_isr: bool,
    /// Whether the broker writes ISR changes to ZooKeeper itself, as before Kafka 2.7.
    pub writes_isr: bool,
    /// Whether a Produce request waits for an fsync.
    pub is_flushing: bool,
}

/// The wait of a group's coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Coordinator {
    /// It is reading its partition of `__consumer_offsets`.
    Loading,
    /// A new group waits for more members, for this `group.initial.rebalance.delay.ms`.
    InitialDelay(Span),
    /// These members hold the partition or have yet to join a rebalance. Each comes with its session timeout.
    Members(Vec<(MemberId, Span)>),
}

/// The connections from one process to another. `S` identifies the source of a disturbance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Connection<S = FaultId> {
    /// Whether one is established at both ends.
    pub is_open: bool,
    /// Time since which one has been retransmitting without progress, or has had no peer.
    pub stalled_since: Option<Instant>,
    /// The last packet that a firewall rule, a missing route or a DNS answer stopped.
    pub blocked: Option<Dropped<S>>,
    /// The last packet that was lost at random or in a full queue.
    pub lost: Option<Dropped<S>>,
    /// The largest part of the current latency.
    pub delay: Delay<S>,
    /// The oldest backlog of data that waits for TCP's window.
    pub bottleneck: Option<Bottleneck<S>>,
}

/// A connection that carries less than its sender offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bottleneck<S = FaultId> {
    /// Time since which data has been waiting.
    pub since: Instant,
    /// Whether the accepting process is the sender.
    pub is_response: bool,
    /// The recent throughput, in bytes per second.
    pub rate: u64,
    /// The round-trip time without queues.
    pub round_trip: Span,
    /// The reason why it is not faster.
    pub limit: Limit,
    /// The source of the loss, the bandwidth limit or the delay; `None` for the link itself.
    pub by: Option<S>,
}

/// A limit on the throughput of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Limit {
    /// The socket buffers allow this many bytes per round trip.
    Buffers(u32),
    /// Packet loss keeps the congestion window small.
    Loss,
    /// A link of this many bytes per second is full.
    Bandwidth(u64),
    /// The congestion window is still growing.
    SlowStart,
}

/// A dropped packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dropped<S = FaultId> {
    /// Time at which it was sent.
    pub at: Instant,
    /// The source; `None` for the link itself.
    pub by: Option<S>,
    /// Whether the source is still active.
    pub is_active: bool,
}

/// A delay and its source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delay<S = FaultId> {
    /// Its length.
    pub length: Span,
    /// The source; `None` for the link or disk itself.
    pub by: Option<S>,
}
