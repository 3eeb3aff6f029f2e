//! What the nodes of the metadata quorum, and brokers and their controller, say to each other.

use std::sync::Arc;

use super::records::Batch;
use super::snapshot::Snapshot;
use super::voters::{Directory, Replica, VoterChange};
use crate::id::{BrokerId, TopicPartition};
use crate::kafka::protocol::{EpochEnd, ErrorCode};
use crate::time::Span;

crate::numbered! {
    /// A question to a node of the metadata quorum.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum RaftRequest {
        /// The first one on a connection: which versions do you speak?
        ApiVersions = 0,
        /// Vote for me.
        Vote {
            /// Who asks.
            candidate: BrokerId,
            /// In which epoch.
            epoch: i32,
            /// The epoch of the last record that the candidate has.
            last_epoch: i32,
            /// Where its log ends.
            end: u64,
            /// Whether it only asks if you would (KIP-996).
            pre_vote: bool,
            /// The disk of the voter that is asked.
            voter: Directory,
        } = 1,
        /// I lead.
        BeginQuorumEpoch {
            /// Who says so.
            leader: BrokerId,
            /// In which epoch.
            epoch: i32,
        } = 2,
        /// I lead no longer.
        EndQuorumEpoch {
            /// Who says so.
            leader: BrokerId,
            /// The epoch that it led in.
            epoch: i32,
            /// Who may lead next, the best first.
            successors: Vec<BrokerId>,
        } = 3,
        /// Give me what follows.
        Fetch {
            /// Who asks: a voter, or a broker that only reads.
            replica: Replica,
            /// The epoch that it knows.
            epoch: i32,
            /// Where its log ends. What lies below is on its disk, if it is a voter.
            offset: u64,
            /// The epoch of its last record.
            last_epoch: i32,
            /// The high watermark that it knows (KIP-1166).
            high_watermark: Option<u64>,
            /// How long to wait for records.
            max_wait: Span,
        } = 4,
        /// Let me vote, or my old self vote no longer (`AddRaftVoter`, `RemoveRaftVoter`).
        ChangeVoters(VoterChange) = 5,
        /// Give me this snapshot.
        FetchSnapshot {
            /// Who asks.
            replica: Replica,
            /// The epoch that it knows.
            epoch: i32,
            /// The name of the snapshot.
            snapshot: EpochEnd,
        } = 6,
    }
}

/// An answer of a node of the quorum. Each tells which epoch it knows, and its leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RaftResponse {
    /// The error, if any.
    pub error: ErrorCode,
    /// The epoch that it is in.
    pub epoch: i32,
    /// Who leads in it, as far as it knows.
    pub leader: Option<BrokerId>,
    /// What was asked for.
    pub answer: RaftAnswer,
}

crate::numbered! {
    /// What was asked for.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum RaftAnswer {
        /// To all but the next ones.
        Heard = 0,
        /// To [`RaftRequest::Vote`].
        Vote {
            /// Whether it votes so.
            granted: bool,
        } = 1,
        /// To [`RaftRequest::Fetch`].
        Fetch {
            /// The leader's, once it has one.
            high_watermark: Option<u64>,
            /// Set if the logs part: the leader's largest epoch that is not above the asker's last one, and its end.
            diverging: Option<EpochEnd>,
            /// The records.
            batches: Vec<Arc<Batch>>,
        } = 2,
        /// To [`RaftRequest::ChangeVoters`], whatever comes of it.
        VotersAsked = 3,
        /// To [`RaftRequest::Fetch`], if the asker is to take this snapshot first.
        Behind(EpochEnd) = 4,
        /// To [`RaftRequest::FetchSnapshot`]; nothing if it has been deleted.
        Snapshot(Option<Arc<Snapshot>>) = 5,
    }
}

impl RaftRequest {
    /// Bytes on the wire, roughly, without the header.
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
    /// Bytes on the wire, roughly, without the header.
    pub fn wire_size(&self) -> u32 {
        match &self.answer {
            RaftAnswer::Heard | RaftAnswer::Vote { .. } | RaftAnswer::VotersAsked => 60,
            RaftAnswer::Behind(_) => 80,
            RaftAnswer::Snapshot(snapshot) => 80 + snapshot.as_ref().map_or(0, |snapshot| snapshot.size()),
            RaftAnswer::Fetch { batches, .. } => 90 + batches.iter().map(|batch| batch.size()).sum::<u32>(),
        }
    }
}

/// A broker that registers (`BrokerRegistrationRequest`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct BrokerRegistration {
    /// Who.
    pub broker: BrokerId,
    /// Which life of its process.
    pub incarnation: u64,
    /// The epoch of its last life, if that ended cleanly and the broker still knows it.
    pub clean_since: Option<i64>,
}

/// Keeps a broker's session alive (`BrokerHeartbeatRequest`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BrokerHeartbeat {
    /// Who.
    pub broker: BrokerId,
    /// The epoch that it was given.
    pub broker_epoch: i64,
    /// The last offset of the metadata log that it has applied; -1 for none.
    pub metadata_offset: i64,
    /// Its replicas in failed log directories (`OfflineLogDirs`, KIP-858).
    pub offline_replicas: Vec<TopicPartition>,
    /// Whether it wants to be fenced still.
    pub want_fence: bool,
    /// Whether it is about to stop.
    pub want_shut_down: bool,
}

/// What the controller tells it (`BrokerHeartbeatResponse`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct HeartbeatAnswer {
    /// Whether it has applied its own registration.
    pub is_caught_up: bool,
    /// Whether it is fenced.
    pub is_fenced: bool,
    /// Whether it may stop now.
    pub should_shut_down: bool,
}
