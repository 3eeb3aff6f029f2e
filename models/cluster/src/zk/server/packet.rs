//! The packets that a leader and its learners exchange on the quorum port.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::id::{SessionId, Sid, Zxid};
use faultline_types::time::Span;

use super::log::{Log, Proposal};
use super::tree::DataTree;
use crate::zk::protocol::{ClientMessage, Op};

/// A request on its way to the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// The requesting session.
    pub session: SessionId,
    /// The client's request id, or 0 if no client waits.
    pub xid: i32,
    /// The requested action.
    pub kind: RequestKind,
}

faultline_types::numbered! {
    /// The action of a [`Request`].
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum RequestKind {
        /// A new session with this negotiated timeout.
        CreateSession(Span) = 0,
        /// A client's write, or a `sync`.
        Op(Op) = 1,
    }
}

/// A tree with the history that led to it.
#[derive(Clone, Debug)]
pub struct Snapshot(Arc<(Log, DataTree)>);

impl Snapshot {
    pub(super) fn new(log: Log, tree: DataTree) -> Self {
        Self(Arc::new((log, tree)))
    }

    pub(super) fn log(&self) -> &Log {
        &self.0.0
    }

    pub(super) fn tree(&self) -> &DataTree {
        &self.0.1
    }
}

impl PartialEq for Snapshot {
    fn eq(&self, other: &Self) -> bool {
        self.tree().applied() == other.tree().applied() && self.tree().last_processed() == other.tree().last_processed()
    }
}

impl Eq for Snapshot {}

impl Hash for Snapshot {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.tree().hash(state);
    }
}

faultline_types::numbered! {
    /// A packet on the quorum port.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum QuorumPacket {
        /// FOLLOWERINFO: a learner introduces itself.
        FollowerInfo {
            /// The learner's server id.
            sid: Sid,
            /// Its `acceptedEpoch`.
            accepted_epoch: u32,
        } = 0,
        /// LEADERINFO: the new epoch.
        LeaderInfo {
            /// The epoch.
            epoch: u32,
        } = 1,
        /// ACKEPOCH: the learner promises to accept no older leader.
        AckEpoch {
            /// Its last logged zxid.
            last_zxid: Zxid,
            /// Its `currentEpoch`, or `None` (-1) if it had already accepted this epoch.
            current_epoch: Option<u32>,
        } = 2,
        /// DIFF: the following transactions continue the learner's history.
        Diff {
            /// The leader's last zxid.
            zxid: Zxid,
        } = 3,
        /// TRUNC: the learner must truncate its log.
        Trunc {
            /// The last zxid to keep.
            zxid: Zxid,
        } = 4,
        /// SNAP: the whole tree.
        Snap(Snapshot) = 5,
        /// PROPOSAL.
        Proposal(Proposal) = 6,
        /// COMMIT.
        Commit {
            /// The committed proposal.
            zxid: Zxid,
        } = 7,
        /// NEWLEADER: the end of the synchronisation.
        NewLeader {
            /// The epoch with counter 0.
            zxid: Zxid,
        } = 8,
        /// ACK of a proposal, of NEWLEADER or of UPTODATE.
        Ack {
            /// The acknowledged zxid.
            zxid: Zxid,
        } = 9,
        /// UPTODATE: the learner may serve.
        UpToDate = 10,
        /// PING of the leader.
        Ping {
            /// Its last proposal.
            zxid: Zxid,
        } = 11,
        /// The learner's answer to PING: the sessions touched since the last one, with their timeouts.
        Touched(Vec<(SessionId, Span)>) = 12,
        /// REQUEST: a client's write or `sync` at a learner.
        Request(Request) = 13,
        /// REVALIDATE: a client has reconnected to the learner with this session.
        Revalidate {
            /// The session.
            session: SessionId,
            /// Its negotiated timeout.
            timeout: Span,
        } = 14,
        /// The answer to [`QuorumPacket::Revalidate`].
        Revalidated {
            /// The session.
            session: SessionId,
            /// Whether the session is still alive.
            valid: bool,
        } = 15,
        /// SYNC: everything that had been proposed when the client asked is now committed.
        Sync {
            /// The requesting session.
            session: SessionId,
            /// The client's request id.
            xid: i32,
        } = 16,
    }
}

impl QuorumPacket {
    /// Returns the packet type's name in the protocol.
    pub fn name(&self) -> &'static str {
        match self {
            Self::FollowerInfo { .. } => "FOLLOWERINFO",
            Self::LeaderInfo { .. } => "LEADERINFO",
            Self::AckEpoch { .. } => "ACKEPOCH",
            Self::Diff { .. } => "DIFF",
            Self::Trunc { .. } => "TRUNC",
            Self::Snap(_) => "SNAP",
            Self::Proposal(_) => "PROPOSAL",
            Self::Commit { .. } => "COMMIT",
            Self::NewLeader { .. } => "NEWLEADER",
            Self::Ack { .. } => "ACK",
            Self::UpToDate => "UPTODATE",
            Self::Ping { .. } | Self::Touched(_) => "PING",
            Self::Request(_) => "REQUEST",
            Self::Revalidate { .. } | Self::Revalidated { .. } => "REVALIDATE",
            Self::Sync { .. } => "SYNC",
        }
    }

    /// Returns the approximate size on the wire in bytes.
    pub fn wire_size(&self) -> u32 {
        match self {
            Self::FollowerInfo { .. } | Self::LeaderInfo { .. } | Self::AckEpoch { .. } => 40,
            Self::Snap(snapshot) => u32::try_from(snapshot.tree().bytes()).unwrap_or(u32::MAX),
            Self::Proposal(proposal) => 20 + proposal.txn().size(),
            Self::Touched(sessions) => 20 + 12 * sessions.len() as u32,
            Self::Request(Request { kind: RequestKind::CreateSession(_), .. }) => 48,
            Self::Request(Request { xid, kind: RequestKind::Op(op), .. }) => {
                36 + ClientMessage::Request { xid: *xid, op: op.clone() }.wire_size()
            }
            Self::Revalidate { .. } | Self::Revalidated { .. } | Self::Sync { .. } => 32,
            Self::Diff { .. }
            | Self::Trunc { .. }
            | Self::Commit { .. }
            | Self::NewLeader { .. }
            | Self::Ack { .. }
            | Self::UpToDate
            | Self::Ping { .. } => 20,
        }
    }
}
