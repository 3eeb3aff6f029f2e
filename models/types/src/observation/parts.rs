//! Types used in the fields of observations.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{BrokerId, HostId, ProcessId, TopicPartition};
use crate::kafka::protocol::ErrorCode;

/// A partition's state as a broker serves it, or as a controller knows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ServedState {
    /// The partition.
    pub partition: TopicPartition,
    /// The leader.
    pub leader: Option<BrokerId>,
    /// Its epoch.
    pub leader_epoch: i32,
    /// The ISR.
    pub isr: Arc<[BrokerId]>,
    /// The version of the state znode that this state came from.
    pub partition_epoch: i32,
}

crate::numbered! {
    /// The reason a process terminated.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum DownCause {
        /// `kill -9`.
        Killed = 0,
        /// Its host lost power.
        HostCrash = 1,
        /// It exited.
        Exited(Arc<str> as prose) = 2,
        /// `kill -9`, with loss of all its data on disk.
        DiskLost = 3,
    }
}

/// The processes, hosts and links affected by a fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FaultScope {
    /// Processes that are killed, paused or slowed.
    pub processes: Vec<ProcessId>,
    /// Hosts that crash or whose disk or clock is disturbed.
    pub hosts: Vec<HostId>,
    /// Directed pairs of hosts whose packets are disturbed.
    pub links: Vec<(HostId, HostId)>,
    /// Whether packets on `links` are all lost.
    pub silent: bool,
}

/// The role of a ZooKeeper server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ZkRole {
    /// Electing.
    Looking = 0,
    /// Won the election; no quorum has accepted its epoch yet.
    Electing = 1,
    /// Synchronises its learners: a quorum has accepted its epoch, but not yet acknowledged its history.
    Synchronizing = 2,
    /// Leads and serves.
    Leading = 3,
    /// Follows and serves.
    Following = 4,
}

/// The role of a node of the metadata quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QuorumRole {
    /// It knows of no leader, or cannot follow it.
    Unattached = 0,
    /// It follows a leader.
    Follower = 1,
    /// It runs a pre-vote.
    Prospective = 2,
    /// It asks for votes.
    Candidate = 3,
    /// It leads.
    Leader = 4,
    /// It has stepped down and will not lead again in this epoch.
    Resigned = 5,
}

/// The state of a ZooKeeper client's session handle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ZkClientState {
    /// A server has confirmed the session.
    Connected = 0,
    /// The connection was lost; the session may live on.
    Disconnected = 1,
    /// A server reported that the session has expired.
    Expired = 2,
}

/// A request of the controller to a broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ControlRequestKind {
    /// `LeaderAndIsr`.
    LeaderAndIsr = 0,
    /// `UpdateMetadata`.
    UpdateMetadata = 1,
    /// `StopReplica`.
    StopReplica = 2,
}

/// The role of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReplicaRole {
    /// It believes that it leads.
    Leader = 0,
    /// It is a follower, or has not been given a role yet.
    Follower = 1,
}

/// The state of a group at its coordinator. A group that its coordinator does not know is Dead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GroupState {
    /// No members.
    Empty = 0,
    /// Waits for members to join.
    PreparingRebalance = 1,
    /// Waits for the leader's assignment.
    CompletingRebalance = 2,
    /// Members have their assignments.
    Stable = 3,
    /// KIP-848: the target assignment is out of date.
    Assigning = 4,
    /// KIP-848: some members do not have their target assignment yet.
    Reconciling = 5,
}

/// The reason a member was removed from its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RemovalReason {
    /// Sent no heartbeat for `session.timeout.ms`.
    SessionTimeout = 0,
    /// Did not join in time.
    NotRejoined = 1,
    /// Joined, but did not send SyncGroup in time.
    NotSynced = 2,
    /// Sent LeaveGroup.
    Left = 3,
    /// KIP-848: did not revoke partitions within its rebalance timeout.
    NotRevoked = 4,
}

/// The reason a replica truncated its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TruncateReason {
    /// The leader reported a diverging epoch (KIP-595 rules).
    DivergingEpoch = 0,
    /// An OffsetsForLeaderEpoch response (KIP-101, KIP-279).
    EpochQuery = 1,
    /// Truncation to the replica's own high watermark (before KIP-101, or without epochs).
    HighWatermark = 2,
    /// The fetch offset was beyond the leader's end.
    OutOfRange = 3,
    /// The fetch offset was below the leader's log start offset, so the whole log was discarded.
    Full = 4,
    /// The log ended early at start-up: an unflushed tail was lost.
    Recovery = 5,
}

/// The outcome of an operator's step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StepOutcome {
    /// The step succeeded.
    Done,
    /// The cluster rejected a request.
    Failed,
    /// A request got no response, or a condition did not become true. An unanswered request may still take effect.
    TimedOut,
    /// The step did not run, because an earlier one did not succeed.
    Skipped,
}

/// The outcome of a real client's Fetch request for one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FetchOutcome {
    /// The broker answered, possibly without records.
    Answered,
    /// The broker returned an error, or its response was overdue when the connection closed.
    Failed(ErrorCode),
    /// The connection closed before the response was due.
    Cancelled,
}
