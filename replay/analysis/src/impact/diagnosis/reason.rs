//! The conditions at which a chain of waits ends.

use std::sync::Arc;

use faultline_types::id::{Group, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::time::Span;

use super::harm::Harm;
use super::impasse::Impasse;
use crate::impact::migration::Hazard;
use crate::impact::obstacle::Obstacle;
use crate::impact::state::{Absence, MinIsr};
use crate::impact::timeouts::Timeout;
use crate::impact::transactions::Blocker;

/// A condition that blocks a client, with the details that its sentence needs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) enum Reason {
    /// No voter can collect a majority. `votes` is the highest number of votes that any voter can collect. `lost`
    /// counts the voters that are down or cannot vote.
    NoQuorum {
        voters: Vec<ProcessId>,
        votes: usize,
        lost: usize,
        /// Whether the placement of the voters is to blame: a single site holds at least half of them, and is down or
        /// cut off.
        is_site_failure: bool,
    },
    MinoritySide {
        producer: ProcessId,
    },
    TooFewReplicas {
        /// A replica in the site that has all the missing ones, and a broker in a site without any replica.
        misplaced: Option<(ProcessId, ProcessId)>,
        reachable: usize,
        topic: Topic,
        replicas: usize,
        down: usize,
        min_isr: MinIsr,
        /// A replica that a step has stopped.
        stopped: Option<(ProcessId, Absence)>,
    },
    IsrTooSmall {
        in_sync: usize,
        min_isr: MinIsr,
    },
    NoReplica {
        client: ProcessId,
        topic: Topic,
        replicas: usize,
        /// The replica, if there is just one.
        only: Option<ProcessId>,
        all_down: bool,
        /// A replica that a step has stopped.
        stopped: Option<(ProcessId, Absence)>,
    },
    /// A broker does not come back, although the fault that stopped it has ended.
    NotStarted {
        broker: ProcessId,
        /// The reason for which it last exited by itself.
        exit: Option<Arc<str>>,
        wait: Option<Box<Self>>,
    },
    NoBootstrap {
        client: ProcessId,
        servers: Vec<ProcessId>,
    },
    Stranded {
        client: ProcessId,
        former: ProcessId,
    },
    ClientIsolated {
        client: ProcessId,
    },
    LeaderUnreachable {
        client: ProcessId,
        leader: ProcessId,
    },
    ControllerUnreachable {
        leader: ProcessId,
        controller: ProcessId,
    },
    NoIsrCandidate {
        leader: ProcessId,
        min_isr: MinIsr,
    },
    /// The leader has not been replaced yet. If `absence` is `None`, it is running but cut off from the quorum.
    Failover {
        leader: ProcessId,
        absence: Option<Absence>,
    },
    IsrShrink {
        follower: ProcessId,
        absence: Option<Absence>,
        timeout: Timeout,
    },
    /// The leader waits for a follower that left the ISR while it was caught up (`maybeIncrementLeaderHW`).
    DepartedFollower {
        follower: ProcessId,
        absence: Option<Absence>,
    },
    /// A follower has restarted, and has not been told its leader yet.
    RestartedFollower {
        follower: ProcessId,
    },
    /// An ISR member's last fetch failed, and it waits before the next.
    FetchBackoff {
        follower: ProcessId,
    },
    /// The last leader has restarted, and no replica has been made the leader since.
    NotReelected {
        leader: ProcessId,
    },
    /// The last leader is back, but has left the ISR, whose members are unavailable.
    SuccessorAbsent {
        leader: ProcessId,
    },
    Election,
    /// In ZooKeeper mode, no broker has taken over from the last controller yet.
    NoController {
        last: ProcessId,
        /// Whether it is within reach of ZooKeeper, so that no timeout is awaited.
        has_session: bool,
    },
    StaleLeader {
        producer: ProcessId,
        former: ProcessId,
    },
    /// The client talks to a broker that does not know that it has lost the leadership.
    DeposedLeader {
        client: ProcessId,
        former: ProcessId,
        is_fenced: bool,
    },
    /// The client has not learned of the new leader.
    StaleMetadata {
        client: ProcessId,
        leader: ProcessId,
    },
    RetryBackoff {
        client: ProcessId,
    },
    /// The client's requests complete, but more slowly than it creates batches.
    Backlog {
        client: ProcessId,
    },
    TaskFailed {
        worker: ProcessId,
        error: ErrorCode,
    },
    /// The workers' leader withholds tasks, for this `scheduled.rebalance.max.delay.ms`.
    TasksWithheld(u32),
    WorkerStopping(ProcessId),
    /// The source connector has not found a new partition. It looks at this interval, if at all.
    Undiscovered {
        partition: TopicPartition,
        interval: Option<Span>,
        /// Whether the connector may run on a worker that cannot reconfigure the tasks.
        needs_leader: bool,
    },
    Harmed {
        harm: Harm,
        has_fault: bool,
    },
    /// The evidence ends here.
    Unknown,
    /// Neither the consumer nor another member of its group runs.
    ConsumerDown {
        consumer: ProcessId,
        absence: Absence,
        group: Option<Group>,
    },
    Rebalance,
    InitialDelay(Span),
    /// The coordinator waits for a member's session to expire. If `absence` is `None`, the member is cut off from it.
    SilentMember {
        member: ProcessId,
        absence: Option<Absence>,
        timeout: Span,
    },
    /// The coordinator waits for a member id that a real client has stopped using.
    FormerMember {
        member: ProcessId,
        timeout: Span,
        is_rebalancing: bool,
    },
    /// A send has failed, and the workload has had no further record for the partition.
    NoRecord {
        producer: ProcessId,
        partition: TopicPartition,
    },
    /// A real producer could write, and sends nothing.
    NoRequest {
        client: ProcessId,
    },
    /// The consumer has stopped, because its position is invalid and it has no reset policy.
    NoPosition {
        consumer: ProcessId,
    },
    SourceUnreachable {
        consumer: ProcessId,
        source: ProcessId,
    },
    /// The consumer fetches from a former leader that is cut off from the current one.
    StaleSource {
        consumer: ProcessId,
        source: ProcessId,
    },
    /// The consumer fetches from a follower (KIP-392) that is cut off from its leader or has left the ISR.
    StaleFollower {
        consumer: ProcessId,
        source: ProcessId,
        is_cut_off: bool,
    },
    HighWatermark {
        follower: ProcessId,
    },
    /// This Kafka version does not advance the high watermark while the ISR is below `min.insync.replicas`.
    UncommittedBelowMinIsr {
        in_sync: usize,
        min_isr: MinIsr,
    },
    /// The leader waits for a follower with a failed log directory to rejoin the ISR (`shouldWaitForReplicaToJoinIsr`).
    OfflineFollower {
        follower: ProcessId,
    },
    /// The leader does not notice that a follower lags, because its wall clock was stepped back.
    UnnoticedLag {
        leader: ProcessId,
        follower: ProcessId,
    },
    /// A static member is away, and returns before its session expires.
    StaticMemberAway {
        member: ProcessId,
        absence: Absence,
    },
    /// The leader rejects the producer's timestamps.
    ClockSkew {
        producer: ProcessId,
    },
    /// The producer or the leader rejects the records for their size.
    TooLarge {
        producer: ProcessId,
    },
    /// The producer's batches do not fit into a segment.
    ExceedsSegment(ProcessId),
    /// A replica cannot join the ISR. If `absence` is `None`, it is running but cut off from the leader or the quorum.
    ReplicaAway {
        partition: TopicPartition,
        replica: ProcessId,
        absence: Option<Absence>,
    },
    Operation(Obstacle),
    Migration(Hazard),
    Impasse(Impasse),
    /// A producer's records wait for its transaction, not for their partition.
    Transaction {
        producer: ProcessId,
        blocker: Box<Blocker>,
    },
    /// A `read_committed` consumer has reached an open transaction of `producer`.
    LastStableOffset {
        consumer: ProcessId,
        partition: TopicPartition,
        producer: ProcessId,
    },
}

impl Reason {
    /// Returns whether the condition makes a request impossible, rather than slow.
    pub(in crate::impact) const fn is_blocking(&self) -> bool {
        !matches!(
            self,
            Self::Harmed { .. } | Self::Election | Self::Backlog { .. } | Self::RetryBackoff { .. } | Self::Unknown
        )
    }

    /// Returns whether the condition lasts as long as its fault, rather than until a timeout.
    pub(super) const fn is_lasting(&self) -> bool {
        use Reason::{ControllerUnreachable, LeaderUnreachable, MinoritySide, NoIsrCandidate, NoQuorum};
        matches!(
            self,
            NoQuorum { .. }
                | MinoritySide { .. }
                | NoIsrCandidate { .. }
                | Self::SuccessorAbsent { .. }
                | LeaderUnreachable { .. }
                | ControllerUnreachable { .. }
        )
    }

    pub(super) const fn lacks_replicas(&self) -> bool {
        use Reason::{IsrTooSmall, NoIsrCandidate, NoReplica, NotStarted, TooFewReplicas};
        matches!(
            self,
            TooFewReplicas { .. } | IsrTooSmall { .. } | NoReplica { .. } | NoIsrCandidate { .. } | NotStarted { .. }
        )
    }
}
