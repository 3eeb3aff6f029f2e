//! Messages between the nodes of the metadata quorum, and between brokers and the controller.

use std::sync::Arc;

use super::metadata_version::MetadataVersion;
use super::records::Batch;
use super::snapshot::Snapshot;
use super::voters::{Directory, Replica, VoterChange};
use crate::fingerprint::Unhashed;
use crate::id::{BrokerId, TopicPartition};
use crate::kafka::protocol::{EpochEnd, ErrorCode};
use crate::time::Span;

crate::numbered! {
    /// A request to a node of the metadata quorum.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum RaftRequest {
        /// `ApiVersionsRequest`, the first request on a connection.
        ApiVersions = 0,
        /// Requests a vote (`VoteRequest`).
        Vote {
            /// The candidate.
            candidate: BrokerId,
            /// The candidate's epoch.
            epoch: i32,
            /// The epoch of the last record that the candidate has.
            last_epoch: i32,
            /// The candidate's log end offset.
            end: u64,
            /// Whether this is a pre-vote (KIP-996).
            pre_vote: bool,
            /// The directory id of the voter that is asked.
            voter: Directory,
        } = 1,
        /// Announces a new leader (`BeginQuorumEpochRequest`).
        BeginQuorumEpoch {
            /// The leader.
            leader: BrokerId,
            /// The leader's epoch.
            epoch: i32,
        } = 2,
        /// Announces that the leader has resigned (`EndQuorumEpochRequest`).
        EndQuorumEpoch {
            /// The resigning leader.
            leader: BrokerId,
            /// The epoch that it led in.
            epoch: i32,
            /// The preferred successors, best first.
            successors: Vec<BrokerId>,
        } = 3,
        /// Fetches records of the metadata log (`FetchRequest`).
        Fetch {
            /// The fetching voter or observer.
            replica: Replica,
            /// Its current epoch.
            epoch: i32,
            /// Its log end offset. A voter has flushed everything below it.
            offset: u64,
            /// The epoch of its last record.
            last_epoch: i32,
            /// The high watermark that it knows (KIP-1166).
            high_watermark: Option<u64>,
            /// Maximum time to wait for records.
            max_wait: Span,
        } = 4,
        /// Asks to add the sender as a voter, or to remove its old replica (`AddRaftVoter`, `RemoveRaftVoter`).
        ChangeVoters(VoterChange) = 5,
        /// Fetches a snapshot (`FetchSnapshotRequest`).
        FetchSnapshot {
            /// The fetching voter or observer.
            replica: Replica,
            /// Its current epoch.
            epoch: i32,
            /// The snapshot id.
            snapshot: EpochEnd,
        } = 6,
    }
}

/// A response from a quorum node. Every response carries the node's epoch and leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RaftResponse {
    /// The error, if any.
    pub error: ErrorCode,
    /// The responder's epoch.
    pub epoch: i32,
    /// The epoch's leader, if the responder knows it.
    pub leader: Option<BrokerId>,
    /// The request-specific body.
    pub answer: RaftAnswer,
}

crate::numbered! {
    /// The request-specific body of a [`RaftResponse`].
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum RaftAnswer {
        /// An empty body, for requests that have no response variant of their own.
        Heard = 0,
        /// Response to [`RaftRequest::Vote`].
        Vote {
            /// Whether the vote is granted.
            granted: bool,
        } = 1,
        /// Response to [`RaftRequest::Fetch`].
        Fetch {
            /// The leader's high watermark, once it has one.
            high_watermark: Option<u64>,
            /// Set if the logs diverge: the leader's largest epoch not above the fetcher's last epoch, and its end
            /// offset.
            diverging: Option<EpochEnd>,
            /// The records.
            batches: Vec<Arc<Batch>>,
        } = 2,
        /// Response to [`RaftRequest::ChangeVoters`], whatever the outcome.
        VotersAsked = 3,
        /// Response to [`RaftRequest::Fetch`] if the fetcher must first load this snapshot.
        Behind(EpochEnd) = 4,
        /// Response to [`RaftRequest::FetchSnapshot`]; `None` if the snapshot has been deleted.
        Snapshot(Option<Arc<Snapshot>>) = 5,
    }
}

impl RaftRequest {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub fn wire_size(&self) -> u32 {
        match self {
            Self::ApiVersions => 30,
            Self::Vote { .. } => 70,
            Self::BeginQuorumEpoch { .. } => 60,
            Self::EndQuorumEpoch { successors, .. } => 60 + 20 * successors.len() as u32,
            Self::Fetch { .. } | Self::FetchSnapshot { .. } => 110,
            Self::ChangeVoters(_) => 130,
        }
    }
}

impl RaftResponse {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub fn wire_size(&self) -> u32 {
        match &self.answer {
            RaftAnswer::Heard | RaftAnswer::Vote { .. } | RaftAnswer::VotersAsked => 60,
            RaftAnswer::Behind(_) => 80,
            RaftAnswer::Snapshot(snapshot) => 80 + snapshot.as_ref().map_or(0, |snapshot| snapshot.size()),
            RaftAnswer::Fetch { batches, .. } => 90 + batches.iter().map(|batch| batch.size()).sum::<u32>(),
        }
    }
}

/// Registers a broker (`BrokerRegistrationRequest`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct BrokerRegistration {
    /// The broker.
    pub broker: BrokerId,
    /// The incarnation of its process.
    pub incarnation: u64,
    /// Its previous broker epoch, if it shut down cleanly and still knows the epoch.
    pub clean_since: Option<i64>,
    /// The highest `metadata.version` that it supports, unless that is the level that the cluster was formatted with.
    pub supported: Unhashed<Option<MetadataVersion>>,
}

/// Keeps a broker's session alive (`BrokerHeartbeatRequest`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BrokerHeartbeat {
    /// The broker.
    pub broker: BrokerId,
    /// The epoch assigned at registration.
    pub broker_epoch: i64,
    /// The last offset of the metadata log that it has applied; -1 for none.
    pub metadata_offset: i64,
    /// Its replicas in failed log directories (`OfflineLogDirs`, KIP-858).
    pub offline_replicas: Vec<TopicPartition>,
    /// Whether it wants to stay fenced.
    pub want_fence: bool,
    /// Whether it requests controlled shutdown.
    pub want_shut_down: bool,
}

/// The controller's response to a heartbeat (`BrokerHeartbeatResponse`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct HeartbeatAnswer {
    /// Whether the broker has applied its own registration.
    pub is_caught_up: bool,
    /// Whether the broker is fenced.
    pub is_fenced: bool,
    /// Whether the broker may stop now.
    pub should_shut_down: bool,
}
