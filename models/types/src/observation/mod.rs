//! Events that an operator or a checker could see. Invariants read nothing else, so they can also be checked on real
//! hosts.
//!
//! The driver stamps every observation with the true time, the process and its incarnation ([`Observed`]). The enum is
//! versioned: readers of recorded observations reject any other [`VERSION`].

mod class;
mod families;
mod parts;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::fingerprint::Unhashed;
use crate::id::{
    BrokerId, FaultId, Group, MemberId, ProcessId, SessionId, Topic, TopicId, TopicPartition, ValueId, Zxid,
};
use crate::kafka::admin::AdminRequest;
use crate::kafka::config::{Acks, BrokerConfig};
use crate::kafka::dynamic_config::DynamicConfigs;
use crate::kafka::kraft::records::{Batch, Record};
use crate::kafka::kraft::voters::{VoterChange, VoterChangeEnd};
use crate::kafka::metrics::Metric;
use crate::kafka::protocol::{ErrorCode, ProducerMark};
use crate::process::DiskError;
use crate::time::{Instant, Span};
use crate::zk::protocol::{Txn, ZkError};
use families::observations;

pub use class::{FaultClass, StepClass};
pub use parts::{
    ControlRequestKind, DownCause, FaultScope, FetchOutcome, GroupState, QuorumRole, RemovalReason, ReplicaRole,
    ServedState, StepOutcome, TruncateReason, ZkClientState, ZkRole,
};

/// Version of the observation format.
pub const VERSION: u32 = 1;

/// An observation with its time and source.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Observed {
    /// True time.
    pub at: Instant,
    /// The observed process. Faults are attributed to process 0.
    pub process: ProcessId,
    /// The process's incarnation, counted from 1.
    pub incarnation: u32,
    /// The event.
    pub what: Observation,
}

observations! {
    /// An observable event.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(tag = "kind", rename_all = "snake_case")]
    pub enum Observation;

    /// Process lifecycle, faults and run phases, reported by the engine or by the fault injector on real hosts.
    Engine {
        /// The process started.
        Up = 0,
        /// The process terminated.
        Down {
            /// Whether written data was lost.
            lossy: bool,
            /// The cause.
            cause: DownCause,
        } = 1,
        /// The process was paused (SIGSTOP, GC).
        Pause = 2,
        /// The process resumed.
        Resume = 3,
        /// The fault `stall-threads` held a thread of the process at a new place. Later stalls there are not reported.
        ThreadStalled {
            /// The name of the thread.
            thread: Arc<str> as prose,
            /// The class and the method, as that fault's `methods` takes them.
            method: Arc<str> as prose,
            /// The frames of the thread, one on each line.
            stack: Arc<str> as prose,
        } = 252,
        /// A fault began.
        FaultBegin {
            /// The fault.
            fault: FaultId,
            /// The fault type, for display and grouping: `cut`, `loss`, `kill` ...
            name: Arc<str>,
            /// A full description.
            text: Arc<str> as prose,
            /// The affected processes, hosts and links.
            scope: Box<FaultScope>,
        } = 4,
        /// A fault ended.
        FaultEnd {
            /// The fault.
            fault: FaultId,
        } = 5,
        /// The final read began: producers stop, and consumers read to the end. Attributed to process 0.
        LastRead = 80,
    }

    /// The ZooKeeper ensemble.
    ZkServer {
        /// A server's role changed. `Leading` and `Following` are reported when the server starts to serve (BROADCAST).
        ZkRole {
            /// The new role.
            role: ZkRole,
            /// The epoch it leads or follows in; its current epoch otherwise.
            epoch: u32,
            /// Its last logged zxid.
            last_zxid: Zxid,
        } = 6,
        /// A server has started and read its disk.
        ZkLoaded {
            /// The last transaction of its log.
            zxid: Zxid,
            /// The last transaction that an fsync is known to have covered, or that survived a power loss.
            durable: Zxid,
        } = 7,
        /// A server enters an election.
        ZkElection {
            /// The zxid that it votes with.
            vote: Zxid,
            /// The last transaction applied to its tree.
            applied: Zxid,
            /// The last transaction of its log.
            logged: Zxid,
        } = 8,
        /// A learner has stored `currentEpoch`.
        ZkEpochEntered {
            /// The epoch.
            epoch: u32,
            /// The last committed transaction in the history received from the epoch's leader.
            history: Zxid,
        } = 9,
        /// A leader proposes a transaction.
        ZkPropose {
            /// The transaction.
            zxid: Zxid,
            /// Digest of the transaction alone.
            content: u64,
        } = 10,
        /// A server acknowledges transactions to its leader, or to itself if it leads.
        ZkAck {
            /// The newest proposal acknowledged, or NEWLEADER's zxid.
            zxid: Zxid,
            /// The last transaction that the acknowledgement covers, along with all earlier ones.
            history: Zxid,
        } = 11,
        /// A server received a message that is illegal in its current phase and abandoned its role.
        ZkIllegalMessage {
            /// The message and the phase.
            what: Arc<str> as prose,
        } = 12,
        /// A server's log is now durable up to `zxid`.
        ZkLog {
            /// The last transaction.
            zxid: Zxid,
            /// Digest of the log up to it.
            digest: u64,
        } = 13,
        /// A leader counted a quorum for a transaction.
        ZkCommit {
            /// The transaction.
            zxid: Zxid,
            /// Epoch of the leader.
            epoch: u32,
        } = 14,
        /// A server applied a transaction to its tree.
        ZkApply {
            /// The transaction.
            txn: Arc<Txn>,
            /// Digest of all transactions applied, in order, this one included.
            digest: u64,
            /// Digest of the resulting znodes (path, data, version, owner), if the tree is now at this transaction.
            tree: Option<u64>,
        } = 15,
        /// A server replaced its tree with a snapshot, or truncated its log, during synchronisation.
        ZkReset {
            /// The last transaction that the tree holds now.
            zxid: Zxid,
            /// Digest of all transactions applied up to it.
            digest: u64,
        } = 16,
        /// A server truncated its log after `zxid`, as ordered by the leader of `epoch`.
        ZkTruncate {
            /// The leader's epoch.
            epoch: u32,
            /// The last transaction before truncation.
            from: Zxid,
            /// The last transaction retained.
            zxid: Zxid,
        } = 17,
        /// A server applied a session's close. No ephemeral nodes of the session should remain.
        ZkSessionClosed {
            /// The session.
            session: SessionId,
            /// The transaction that closed it.
            zxid: Zxid,
            /// Number of ephemeral nodes that the session still owns on this server.
            left: u32,
        } = 18,
        /// A leader expires a session by proposing its close.
        ZkSessionExpiring {
            /// The session.
            session: SessionId,
            /// Its timeout.
            timeout: Span,
            /// Time since the leader last learned of contact with the client, or since it became leader, measured on
            /// the leader's clock.
            silent: Span,
        } = 19,
    }

    /// ZooKeeper clients and other readers of ZooKeeper.
    ZkClient {
        /// A client received a response.
        ZkReply {
            /// The session.
            session: SessionId,
            /// The zxid of the write, or the server's last processed one for a read.
            zxid: Zxid,
        } = 20,
        /// A client's session handle changed its state.
        ZkClient {
            /// The new state.
            state: ZkClientState,
            /// The session, 0 if there is none yet.
            session: SessionId,
        } = 21,
        /// An application that creates znodes in sequence got the result of a write.
        ZkWrite {
            /// The znode's number in the application's sequence. If the application failed before it could write the
            /// znode, this is the previous znode's number.
            number: u64,
            /// Time since the operation was issued.
            took: Span,
            /// The transaction; zero if no server answered.
            zxid: Zxid,
            /// The error, if any. [`ZkError::ConnectionLoss`] means the outcome is indeterminate.
            error: Option<ZkError>,
        } = 22,
        /// A client read a znode, or found it missing. Versions of a znode are reported in order, but some may be
        /// skipped.
        ZkRead {
            /// The last transaction that changed the znode, as far as it can be reconstructed from the znode.
            txn: Arc<Txn>,
        } = 81,
    }

    /// Controllers, and brokers' views of themselves and the cluster.
    Controller {
        /// The broker's ActiveControllerCount gauge changed: `activeControllerId` became, or ceased to be, its own id.
        ActiveController {
            /// The gauge.
            active: bool,
        } = 23,
        /// A broker won the controller election.
        ControllerBegin {
            /// Its epoch.
            epoch: i32,
        } = 24,
        /// A controller resigned or lost its session.
        ControllerEnd {
            /// Its epoch.
            epoch: i32,
        } = 25,
        /// A broker metric changed, as its JVM would report it over JMX; see [`Metric`].
        Metric {
            /// The metric.
            metric: Metric,
            /// The value of a gauge, or the `Count` attribute of a meter, timer or histogram.
            value: u64,
            /// The newest sample of a timer or histogram.
            took: Option<Span>,
        } = 26,
        /// A new controller has read the states of all partitions, and acts on them.
        ControllerLoaded {
            /// Its epoch.
            epoch: i32,
            /// The partition states it loaded.
            states: Arc<[ServedState]>,
        } = 27,
        /// A site's metrics scraper saw a change in the sum of ActiveControllerCount, or in the number of brokers that
        /// it can reach.
        ControllersSeen {
            /// The scraper's site.
            site: Arc<str>,
            /// The sum over the brokers that answered its last scrape.
            sum: u32,
            /// Number of brokers that answered.
            reached: u32,
        } = 28,
        /// The failover is complete: the controller has read the cluster's state and is handling events.
        ControllerReady {
            /// Its epoch.
            epoch: i32,
        } = 29,
        /// The controller finished handling an event for which it wrote metadata or sent a response.
        ControllerActed {
            /// Its epoch.
            epoch: i32,
        } = 30,
        /// ZooKeeper accepted a write that was conditional on the version of `/controller_epoch`, and the controller
        /// received the response.
        ControllerEffect {
            /// Epoch of the controller that wrote.
            epoch: i32,
            /// The znode.
            path: Arc<str>,
            /// The transaction.
            zxid: Zxid,
        } = 31,
        /// A broker applied or rejected a controller request.
        ControlRequest {
            /// The request type.
            request: ControlRequestKind,
            /// The sender.
            controller: BrokerId,
            /// The sender's epoch.
            controller_epoch: i32,
            /// The largest controller epoch that the broker had seen before.
            known_controller_epoch: i32,
            /// The broker epoch in the request.
            broker_epoch: i64,
            /// The broker's own epoch.
            known_broker_epoch: i64,
            /// Whether it was applied.
            applied: bool,
        } = 32,
        /// A broker applied an UpdateMetadata request and now serves these states to clients. Other partitions are
        /// unchanged.
        MetadataServed {
            /// The states in the request.
            states: Arc<[ServedState]>,
        } = 33,
        /// A broker applied an UpdateMetadata request that changed the list of live brokers.
        AliveServed {
            /// The live brokers, in order.
            brokers: Arc<[BrokerId]>,
        } = 34,
        /// A broker considers itself registered in ZooKeeper with this epoch.
        Registered {
            /// The broker.
            broker: BrokerId,
            /// `czxid` of its node.
            broker_epoch: i64,
        } = 35,
        /// A registration attempt failed and will not be retried; the broker stays unregistered.
        RegistrationFailed {
            /// The broker.
            broker: BrokerId,
            /// The reason.
            reason: Arc<str> as prose,
        } = 36,
        /// A broker received SIGTERM and asks the controller to move its leaderships (controlled shutdown).
        ControlledShutdownBegin = 37,
        /// An attempt at controlled shutdown ended. After the last one the broker stops in any case.
        ControlledShutdownEnd {
            /// The attempt number, from 1.
            attempt: u32,
            /// Number of partitions it still leads; 0 means success. `None` if the controller was not found or did not
            /// respond.
            remaining: Option<u32>,
        } = 38,
    }

    /// KRaft controllers: the metadata quorum and the records it commits.
    Quorum {
        /// A quorum node changed its role, or started in one.
        QuorumRole {
            /// The role.
            role: QuorumRole,
            /// Its epoch.
            epoch: i32,
            /// The epoch's leader, if the node knows it.
            leader: Option<BrokerId>,
            /// Its log end offset.
            end: u64,
        } = 87,
        /// A voter cast its vote, possibly for itself.
        QuorumVote {
            /// The epoch.
            epoch: i32,
            /// The candidate it voted for.
            candidate: BrokerId,
        } = 88,
        /// A voter appended records to its log.
        QuorumAppend {
            /// Offset of the first one.
            base_offset: u64,
            /// Epoch of the leader that first appended them.
            epoch: i32,
            /// Number of records.
            records: u32,
            /// Digest of the log up to the last one.
            digest: u64,
        } = 89,
        /// A voter truncated its log because it diverged from the leader's.
        QuorumTruncate {
            /// Log end offset before.
            from: u64,
            /// Log end offset after.
            to: u64,
            /// The high watermark that it knew.
            high_watermark: u64,
        } = 90,
        /// A voter's high watermark advanced.
        QuorumHighWatermark {
            /// The new value.
            value: u64,
            /// The voter's current epoch.
            epoch: i32,
            /// Whether it leads.
            leads: bool,
            /// The batches that a leader commits with this value; empty on a follower. Brokers can fetch and apply them
            /// before any controller reports [`Observation::MetadataCommitted`]. Not serialised, since that observation
            /// repeats them.
            #[serde(skip)]
            batches: Unhashed<Vec<Arc<Batch>>>,
        } = 91,
        /// A controller started on an empty replacement disk.
        QuorumDiskReplaced {
            /// Whether it is still a voter.
            votes: bool,
        } = 93,
        /// A controller discarded its metadata log at start-up, because its disk was full. It keeps its vote.
        QuorumLogDiscarded {
            /// End offset of the discarded log.
            from: u64,
            /// End offset of its newest snapshot, where the log continues; 0 without one.
            to: u64,
        } = 251,
        /// A controller or broker replaced its metadata log with a snapshot from the quorum leader.
        MetadataSnapshotLoaded {
            /// End offset of the replaced log.
            from: u64,
            /// End offset of the snapshot, where the log continues.
            end: u64,
            /// Epoch of the last record in the snapshot.
            epoch: i32,
            /// Digest of all records covered by the snapshot.
            digest: u64,
        } = 95,
        /// An operator's voter change finished, as reported by the leader.
        QuorumVoterChange {
            /// The change.
            change: VoterChange,
            /// The outcome.
            end: VoterChangeEnd,
        } = 94,
        /// An operator's upgrade of kraft.version finished, as reported by the quorum leader.
        KraftVersionUpgrade {
            /// The outcome.
            end: VoterChangeEnd,
        } = 96,
        /// A controller learned that these records are committed.
        MetadataCommitted {
            /// Offset of the first one.
            base_offset: u64,
            /// Epoch of the leader that first appended them.
            epoch: i32,
            /// The records.
            records: Arc<[Record]>,
        } = 92,
    }

    /// Log directories.
    Disk {
        /// After an unclean shutdown, a broker began to read the unflushed segments of a log directory and rebuild
        /// their indexes. It is not registered during recovery.
        LogRecoveryBegin {
            /// Position in `log.dirs`.
            dir: u32,
            /// Number of logs that need recovery.
            logs: u32,
            /// Bytes to read.
            bytes: u64,
        } = 39,
        /// The recovery of a log directory is complete.
        LogRecoveryEnd {
            /// Position in `log.dirs`.
            dir: u32,
            /// Bytes read.
            bytes: u64,
        } = 40,
        /// A log directory failed: its replicas are offline until the broker's next start.
        LogDirOffline {
            /// Position in `log.dirs`.
            dir: u32,
            /// Number of replicas in the directory.
            partitions: u32,
            /// The disk error.
            error: DiskError,
        } = 41,
        /// A stopping broker flushed its logs and wrote the clean shutdown marker.
        LogsClosed {
            /// Whether it worked.
            clean: bool,
            /// Bytes of all logs.
            bytes: u64,
        } = 42,
    }

    /// Partition replicas: logs, high watermarks, leadership and the ISR.
    Replica {
        /// A replica appended records.
        Append {
            /// The partition.
            partition: TopicPartition,
            /// Offset of the first record.
            base_offset: u64,
            /// Epoch of the leader that first appended them.
            leader_epoch: i32,
            /// The records.
            values: Arc<[ValueId]>,
            /// Producer metadata of the batch, if the producer is idempotent.
            producer: Option<ProducerMark>,
            /// The replica's role.
            role: ReplicaRole,
        } = 43,
        /// A replica truncated its log; `to` is its new LEO.
        Truncate {
            /// The partition.
            partition: TopicPartition,
            /// LEO before.
            from: u64,
            /// LEO after.
            to: u64,
            /// The replica's high watermark before.
            high_watermark: u64,
            /// The replica's current leader epoch.
            leader_epoch: i32,
            /// The replica's role.
            role: ReplicaRole,
            /// The reason.
            reason: TruncateReason,
        } = 44,
        /// A replica loaded its log at startup, with offsets from `log_start` to `leo`.
        LogLoaded {
            /// The partition.
            partition: TopicPartition,
            /// First offset.
            log_start: u64,
            /// Offset after the last one.
            leo: u64,
            /// The high watermark it starts with.
            high_watermark: u64,
        } = 45,
        /// A replica's log start offset advanced because retention deleted records.
        LogStart {
            /// The partition.
            partition: TopicPartition,
            /// Its first offset now.
            log_start: u64,
        } = 46,
        /// An event of compaction or DeleteRecords.
        Cleanup {
            /// The event.
            event: Box<crate::kafka::cleanup::events::CleanupEvent>,
        } = 210,
        /// A replica began to lack data from before the run, or has copied all of it.
        ReplicaBacklog {
            /// The partition.
            partition: TopicPartition,
            /// The data that it lacks; `None` once it fetches like any follower.
            backlog: Option<crate::kafka::start::Backlog>,
        } = 241,
        /// A broker waits for a deadline that a backward step of its wall clock has moved away. It is reported whenever
        /// the broker checks that deadline.
        WaitsForWallClock {
            /// The time until the clock reaches the deadline.
            remaining: crate::time::Span,
        } = 250,
        /// A replica's high watermark changed.
        HighWatermark {
            /// The partition.
            partition: TopicPartition,
            /// The new value.
            value: u64,
            /// The replica's current leader epoch.
            leader_epoch: i32,
            /// The replica's role.
            role: ReplicaRole,
        } = 47,
        /// A replica became leader.
        LeaderBegin {
            /// The partition.
            partition: TopicPartition,
            /// Its epoch.
            leader_epoch: i32,
            /// Its LEO: the epoch's start offset.
            leo: u64,
        } = 48,
        /// A replica ceased to be leader.
        LeaderEnd {
            /// The partition.
            partition: TopicPartition,
            /// The epoch that it led in.
            leader_epoch: i32,
        } = 49,
        /// A leader's own view of the ISR changed.
        IsrLocal {
            /// The partition.
            partition: TopicPartition,
            /// Its epoch.
            leader_epoch: i32,
            /// The committed ISR.
            isr: Arc<[BrokerId]>,
            /// The committed ISR with every replica that a pending change would add.
            maximal_isr: Arc<[BrokerId]>,
            /// The partition epoch.
            partition_epoch: i32,
        } = 50,
        /// A leader proposed adding a follower to the ISR, triggered by the current fetch.
        IsrJoin {
            /// The partition.
            partition: TopicPartition,
            /// The leader's epoch.
            leader_epoch: i32,
            /// The follower to add.
            follower: BrokerId,
            /// The follower's fetch offset, which is its LEO.
            fetch_offset: u64,
        } = 51,
        /// A leader requested an ISR change from the controller. It retries until it gets a response or loses
        /// leadership.
        IsrChange {
            /// The partition.
            partition: TopicPartition,
            /// The leader's epoch.
            leader_epoch: i32,
            /// The requested ISR.
            isr: Arc<[BrokerId]>,
        } = 52,
        /// A leader's ISR change finished.
        IsrChangeEnd {
            /// The partition.
            partition: TopicPartition,
            /// The leader's epoch.
            leader_epoch: i32,
            /// The ISR that the leader now considers committed.
            isr: Arc<[BrokerId]>,
            /// The version of the state znode, if the change succeeded.
            stored: Option<i32>,
        } = 53,
        /// A leader answered a client's ListOffsets request for the latest offset.
        EndOffsetAnswer {
            /// The partition.
            partition: TopicPartition,
            /// The leader's epoch.
            leader_epoch: i32,
            /// The offset returned.
            offset: u64,
        } = 54,
        /// A leader acknowledged a batch. The response may still be in flight.
        Acknowledge {
            /// The partition.
            partition: TopicPartition,
            /// Offset of the first record.
            base_offset: u64,
            /// Number of records.
            records: u32,
            /// The producer's `acks` setting.
            acks: Acks,
            /// The leader's high watermark.
            high_watermark: u64,
            /// Size of its maximal ISR.
            maximal_isr: u32,
            /// `min.insync.replicas`.
            min_isr: u32,
        } = 55,
    }

    /// Consumer groups: their coordinators and members.
    Group {
        /// A broker finished loading an offsets partition and now coordinates its groups.
        CoordinatorLoaded {
            /// The partition of `__consumer_offsets`.
            partition: TopicPartition,
            /// The leader epoch.
            leader_epoch: i32,
            /// Groups found.
            groups: u32,
            /// Committed offsets found.
            offsets: u32,
        } = 56,
        /// A broker stopped coordinating the groups of an offsets partition.
        CoordinatorUnloaded {
            /// The partition of `__consumer_offsets`.
            partition: TopicPartition,
            /// The leader epoch that it had loaded.
            leader_epoch: i32,
        } = 57,
        /// A coordinator changed a group.
        GroupState {
            /// The partition of `__consumer_offsets`.
            partition: TopicPartition,
            /// The group.
            group: Group,
            /// The new state.
            state: GroupState,
            /// The generation.
            generation: i32,
            /// Number of members.
            members: u32,
        } = 58,
        /// A coordinator stored and distributed a group's assignment.
        GroupAssigned {
            /// The group.
            group: Group,
            /// The generation.
            generation: i32,
            /// The partitions assigned to each member.
            assignment: Arc<[(MemberId, Arc<[TopicPartition]>)]>,
        } = 59,
        /// A coordinator removed a member.
        MemberRemoved {
            /// The group.
            group: Group,
            /// The removed member.
            member: MemberId,
            /// The reason.
            reason: RemovalReason,
            /// The monotonic clock of the coordinator's host.
            clock: Instant,
        } = 60,
        /// A coordinator accepted a heartbeat or offset commit from a current member.
        MemberHeard {
            /// The group.
            group: Group,
            /// The member.
            member: MemberId,
            /// The member's generation.
            generation: i32,
            /// The monotonic clock of the coordinator's host, which measures the session timeout.
            clock: Instant,
        } = 61,
        /// A coordinator acknowledged a commit.
        CommitAccepted {
            /// The partition of `__consumer_offsets`.
            partition: TopicPartition,
            /// The leader epoch that the coordinator has loaded.
            leader_epoch: i32,
            /// Offset of the commit's first record.
            base_offset: u64,
            /// The group.
            group: Group,
            /// The committing member.
            member: MemberId,
            /// The member's generation.
            generation: i32,
            /// The committed offsets.
            offsets: Arc<[(TopicPartition, u64)]>,
        } = 62,
        /// A coordinator returned a group's committed offsets to a member.
        OffsetsServed {
            /// The partition of `__consumer_offsets`.
            partition: TopicPartition,
            /// The leader epoch that the coordinator has loaded.
            leader_epoch: i32,
            /// The group.
            group: Group,
            /// The committed offsets; `None` for partitions without one.
            offsets: Arc<[(TopicPartition, Option<u64>)]>,
        } = 63,
        /// A coordinator removed committed offsets because of their age (KIP-211).
        OffsetsExpired {
            /// The offsets and their group.
            expired: Box<crate::kafka::cleanup::events::ExpiredOffsets>,
        } = 211,
        /// A consumer subscribed to these topics as a member of a group.
        Subscribe {
            /// The group.
            group: Group,
            /// The topics.
            topics: Arc<[Topic]>,
        } = 69,
        /// A member received its assignment. It includes the partitions that the member has kept.
        Assigned {
            /// The group.
            group: Group,
            /// The member.
            member: MemberId,
            /// The generation.
            generation: i32,
            /// The assigned partitions.
            partitions: Arc<[TopicPartition]>,
        } = 70,
        /// A member gave up its assignment, or a part of it.
        Revoked {
            /// The group.
            group: Group,
            /// The generation that it was a member of.
            generation: i32,
            /// The revoked partitions.
            partitions: Arc<[TopicPartition]>,
            /// Whether other members may already own them (`onPartitionsLost`).
            lost: bool,
        } = 71,
        /// A member, or MirrorMaker on behalf of a group, sent an offset commit.
        Commit {
            /// The group.
            group: Group,
            /// The generation.
            generation: i32,
            /// The offsets to commit.
            offsets: Arc<[(TopicPartition, u64)]>,
        } = 72,
        /// A member's offset commit succeeded.
        CommitOk {
            /// The group.
            group: Group,
            /// The generation.
            generation: i32,
            /// The committed offsets.
            offsets: Arc<[(TopicPartition, u64)]>,
        } = 73,
        /// A member's offset commit failed or got no response.
        CommitFailed {
            /// The group.
            group: Group,
            /// The generation.
            generation: i32,
            /// The error.
            error: ErrorCode,
        } = 74,
        /// A member fetched its group's committed offsets.
        FetchCommitted {
            /// The group.
            group: Group,
            /// The generation.
            generation: i32,
            /// The committed offsets; `None` for partitions without one.
            offsets: Arc<[(TopicPartition, Option<u64>)]>,
        } = 75,
        /// A coordinator deleted committed offsets at a client's request (KIP-496).
        OffsetsDeleted {
            /// The group.
            group: Group,
            /// The partitions, sorted.
            partitions: Arc<[TopicPartition]>,
        } = 230,
        /// A coordinator deleted a group with its offsets.
        GroupDeleted {
            /// The group.
            group: Group,
        } = 150,
        /// An event of a static member or of the consumer group protocol (KIP-848).
        Membership {
            /// The group.
            group: Group,
            /// The event.
            event: Box<crate::kafka::group::events::MembershipEvent>,
        } = 170,
    }

    /// Producers and consumers, apart from group membership.
    Client {
        /// An application handed a record to its producer.
        Send {
            /// The partition.
            partition: TopicPartition,
            /// The record.
            value: ValueId,
            /// The producer's `acks` setting.
            acks: Acks,
            /// Whether the producer is idempotent.
            idempotent: bool,
            /// Maximum in-flight requests per connection.
            max_in_flight: u32,
        } = 64,
        /// The producer reported success.
        SendOk {
            /// The partition.
            partition: TopicPartition,
            /// The record.
            value: ValueId,
            /// Its offset, if the response included one.
            offset: Option<u64>,
            /// The producer's `acks` setting.
            acks: Acks,
            /// Time since [`Observation::Send`].
            latency: Span,
        } = 65,
        /// The producer reported a failure that proves that the record was not appended.
        SendFail {
            /// The partition.
            partition: TopicPartition,
            /// The record.
            value: ValueId,
            /// The error.
            error: ErrorCode,
        } = 66,
        /// The producer reported a failure after which the record may be in the log, now or later.
        SendUnknown {
            /// The partition.
            partition: TopicPartition,
            /// The record.
            value: ValueId,
            /// The error.
            error: ErrorCode,
        } = 67,
        /// `send()` blocks. The application hands over no further record until it returns.
        SendBlocked {
            /// Whether it waits for `buffer.memory`; otherwise it waits for metadata.
            for_memory: bool,
        } = 110,
        /// The blocked `send()` returned.
        SendUnblocked {
            /// Whether it failed after `max.block.ms`.
            timed_out: bool,
        } = 111,
        /// A consumer was assigned these partitions. [`Observation::FirstPosition`] reports where it starts.
        Assign {
            /// The partitions.
            partitions: Arc<[TopicPartition]>,
        } = 68,
        /// A consumer got records.
        Poll {
            /// The partition.
            partition: TopicPartition,
            /// Offset of the first record.
            base_offset: u64,
            /// The records, at consecutive offsets.
            values: Arc<[ValueId]>,
            /// The broker that served them.
            replica: BrokerId,
        } = 76,
        /// A consumer received a partition's end offset from its leader.
        EndOffset {
            /// The partition.
            partition: TopicPartition,
            /// The end offset; consumers can read the records below it.
            offset: u64,
        } = 77,
        /// A consumer without a position got one from `auto.offset.reset`. It is not expected to read earlier records.
        FirstPosition {
            /// The partition.
            partition: TopicPartition,
            /// The starting offset.
            offset: u64,
        } = 78,
        /// A consumer's position became invalid and was reset.
        PositionReset {
            /// The partition.
            partition: TopicPartition,
            /// The old position.
            from: u64,
            /// The new position.
            to: u64,
        } = 79,
        /// A consumer stopped reading a partition, because it has no valid position and may not reset it.
        ReadingStopped {
            /// The partition.
            partition: TopicPartition,
            /// The invalid position; `None` if its group has no committed offset.
            position: Option<u64>,
        } = 190,
        /// A real client sent a Fetch request.
        FetchBegin {
            /// The offset that it asks for in each partition.
            positions: Arc<[(TopicPartition, u64)]>,
        } = 151,
        /// A real client's Fetch request ended. Its records have been reported as [`Observation::Poll`].
        FetchEnd {
            /// The broker that was asked.
            replica: BrokerId,
            /// The outcome for each partition.
            outcomes: Arc<[(TopicPartition, FetchOutcome)]>,
        } = 152,
        /// A real client's request failed, for at least one partition.
        RequestFailed {
            /// The name of the API.
            api: Arc<str>,
            /// The error; `None` if the connection closed before an overdue response arrived.
            error: Option<ErrorCode>,
        } = 153,
        /// The session of a real client ended.
        ClientEnd = 154,
    }

    /// Transactions: their applications, coordinators and logs.
    Transaction {
        /// An event of a transaction.
        Transaction {
            /// The event.
            event: Box<crate::kafka::transaction::events::TxnEvent>,
        } = 161,
    }

    /// An operator's steps, and their effects on brokers and controllers.
    Operations {
        /// An operator's step finished or was skipped. Attributed to process 0. A step that runs is also reported as a
        /// fault that begins and ends.
        StepEnd {
            /// The step.
            fault: FaultId,
            /// The outcome.
            outcome: StepOutcome,
            /// The result or the error, as a phrase.
            detail: Arc<str> as prose,
        } = 120,
        /// An admin client began to send a request that changes the cluster. The request can take effect at any later
        /// time, even after the client has timed out. For a real client, the node that resolves the request reports it.
        AdminCall {
            /// The request.
            request: Arc<AdminRequest>,
        } = 121,
        /// An admin client asked a broker for a transaction marker, as `kafka-transactions.sh abort` does.
        MarkerForced {
            /// The partition.
            partition: TopicPartition,
            /// The producer whose transaction the marker ends.
            producer: crate::id::ProducerId,
        } = 231,
        /// A broker applied the dynamic configuration. Each incarnation starts without any.
        ConfigsApplied {
            /// The whole dynamic configuration, as the broker now knows it.
            configs: Arc<DynamicConfigs>,
        } = 122,
        /// A broker or controller started with other binaries or another `server.properties`.
        Reconfigured {
            /// Its Kafka version.
            version: Arc<str>,
            /// Its `server.properties`.
            config: Arc<BrokerConfig>,
        } = 123,
        /// A broker created a replica's log.
        LogCreated {
            /// The partition.
            partition: TopicPartition,
            /// The incarnation of the topic.
            topic_id: TopicId,
        } = 124,
        /// A broker deleted a replica's log.
        LogDeleted {
            /// The partition.
            partition: TopicPartition,
            /// The incarnation of the topic.
            topic_id: TopicId,
        } = 125,
        /// An operator started this standby broker, which belongs to the cluster from now on.
        BrokerAdded = 126,
        /// An operator is shutting this broker down permanently.
        BrokerRemoved = 127,
        /// An operator started this spare process under a broker's id, and moved the broker's address to it. The
        /// broker's previous process may still be running.
        BrokerReplaced {
            /// The broker.
            broker: BrokerId,
        } = 128,
        /// A leader redirected a consumer to a follower (KIP-392).
        ReadReplicaOffered {
            /// The partition.
            partition: TopicPartition,
            /// The preferred read replica.
            replica: BrokerId,
        } = 140,
        /// An event of a migration from ZooKeeper to KRaft.
        Migration {
            /// The event.
            event: crate::kafka::migration::MigrationEvent,
        } = 240,
        /// An action of the kubelet or of systemd on this broker or controller.
        Supervisor {
            /// The action.
            event: crate::opaque::StoredEvent,
        } = 247,
    }

    /// Users' own programs.
    Guest {
        /// A guest reported something about itself.
        Guest {
            /// The report.
            report: Box<crate::guest::Report>,
        } = 160,
    }

    /// MirrorMaker 2 workers, apart from the events of their embedded clients.
    Mirror {
        /// A task started mirroring a source partition.
        MirrorBegins {
            /// The source partition.
            partition: TopicPartition,
            /// Offset of the last record known to be on the target; the task resumes after it. `None` if no offset is
            /// stored.
            stored: Option<u64>,
        } = 82,
        /// A worker's set of running tasks changed, or it began or ceased to withhold tasks as group leader.
        MirrorTasks {
            /// Number of tasks it runs.
            tasks: u16,
            /// Total number of tasks in the flow.
            of: u16,
            /// The delay for which it withholds the tasks of a departed worker.
            held_back: Option<Span>,
        } = 83,
        /// A group's committed offset was translated.
        MirrorCheckpoint {
            /// The group.
            group: Group,
            /// The source partition.
            partition: TopicPartition,
            /// The group's committed offset on the source.
            upstream: u64,
            /// The translated offset on the target.
            downstream: u64,
        } = 85,
        /// MirrorMaker tried to sync a group's translated offsets to the target.
        MirrorGroupSynced {
            /// The group.
            group: Group,
            /// Whether the coordinator rejected the commit because the group has active members.
            refused: bool,
        } = 86,
        /// A task failed. It is not restarted until its worker restarts.
        MirrorTaskFailed {
            /// The task number.
            task: u16,
            /// The error from the target.
            error: ErrorCode,
        } = 84,
    }
}
