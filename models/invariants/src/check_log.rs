//! The table of invariants and their results: checks made, allowed violations and real violations.

use std::fmt;

use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};
use serde::{Deserialize, Serialize};

use crate::family::Family;
use crate::metadata_loss::LostTransactions;
use crate::visibility::Visibility;

macro_rules! invariants {
    ($($invariant:ident, $name:literal, $family:ident, $($file:ident)::+ $(, $description:literal)?;)*) => {
        /// An invariant that Faultline checks.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum Invariant {
            $( #[doc = concat!("`", $name, "`, checked in `", stringify!($($file)::+), "`.")] $invariant, )*
        }

        impl Family {
            /// Returns the family of an invariant.
            pub fn of(invariant: Invariant) -> Self {
                match invariant { $(Invariant::$invariant => Self::$family,)* }
            }
        }

        impl Invariant {
            /// All invariants, in table order.
            pub const ALL: &[Self] = &[$(Self::$invariant),*];

            /// Returns the stable id for JSON and stored files. Human-readable output uses [`Invariant::label`].
            pub fn name(self) -> &'static str {
                match self { $(Self::$invariant => $name,)* }
            }

            /// Returns the invariant with this id or label.
            pub fn named(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|invariant| invariant.name() == name || invariant.label() == name)
            }

            /// Returns a one-line description.
            pub fn description(self) -> &'static str {
                match self { $(Self::$invariant => concat!($($description)?),)* }
            }

            /// Former name of [`Self::description`].
            #[doc(hidden)]
            pub fn says(self) -> &'static str {
                self.description()
            }

            /// Returns the source of the invariant, such as a KIP, paper or test suite.
            pub fn source(self) -> &'static str {
                match self { $(Self::$invariant => super::$($file)::+::SOURCE,)* }
            }
        }
    };
}

invariants! {
    LostWrite, "J-LOST-WRITE", Clients, clients::lost_write, "consumers never skip an acknowledged record";
    Unseen, "J-UNSEEN", Clients, clients::unseen, "a read to the end of the log returns every acknowledged record";
    Duplicate, "J-DUPLICATE", Clients, clients::duplicate, "a record appears at only one offset";
    InconsistentOffsets, "J-INCONSISTENT-OFFSETS", Clients, clients::inconsistent_offsets, "an offset never holds two different records";
    Phantom, "J-PHANTOM", Clients, clients::phantom, "every record read was sent by a producer";
    PollSkip, "J-POLL-SKIP", Clients, clients::poll_order, "consecutive polls never skip a record";
    NonmonotonicPoll, "J-NONMONOTONIC-POLL", Clients, clients::poll_order, "consecutive polls never repeat a record";
    NonmonotonicSend, "J-NONMONOTONIC-SEND", Clients, clients::send_order, "a producer's records appear in send order";
    AbortedRead, "J-G1A", Clients, clients::aborted_read, "a record whose send failed is never read, nor an aborted one under read_committed";
    AckStable, "J-ACK-STABLE", Clients, clients::ack_stable, "an acknowledged record stays at its offset";
    RealtimeOrder, "J-REALTIME-ORDER", Clients, clients::realtime, "a record sent after an acknowledgement gets a higher offset";
    RealtimeLag, "J-REALTIME-LAG", Clients, clients::realtime, "time from acknowledgement to read (reported only)";
    ConsumeCount, "J-CONSUME-COUNT", Clients, clients::consume_count, "number of records that consumers re-read (reported only)";
    OffsetRegress, "J-OFFSET-REGRESS", Clients, clients::offset_regress, "the end offset reported to clients never decreases";
    LeaderInIsr, "R-LEADER-IN-ISR", Replicas, replicas::leader_in_isr, "a partition's leader is in its ISR";
    OneLeaderPerEpoch, "R-ONE-LEADER-PER-EPOCH", Replicas, replicas::one_leader_per_epoch, "each leader epoch has one leader, the one in the metadata";
    LogMatch, "R-LOG-MATCH", Replicas, replicas::log_match, "replicas' logs match below their high watermarks";
    LeaderComplete, "R-LEADER-COMPLETE", Replicas, replicas::leader_complete, "a new leader has every committed record";
    CandidateComplete, "R-CANDIDATE-COMPLETE", Replicas, replicas::candidate_complete, "every electable replica has every committed record";
    AckRule, "R-ACK-RULE", Replicas, replicas::ack_rule, "`acks=all` is acknowledged only below the high watermark, with enough in-sync replicas";
    TruncBelowHw, "R-TRUNC-BELOW-HW", Replicas, replicas::trunc_below_hw, "truncation never removes a committed record";
    LeaderAppendOnly, "R-LEADER-APPEND-ONLY", Replicas, replicas::append_only, "leaders only append; an epoch and offset identify one record";
    WeakIsr, "R-WEAK-ISR", Replicas, replicas::isr_logs, "every replica in the leader's local ISR has the records below its high watermark";
    StrongIsr, "R-STRONG-ISR", Replicas, replicas::isr_logs, "every replica in the stored ISR has the records below the leader's high watermark";
    ConsistentRead, "R-CONSISTENT-READ", Replicas, replicas::consistent_read, "the leader has every record that was ever read";
    CommittedReadOnly, "R-COMMITTED-READ-ONLY", Replicas, replicas::committed_read_only, "consumers read only committed records";
    TrueHwMonotonic, "R-TRUE-HW-MONOTONIC", Replicas, replicas::true_hw_monotonic, "a leader's log never ends below the highest committed offset";
    HwInLog, "R-HW-IN-LOG", Replicas, replicas::hw_in_log, "a high watermark never exceeds the log end offset";
    IsrJoinRule, "R-ISR-JOIN-RULE", Replicas, replicas::isr_join_rule, "a replica joins the ISR only after reaching the leader's high watermark and epoch";
    UncleanExclusion, "R-UNCLEAN-EXCLUSION", Replicas, replicas::unclean_exclusion, "a replica that lost records in a crash first leaves the ISR";
    NoFullTruncation, "R-NO-FULL-TRUNCATION", Replicas, replicas::no_full_truncation, "a log is fully truncated only if it ends before the leader's log start offset";
    ZombieNoCommit, "R-ZOMBIE-NO-COMMIT", Replicas, replicas::zombie_no_commit, "a deposed leader commits nothing new";
    IsrSubsetReplicas, "R-ISR-SUBSET-REPLICAS", Replicas, replicas::isr_members, "the ISR is a non-empty subset of the replicas";
    QuorumSuperset, "R-QUORUM-SUPERSET", Replicas, replicas::quorum_superset, "a leader waits for every member of the stored ISR before committing";
    NoGlobalLoss, "R-NO-GLOBAL-LOSS", Replicas, clients::ack_stable, "every acknowledged record is on at least one replica";
    EpochCacheMonotonic, "R-EPOCH-CACHE-MONOTONIC", Replicas, replicas::epoch_cache, "leader epochs never decrease within a log";
    NoFencedInIsr, "R-NO-FENCED-IN-ISR", Replicas, replicas::isr_members, "a broker that has been unregistered for some time is never added to an ISR";
    OneActingLeader, "R-ONE-ACTING-LEADER", Replicas, recovery::one_acting_leader, "a deposed leader steps down after the faults end";
    ExactlyOnce, "I-EXACTLY-ONCE", Idempotence, replicas::sequences, "an idempotent producer's retries never duplicate a record in the committed log";
    Order, "I-ORDER", Idempotence, replicas::sequences, "an idempotent producer's sequence numbers have no gaps in the committed log";
    EpochOrder, "I-EPOCH-ORDER", Idempotence, replicas::sequences, "a producer's epoch never decreases within the committed log";
    OnePerEpoch, "C-ONE-PER-EPOCH", Controller, metadata::one_per_epoch, "each controller epoch has at most one controller";
    ZombieNoEffect, "C-ZOMBIE-NO-EFFECT", Controller, metadata::zombie_no_effect, "a deposed controller's writes have no effect";
    StaleRequestRejected, "C-STALE-REQUEST-REJECTED", Controller, metadata::stale_request_rejected, "brokers reject stale controller requests";
    BrokerEpoch, "C-BROKER-EPOCH", Controller, metadata::broker_epoch, "broker epochs increase, and requests for an earlier epoch are rejected";
    EpochMonotonic, "C-EPOCH-MONOTONIC", Controller, metadata::transitions, "stored epochs never decrease, and versions increase by one";
    IsrChangeCas, "C-ISR-CHANGE-CAS", Controller, metadata::transitions, "within a leader epoch only the leader changes the ISR";
    OneInflightIsrChange, "C-ONE-INFLIGHT-ISR-CHANGE", Controller, metadata::isr_changes, "a leader has at most one ISR change in flight per partition";
    SuccessMeansStored, "C-SUCCESS-MEANS-STORED", Controller, metadata::isr_changes, "a successful ISR change is stored in the metadata";
    ReloadOnElection, "C-RELOAD-ON-ELECTION", Controller, metadata::reload, "a new controller loads all metadata stored before its election";
    NoElectOutside, "C-NO-ELECT-OUTSIDE", Controller, metadata::transitions, "a new leader is elected from the ISR";
    AtomicBatch, "C-ATOMIC-BATCH", Controller, metadata::transitions, "a new leader epoch never restores a replica that had left the ISR";
    ViewStaleness, "C-VIEW-STALENESS", Controller, metadata::converges, "how long brokers serve stale metadata (reported only)";
    Leadership, "Z-LEADERSHIP", ZooKeeper, zookeeper::leadership, "each ZooKeeper epoch has at most one leader";
    Prefix, "Z-PREFIX", ZooKeeper, zookeeper::prefix, "ZooKeeper servers apply prefixes of the same history";
    Integrity, "Z-INTEGRITY", ZooKeeper, zookeeper::integrity, "ZooKeeper servers deliver only proposed transactions";
    Agreement, "Z-AGREEMENT", ZooKeeper, zookeeper::agreement, "if two servers each deliver a transaction, one of them delivers both";
    TotalOrder, "Z-TOTAL-ORDER", ZooKeeper, zookeeper::total_order, "ZooKeeper servers deliver transactions in the same order";
    LocalPrimaryOrder, "Z-LOCAL-PRIMARY-ORDER", ZooKeeper, zookeeper::local_primary_order, "a leader's transactions are delivered in proposal order, without gaps";
    GlobalPrimaryOrder, "Z-GLOBAL-PRIMARY-ORDER", ZooKeeper, zookeeper::global_primary_order, "transactions of older epochs are delivered first";
    PrimaryIntegrity, "Z-PRIMARY-INTEGRITY", ZooKeeper, zookeeper::primary_integrity, "before it broadcasts, a leader has delivered everything that others delivered in older epochs";
    LeaderCompleteness, "Z-LEADER-COMPLETENESS", ZooKeeper, zookeeper::leader_completeness, "a ZooKeeper leader has every committed transaction";
    EphemeralGone, "Z-EPHEMERAL-GONE", ZooKeeper, zookeeper::ephemeral_gone, "ephemeral znodes are deleted when their session ends";
    AckDurable, "Z-ACK-DURABLE", ZooKeeper, zookeeper::ack_durable, "a transaction that a ZooKeeper server acknowledged survives its crash";
    CommittedMonotonic, "Z-COMMITTED-MONOTONIC", ZooKeeper, zookeeper::committed_monotonic, "ZooKeeper's committed log only grows";
    HonestZxid, "Z-HONEST-ZXID", ZooKeeper, zookeeper::honest_zxid, "the zxid in a vote matches the server's data tree and log";
    EpochAfterHistory, "Z-EPOCH-AFTER-HISTORY", ZooKeeper, zookeeper::epoch_after_history, "a server persists an epoch only after that epoch's history";
    LegalMessage, "Z-LEGAL-MESSAGE", ZooKeeper, zookeeper::legal_message, "no Zab message arrives in the wrong protocol phase";
    ReplicasEqual, "Z-REPLICAS-EQUAL", ZooKeeper, zookeeper::replicas_equal, "data trees are identical after the same transaction";
    VersionAgreement, "Z-VERSION-AGREEMENT", ZooKeeper, zookeeper::version_agreement, "a znode version has the same data on every server";
    SessionSafety, "Z-SESSION-SAFETY", ZooKeeper, zookeeper::session_safety, "a session never expires early and never writes after it has expired";
    Cas, "Z-CAS", ZooKeeper, zookeeper::cas, "conditional writes succeed only against the latest version";
    ReadSessionOrder, "Z-READ-SESSION-ORDER", ZooKeeper, zookeeper::read_session_order, "the zxid seen by a session never decreases";
    ElectionSafety, "K-ELECTION-SAFETY", Quorum, quorum::election, "the metadata quorum has at most one leader per epoch";
    VoteOnce, "K-VOTE-ONCE", Quorum, quorum::election, "a voter votes for at most one candidate per epoch, even across restarts";
    MetadataStable, "K-COMMITTED-STABLE", Quorum, quorum::committed, "committed metadata is identical in every log and never changes";
    MetadataComplete, "K-LEADER-COMPLETE", Quorum, quorum::committed, "the quorum leader has all committed metadata";
    MetadataMonotonic, "K-HW-MONOTONIC", Quorum, quorum::committed, "the metadata high watermark never decreases";
    MetadataTruncation, "K-NO-TRUNC-BELOW-HW", Quorum, quorum::committed, "a voter never truncates committed metadata";
    CommitDurable, "G-COMMIT-DURABLE", Groups, groups::commit_durable, "an acknowledged offset commit is never lost";
    GenerationFence, "G-GENERATION-FENCE", Groups, groups::generation_fence, "a coordinator rejects requests from older generations and removed members";
    Exclusive, "G-EXCLUSIVE", Groups, groups::exclusive, "a partition has at most one owner per generation";
    OverlapBound, "G-OVERLAP-BOUND", Groups, groups::overlap_bound, "how long two members process the same partition (reported only)";
    NoSilentSkip, "G-NO-SILENT-SKIP", Groups, groups::no_silent_skip, "a consumer never skips a record without an offset reset";
    CoordinatorUnique, "G-COORDINATOR-UNIQUE", Groups, groups::coordinator_unique, "only one coordinator acknowledges commits per leader epoch";
    MemberFencing, "G-MEMBER-FENCING-CORRECT", Groups, groups::member_fencing, "a member is never expired before its session timeout, or fenced without cause";
    GroupNoLoss, "G-NO-LOSS", Groups, groups::group_no_loss, "a group commits only offsets that it has read";
    LagBounded, "M-LAG-BOUNDED", Mirrors, mirrors::lag_bounded, "mirroring lag stays within the scenario's limit";
    MirrorNoLoss, "M-NO-LOSS", Mirrors, mirrors::no_loss, "mirroring never skips an acknowledged record";
    MirrorOrder, "M-ORDER", Mirrors, mirrors::order, "mirrored records keep the source order, ignoring duplicates";
    MirrorDuplicateBound, "M-DUPLICATE-BOUND", Mirrors, mirrors::duplicate_bound, "only records after the last committed source offset are mirrored twice";
    MirrorNoLoop, "M-NO-LOOP", Mirrors, mirrors::no_loop, "a record is never mirrored back to its original cluster";
    CheckpointSafe, "M-CHECKPOINT-SAFE", Mirrors, mirrors::checkpoint_safe, "a group that resumes from its checkpoint skips no records";
    CheckpointInLog, "M-CHECKPOINT-IN-LOG", Mirrors, mirrors::checkpoint_safe, "a checkpoint never exceeds the remote topic's end offset";
    CheckpointMonotonic, "M-CHECKPOINT-MONOTONIC", Mirrors, mirrors::checkpoint_safe, "a checkpoint moves back only if the group's offset does";
    RereadBound, "M-REREAD-BOUND", Mirrors, mirrors::reread_bound, "a group that resumes from its checkpoint re-reads a bounded number of records";
    OneController, "L-ONE-CONTROLLER", Recovery, recovery::one_controller, "exactly one controller is active, the one in the metadata";
    AllRegistered, "L-ALL-REGISTERED", Recovery, recovery::all_registered, "every broker is registered";
    IsrFull, "L-ISR-FULL", Recovery, recovery::isr_full, "every replica is in the ISR";
    MetadataConverges, "L-METADATA-CONVERGES", Recovery, metadata::converges, "every broker serves the current metadata of every partition";
    NoOffline, "L-NO-OFFLINE", Recovery, recovery::no_offline, "every partition with an electable replica has an active leader";
    IsrChangeResolved, "L-ISR-CHANGE-RESOLVED", Recovery, metadata::isr_changes, "every ISR change eventually completes";
    FullyReplicated, "L-FULLY-REPLICATED", Recovery, recovery::fully_replicated, "every replica has all committed records";
    WriteResolved, "L-WRITE-RESOLVED", Recovery, recovery::write_resolved, "every send succeeds or fails within delivery.timeout.ms";
    NoChurn, "L-NO-CHURN", Recovery, recovery::stability, "no elections occur after the recovery deadline";
    NoSpuriousFencing, "L-NO-SPURIOUS-FENCING", Recovery, recovery::stability, "a healthy broker never loses its registration";
    Produce, "L-PRODUCE", Recovery, recovery::produce, "every partition accepts writes";
    GroupStable, "L-GROUP-STABLE", Recovery, groups::group_stable, "every group is stable and every partition is assigned";
    Consume, "L-CONSUME", Recovery, groups::consume, "every group catches up with the acknowledged records";
    MirrorCaughtUp, "L-MM-CAUGHT-UP", Recovery, mirrors::caught_up, "mirroring catches up after the faults end";
    ZkQuorum, "L-ZK-QUORUM", Recovery, recovery::zk_quorum, "every ZooKeeper server is serving";
    MoveKeepsData, "O-MOVE-KEEPS-DATA", Operations, operations::moves, "a completed or cancelled reassignment keeps an in-sync replica with every committed record";
    MoveKeepsIsr, "O-MOVE-KEEPS-ISR", Operations, operations::moves, "completing a reassignment never takes the ISR below min.insync.replicas";
    NoStray, "O-NO-STRAY", Operations, operations::no_stray, "after recovery, brokers have exactly the logs that are assigned to them";
    Incarnation, "O-INCARNATION", Operations, operations::incarnation, "a topic keeps its id until it is deleted, and no log mixes two topic ids";
    ConfigConverges, "O-CONFIG-CONVERGES", Operations, operations::config_converges, "after recovery, every broker applies the stored dynamic configuration";
    LevelSupported, "O-LEVEL-SUPPORTED", Operations, operations::level_supported, "every registered broker supports the finalised metadata.version";
    ReadReplica, "O-READ-REPLICA", Operations, operations::read_replica, "a leader offers only a live member of its ISR as preferred read replica";
    ReassignmentDone, "L-REASSIGNMENT-DONE", Recovery, operations::completion, "every reassignment completes";
    DeletionDone, "L-DELETION-DONE", Recovery, operations::completion, "every topic deletion completes";
    TxnAtomicity, "T-ATOMICITY", Transactions, transactions::atomicity, "the records of a transaction are all committed or all aborted";
    TxnOutcome, "T-OUTCOME", Transactions, transactions::atomicity, "a transaction ends in the log as it did for its application";
    ReadBelowLso, "T-READ-BELOW-LSO", Transactions, transactions::isolation, "a read_committed consumer never reads a record of an open transaction";
    NoOrphan, "T-NO-ORPHAN", Transactions, transactions::no_orphan, "no transaction hangs: the coordinator knows of every open one";
    DecisionStable, "T-DECISION-STABLE", Transactions, transactions::decision_stable, "a marker has the outcome that the coordinator commits";
    TxnFence, "T-FENCE", Transactions, transactions::fence, "a partition accepts no transactional record of a fenced epoch";
    TxnExactlyOnce, "T-EXACTLY-ONCE", Transactions, transactions::exactly_once, "each input of a consume-transform-produce application has exactly one committed output";
    WriteCycle, "J-G0", Clients, transactions::write_cycle, "transactions whose writes interleave, which Kafka allows (reported only)";
    TxnResolved, "L-TXN-RESOLVED", Recovery, transactions::resolved, "every transaction ends, and the last stable offset moves on";
    Handover, "G-HANDOVER", Groups, groups::handover, "a member gets a partition only after its previous owner has revoked it or was removed";
    Sticky, "G-STICKY", Groups, groups::sticky, "a member never revokes a partition that the same rebalance gives back to it";
    OneInstance, "G-ONE-INSTANCE", Groups, groups::static_members, "a coordinator accepts only one member per group.instance.id";
    StaticQuiet, "G-STATIC-QUIET", Groups, groups::static_members, "a static member that returns to a stable group gets its partitions without a rebalance";
    MemberEpochOrder, "G-EPOCH-ORDER", Groups, groups::committed_state, "member epochs never pass the target epoch or the group epoch, and no epoch decreases";
    RevokeCommitted, "G-REVOKE-COMMITTED", Groups, groups::revoke_committed, "an eager member reads nothing during its last commit before a rebalance";
    ClientAlive, "L-CLIENT-ALIVE", Recovery, groups::client_alive, "no consumer fails with a fatal error";
    CompactEqual, "R-COMPACT-EQUAL", Replicas, replicas::compact_equal, "compaction never changes a key's latest value or a transaction's outcome on a replica that has caught up";
    RecordsDeleted, "O-RECORDS-DELETED", Operations, operations::records_deleted, "DeleteRecords succeeds only after every live replica has dropped the records";
    OffsetRetained, "G-OFFSET-RETAINED", Groups, groups::offset_retained, "a committed offset never expires early, or while its group subscribes to its topic";
    OneWriter, "O-ONE-WRITER", Operations, migration::writers, "while a KRaft controller holds /controller, no broker writes metadata to ZooKeeper or becomes controller";
    DualWrite, "O-DUAL-WRITE", Operations, migration::dual_write, "ZooKeeper equals the metadata log at the offset in /migration";
    ZkBeforeRpc, "O-ZK-BEFORE-RPC", Operations, migration::dual_write, "a ZooKeeper-mode broker learns of a leader epoch only after ZooKeeper has it";
    MigrationKeeps, "O-MIGRATION-KEEPS", Operations, migration::copy, "a migration changes no topic, partition state or configuration, and repeats no producer id";
    CopyAtomic, "O-COPY-ATOMIC", Operations, migration::copy, "the metadata log has all of ZooKeeper's metadata or none, and ZooKeeper is overwritten only after the copy";
    RollbackSafe, "O-ROLLBACK-SAFE", Operations, migration::rollback, "at a rollback, ZooKeeper has every partition with records, and its ISRs have every committed record";
    RollbackEpoch, "O-ROLLBACK-EPOCH", Operations, migration::rollback, "a rollback undoes no leader epoch in which a broker has led, no added partition and no deletion of a topic";
    Final, "O-FINAL", Operations, migration::writers, "a migration is finalised only when no ZooKeeper-mode broker is left";
    MigrationDone, "L-MIGRATION-DONE", Recovery, migration::progress, "the metadata is copied once every broker is ready";
    DualWriteResumes, "L-DUAL-WRITE-RESUMES", Recovery, migration::progress, "ZooKeeper catches up with the metadata log, without a controller restart";
}

impl Invariant {
    /// Returns the name used in human-readable output. It differs from [`Invariant::name`] if the invariant was
    /// renamed.
    pub fn label(self) -> &'static str {
        match self {
            // The id suggests transactions, but the invariant only checks idempotence.
            Self::ExactlyOnce => "I-NO-DUPLICATES",
            _ => self.name(),
        }
    }

    /// Returns the label for a stored id. Any other text, such as the name of an expectation, is returned unchanged.
    pub fn label_of(id: &str) -> &str {
        Self::named(id).map_or(id, |invariant| invariant.label())
    }
}

impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.label())
    }
}

/// The reason why a violation is allowed: a precondition does not hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Permit {
    /// The write used `acks=0`.
    AcksNone,
    /// The write used `acks=1`, so only the leader had it.
    AcksLeader,
    /// A leader from outside the ISR was elected, as configured.
    UncleanElection,
    /// A replica lost its unflushed tail while the ISR was below `min.insync.replicas`.
    LastReplicaStanding,
    /// An ISR change raced with the restart of a replica that had lost its unflushed tail.
    IsrChangeAcrossRestart,
    /// At least `min.insync.replicas` replicas lost their unflushed tails at the same time.
    LossyRestarts,
    /// The producer is not idempotent.
    NotIdempotent,
    /// Consumer groups and Connect workers process at least once, possibly on two members at a time.
    AtLeastOnce,
    /// ZooKeeper acknowledges before an fsync.
    NoForceSync,
    /// Before KIP-497, a leader writes the ISR based on its own, possibly stale, metadata.
    LeaderWritesIsr,
    /// The scenario lists this invariant as a known violation.
    KnownBreach,
    /// ZooKeeper or the metadata quorum lost committed data because a server lost its disk.
    ForgetfulQuorum,
    /// No replica was known to have all committed records, so the last known leader was elected.
    LastKnownLeader,
    /// A majority of the metadata quorum's voters have lost their disks.
    VotersLost,
    /// The target cluster of a mirror has lost mirrored records.
    LossyTarget,
    /// After permanent faults, no connected group of servers has a majority of the voters.
    NoSurvivingQuorum,
    /// After permanent faults, a partition has fewer replicas than `min.insync.replicas`, or none that may be elected.
    TooFewSurvivingReplicas,
    /// A permanent fault leaves the surviving processes slow, unreliable or only partly connected.
    PermanentlyDegraded,
    /// An operator requested an unclean election.
    ManualElection,
    /// A consumer applied its position in a deleted topic to a new topic of the same name.
    TopicRecreated,
    /// A follower replicated between two incarnations of a topic.
    FetchByName,
    /// Two processes run with the same broker id.
    DuplicateBrokerId,
    /// A replication throttle keeps replicas from catching up.
    Throttled,
    /// A partition has fewer replicas than `min.insync.replicas`.
    MinIsrAboveReplicas,
    /// A reassignment or deletion waits for a broker that is permanently gone.
    NeededBrokerGone,
    /// A broker missed the request to delete a reassigned replica.
    MissedStopReplica,
    /// A dynamic property was stored in ZooKeeper without its change notification.
    UnannouncedConfig,
    /// A partition accepted a batch out of order, or of a fenced epoch, from a producer of which it had no state.
    UnknownProducer,
    /// Transactions do not isolate their writes from each other.
    NoWriteIsolation,
    /// A topic that transactions use was deleted.
    TopicDeletedInTransaction,
    /// A static member was rejected because its coordinator has another member id for its instance id.
    InstanceIdTaken,
    /// The consumer's library does not detect log truncation.
    NoTruncationCheck,
}

const PERMITS: usize = 32;

impl Permit {
    const ALL: [Self; PERMITS] = [
        Self::AcksNone,
        Self::AcksLeader,
        Self::UncleanElection,
        Self::LastReplicaStanding,
        Self::IsrChangeAcrossRestart,
        Self::LossyRestarts,
        Self::NotIdempotent,
        Self::AtLeastOnce,
        Self::NoForceSync,
        Self::LeaderWritesIsr,
        Self::KnownBreach,
        Self::ForgetfulQuorum,
        Self::LastKnownLeader,
        Self::VotersLost,
        Self::LossyTarget,
        Self::NoSurvivingQuorum,
        Self::TooFewSurvivingReplicas,
        Self::PermanentlyDegraded,
        Self::ManualElection,
        Self::TopicRecreated,
        Self::FetchByName,
        Self::DuplicateBrokerId,
        Self::Throttled,
        Self::MinIsrAboveReplicas,
        Self::NeededBrokerGone,
        Self::MissedStopReplica,
        Self::UnannouncedConfig,
        Self::UnknownProducer,
        Self::NoWriteIsolation,
        Self::TopicDeletedInTransaction,
        Self::InstanceIdTaken,
        Self::NoTruncationCheck,
    ];

    /// Returns the reason as text, with its KIP.
    pub fn reason(self) -> &'static str {
        match self {
            Self::NoTruncationCheck => "known hazard: sarama does not detect that a log was truncated (KIP-320)",
            Self::AcksNone => "acks=0 gives no delivery guarantee",
            Self::AcksLeader => "acks=1: acknowledged by the leader alone, lost before it was replicated",
            Self::UncleanElection => {
                "unclean.leader.election.enable=true and a leader outside the ISR was elected (KIP-106)"
            }
            Self::LastReplicaStanding => {
                "known hazard: a restart lost unflushed records while the ISR was below min.insync.replicas (last replica \
                 standing, KIP-966)"
            }
            Self::IsrChangeAcrossRestart => {
                "known hazard: an ISR change raced with a restart that lost unflushed records (KIP-903)"
            }
            Self::LossyRestarts => {
                "min.insync.replicas or more replicas lost unflushed records at the same time, which Kafka does not \
                 tolerate"
            }
            Self::AtLeastOnce => {
                "known hazard: a member cut off from its coordinator kept processing a reassigned partition or task for \
                 longer than session.timeout.ms"
            }
            Self::NotIdempotent => "enable.idempotence=false: retries may duplicate or reorder records (KIP-98)",
            Self::ForgetfulQuorum => {
                "known hazard: a ZooKeeper server or a controller in controller.quorum.voters restarted with an empty \
                 disk, or a controller of Kafka 4 on a full or failing one, and the next leader lacked committed data"
            }
            Self::LastKnownLeader => {
                "known hazard: no cleanly stopped replica was left, so the last known leader was elected \
                 (KIP-966)"
            }
            Self::VotersLost => {
                "known hazard: at least half of the metadata quorum's voters have lost their disks, counting any \
                 requested voter change; no leader can be elected and no voter can be added or removed (KIP-853)"
            }
            Self::LossyTarget => {
                "known hazard: the target lost mirrored records or checkpoints, and MirrorMaker 2 rewinds a group \
                 only if it rewound at the source"
            }
            // These name no fault, because a supervisor, an operator or the scenario's start can leave a node down too.
            Self::NoSurvivingQuorum => "no connected majority of the voters remains",
            Self::TooFewSurvivingReplicas => {
                "a partition has fewer surviving replicas than min.insync.replicas, or none that is in sync"
            }
            Self::PermanentlyDegraded => "a process or link that is needed stays down or impaired",
            Self::ManualElection => "an operator's unclean election chose a leader outside the ISR (KIP-460)",
            Self::TopicRecreated => {
                "known hazard: a consumer kept its position or committed offset when the topic was deleted and created \
                 again, and skipped records of the new topic"
            }
            Self::FetchByName => {
                "known hazard: before Kafka 3.1, followers fetch by topic name and can mix the records of a deleted topic \
                 with those of its successor (KIP-516)"
            }
            Self::DuplicateBrokerId => {
                "two processes run with the same broker id, and the broker's address leads to the new one"
            }
            Self::Throttled => {
                "replicas have too much data to copy in time, or a replication throttle is too low (KIP-73)"
            }
            Self::MinIsrAboveReplicas => {
                "min.insync.replicas exceeds a partition's number of replicas, which blocks acks=all before Kafka 3.7"
            }
            Self::NeededBrokerGone => "a reassignment or topic deletion waits for a broker that is permanently gone",
            Self::MissedStopReplica => {
                "known hazard: in ZooKeeper mode, a broker that misses the removal of its replica keeps its log and \
                 its role"
            }
            Self::UnannouncedConfig => {
                "known hazard: a server stored a property in ZooKeeper and failed before it wrote the change notification"
            }
            Self::UnknownProducer => {
                "known hazard: a partition accepts any sequence number or epoch from a producer that has no record in it, \
                 so that producer's retries can reorder or duplicate records (KIP-360, KAFKA-15591)"
            }
            Self::NoWriteIsolation => "by design: Kafka interleaves the records of concurrent transactions (G0)",
            Self::TopicDeletedInTransaction => {
                "records or markers that transactions use were deleted, with their topic or by retention"
            }
            Self::InstanceIdTaken => {
                "known hazard: a static member failed because its coordinator still had another member id for its \
                 group.instance.id (KIP-345, KIP-848)"
            }
            Self::KnownBreach => "the scenario lists this as a known violation",
            Self::NoForceSync => "forceSync=no: ZooKeeper acknowledges transactions before fsync",
            Self::LeaderWritesIsr => {
                "known hazard: before inter.broker.protocol.version 2.7-IV2, a leader with stale metadata can write an \
                 ISR that includes a removed replica or a dead broker, even itself, and the controller cannot reject it \
                 (KIP-497)"
            }
        }
    }
}

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The violated invariant.
    pub law: Invariant,
    /// The time at which the violation became observable.
    pub at: Instant,
    /// The responsible process. For checks at the end of a run, the process that waited or wrote, or process 0.
    pub process: ProcessId,
    /// Description of the violation.
    pub what: String,
    /// The relevant state at that time.
    pub state: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {} by {}: {} [{}]", self.law, self.at, self.process, self.what, self.state)
    }
}

/// A liveness condition that does not hold now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unmet {
    /// The liveness invariant.
    pub law: Invariant,
    /// Description of its oldest unmet condition.
    pub what: String,
    /// The time since which it has been unmet.
    pub since: Instant,
}

/// The outcome of an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Checked at least once, with no violation.
    Held,
    /// Violated.
    Broken(Violation),
    /// Nothing happened that the invariant applies to.
    NotExercised,
    /// Could not be checked, for this reason.
    NotJudged(&'static str),
}

/// The result of one invariant over a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvariantReport {
    /// The invariant.
    pub law: Invariant,
    /// Name used in human-readable output ([`Invariant::label`]). JSON and stored files use `law.name()`.
    pub name: &'static str,
    /// The source of the invariant.
    pub source: &'static str,
    /// Number of checks.
    pub judged: u64,
    /// Number of violations that the configuration allows.
    pub permitted: u64,
    /// One line per reason for allowed violations, with its count, followed by any measurement.
    pub notes: Vec<String>,
    /// The outcome.
    pub outcome: Outcome,
    /// For liveness invariants, the longest wait in the recovery phase, sampled at each call of
    /// `InvariantChecker::unmet`.
    pub longest_wait: Option<Span>,
}

#[derive(Clone, Debug, Default)]
struct Tally {
    checks: u64,
    allowed: [u64; PERMITS],
    violation: Option<Violation>,
    unchecked_reason: Option<&'static str>,
    longest_wait: Option<Span>,
    measurement: Option<String>,
    known: bool,
    /// The reason why this invariant cannot be checked with the available observations.
    unobservable: Option<&'static str>,
}

/// The running results of all invariants.
#[derive(Clone, Debug)]
pub(super) struct CheckLog {
    tallies: Vec<Tally>,
    first: Option<Invariant>,
    /// The kind of committed transactions that ZooKeeper has lost, if any.
    forgotten: Option<LostTransactions>,
    /// Whether the metadata quorum can never elect a leader again.
    is_leaderless: bool,
    /// Whether the subject of the current checks depends on a broker id that two processes have used.
    has_duplicate_broker: bool,
    /// The reason to report for [`Permit::PermanentlyDegraded`].
    degradation: &'static str,
}

impl CheckLog {
    /// Creates empty results. Violations of the invariants in `known` are counted but allowed. Invariants that need
    /// unavailable observations are not checked.
    pub(super) fn new(known: &[Invariant], visibility: Visibility) -> Self {
        let tally = |invariant: &Invariant| Tally {
            known: known.contains(invariant),
            unobservable: invariant.unobservable(visibility),
            ..Tally::default()
        };
        Self {
            tallies: Invariant::ALL.iter().map(tally).collect(),
            first: None,
            forgotten: None,
            is_leaderless: false,
            has_duplicate_broker: false,
            degradation: Permit::PermanentlyDegraded.reason(),
        }
    }

    /// Excludes the invariants that the traffic of real clients cannot show.
    pub(super) fn for_real_clients(mut self) -> Self {
        for invariant in Invariant::ALL {
            let tally = &mut self.tallies[*invariant as usize];
            tally.unobservable = tally.unobservable.or(invariant.hidden_in_real_clients());
        }
        self
    }

    /// Excludes an invariant for this reason.
    pub(super) fn exclude(&mut self, invariant: Invariant, why: &'static str) {
        self.tallies[invariant as usize].unobservable = Some(why);
    }

    /// Adds `count` to the invariant's number of checks.
    pub(super) fn record_checks(&mut self, invariant: Invariant, count: u64) {
        self.tallies[invariant as usize].checks += count;
    }

    /// Records a violation. The closure `words` returns its description and state, and is called only for the first
    /// violation that is not allowed.
    pub(super) fn record_violation(
        &mut self,
        invariant: Invariant,
        permit: Option<Permit>,
        at: Instant,
        process: ProcessId,
        words: impl FnOnce() -> (String, String),
    ) {
        if self.count_violation(invariant, permit) {
            let (what, state) = words();
            self.store(Violation { law: invariant, at, process, what, state });
        }
    }

    /// Counts a violation if it is allowed. Returns whether it is the invariant's first real one.
    fn count_violation(&mut self, invariant: Invariant, permit: Option<Permit>) -> bool {
        let tally = &mut self.tallies[invariant as usize];
        if tally.unobservable.is_some() {
            return false;
        }
        let forgotten = self.forgotten.is_some_and(|forgotten| invariant.is_voided_by(forgotten));
        let excuse = forgotten.then_some(Permit::ForgetfulQuorum);
        let leaderless = (self.is_leaderless && invariant.needs_controllers()).then_some(Permit::VotersLost);
        let duplicate =
            (self.has_duplicate_broker && invariant.needs_unique_ids()).then_some(Permit::DuplicateBrokerId);
        let known = tally.known.then_some(Permit::KnownBreach);
        let Some(permit) = permit.or(excuse).or(leaderless).or(duplicate).or(known) else {
            return tally.violation.is_none();
        };
        tally.allowed[permit as usize] += 1;
        false
    }

    fn store(&mut self, violation: Violation) {
        let invariant = violation.law;
        self.first.get_or_insert(invariant);
        self.tallies[invariant as usize].violation = Some(violation);
    }

    /// Records a loss of committed metadata. Violations that it explains are allowed from now on.
    pub(super) fn on_forgotten(&mut self, forgotten: LostTransactions) {
        self.forgotten = self.forgotten.max(Some(forgotten));
    }

    /// Sets whether the metadata quorum is permanently unable to elect a leader. In that state, violations of
    /// invariants that need a controller are allowed.
    pub(super) fn set_leaderless(&mut self, is_leaderless: bool) {
        self.is_leaderless = is_leaderless;
    }

    /// Sets whether the subject of the following checks depends on a broker id that two processes have used.
    pub(super) fn set_duplicate_broker(&mut self, has_duplicate_broker: bool) {
        self.has_duplicate_broker = has_duplicate_broker;
    }

    /// Sets the reason to report for [`Permit::PermanentlyDegraded`].
    pub(super) fn set_degradation(&mut self, reason: &'static str) {
        self.degradation = reason;
    }

    /// Returns whether the invariant needs observations that are unavailable.
    pub(super) fn is_unobservable(&self, invariant: Invariant) -> bool {
        self.tallies[invariant as usize].unobservable.is_some()
    }

    /// Records why the invariant could not be checked.
    pub(super) fn not_checked(&mut self, invariant: Invariant, why: &'static str) {
        self.tallies[invariant as usize].unchecked_reason = Some(why);
    }

    /// Sets the invariant's measurement, as text.
    pub(super) fn record_measurement(&mut self, invariant: Invariant, words: String) {
        self.tallies[invariant as usize].measurement = Some(words);
    }

    /// Records that a liveness condition has been unmet for `wait`.
    pub(super) fn waited(&mut self, invariant: Invariant, wait: Span) {
        let longest = &mut self.tallies[invariant as usize].longest_wait;
        *longest = (*longest).max(Some(wait));
    }

    pub(super) fn first_violation(&self) -> Option<&Violation> {
        self.tallies[self.first? as usize].violation.as_ref()
    }

    pub(super) fn reports(&self) -> Vec<InvariantReport> {
        let tallies = Invariant::ALL.iter().zip(&self.tallies);
        tallies.map(|(invariant, tally)| tally.report(*invariant, self.degradation)).collect()
    }
}

impl Tally {
    fn report(&self, invariant: Invariant, degradation: &'static str) -> InvariantReport {
        let outcome = match (&self.violation, self.unobservable.or(self.unchecked_reason)) {
            (Some(violation), _) => Outcome::Broken(violation.clone()),
            (None, Some(why)) => Outcome::NotJudged(why),
            (None, None) if self.checks == 0 => Outcome::NotExercised,
            (None, None) => Outcome::Held,
        };
        let notes = Permit::ALL.iter().zip(self.allowed).filter(|(_, count)| *count > 0);
        let reason = |permit: Permit| if permit == Permit::PermanentlyDegraded { degradation } else { permit.reason() };
        InvariantReport {
            law: invariant,
            name: invariant.label(),
            source: invariant.source(),
            judged: self.checks,
            permitted: self.allowed.iter().sum(),
            notes: notes
                .map(|(permit, count)| format!("{count} permitted: {}", reason(*permit)))
                .chain(self.measurement.clone())
                .collect(),
            outcome,
            longest_wait: self.longest_wait,
        }
    }
}
