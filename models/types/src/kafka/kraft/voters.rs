//! Who votes in the metadata quorum.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::BrokerId;

/// Which disk a node of the quorum has (`directory.id` in `meta.properties`). One that takes the place of a lost disk has another id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Directory(u32);

impl Directory {
    /// Where nobody looks at directories: in a quorum of `controller.quorum.voters` (kraft.version 0). After an upgrade it is the one that a node has
    /// then.
    pub const ANY: Self = Self(0);
    /// The one that a node begins with, where they count.
    pub const FIRST: Self = Self(1);

    /// The one that takes its place, where they count.
    #[must_use]
    pub fn replaced(self) -> Self {
        Self(self.0 + 1)
    }
}

impl Hash for Directory {
    /// A quorum without directories leaves the fingerprints that it left before there were any.
    fn hash<H: Hasher>(&self, state: &mut H) {
        if *self != Self::ANY {
            state.write_u32(self.0);
        }
    }
}

/// A node with its disk (`ReplicaKey`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Replica {
    /// `node.id`.
    pub node: BrokerId,
    /// Its disk.
    pub directory: Directory,
}

/// The voters, by ascending id (`VoterSet`). A node that has another disk than the one listed has no vote.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Voters(Arc<[Replica]>);

impl Voters {
    /// These nodes, each with this disk.
    pub fn new(nodes: impl IntoIterator<Item = BrokerId>, directory: Directory) -> Self {
        nodes.into_iter().map(|node| Replica { node, directory }).collect()
    }

    /// All of them.
    pub fn iter(&self) -> impl Iterator<Item = Replica> {
        self.0.iter().copied()
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there is none: a node that has yet to hear of them.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether this node votes, with this disk.
    pub fn has(&self, replica: Replica) -> bool {
        self.0.contains(&replica)
    }

    /// The voter of that id.
    pub fn of(&self, node: BrokerId) -> Option<Replica> {
        self.iter().find(|voter| voter.node == node)
    }
}

impl Voters {
    /// The same ones and this one.
    #[must_use]
    pub fn with(&self, replica: Replica) -> Self {
        self.iter().chain([replica]).collect()
    }

    /// The same ones without this one.
    #[must_use]
    pub fn without(&self, replica: Replica) -> Self {
        self.iter().filter(|voter| *voter != replica).collect()
    }
}

crate::numbered! {
    /// What somebody wants of a quorum whose voters can change.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum VoterChange {
        /// `kafka-metadata-quorum.sh add-controller`.
        Add(Replica) = 0,
        /// `kafka-metadata-quorum.sh remove-controller`.
        Remove(Replica) = 1,
    }

    /// What has become of it, or of the upgrade that makes it possible.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum VoterChangeEnd {
        /// It is committed.
        Done = 0,
        /// The leader has another one under way.
        OtherUnderWay = 1,
        /// The leader has committed nothing in its epoch.
        EpochNotCommitted = 2,
        /// All controllers vote here, for good.
        Unsupported = 3,
        /// The change before this one is not committed.
        LastNotCommitted = 4,
        /// To be added: a controller of that id votes, if only on another disk.
        Duplicate = 5,
        /// To be removed: it does not vote, or nobody else does.
        NotFound = 6,
        /// To be added: it does not answer the leader.
        Unreachable = 7,
        /// To be added: it has not caught up with this leader.
        Lagging = 8,
        /// It has been written, and too few of those who would vote then have it. It may be committed later.
        NotCommitted = 9,
        /// Its leader leads no longer. It may be committed later.
        LeaderGone = 10,
        /// Nobody has led long enough to answer.
        NoLeader = 11,
        /// The upgrade of kraft.version: a voter has not told this leader that it can do that.
        NotAllSupport = 12,
        /// The same, of a release that says yes and does nothing.
        Ineffective = 13,
        /// The same, of a release that has no such feature.
        UnknownFeature = 14,
    }
}

impl VoterChange {
    /// Who is to vote, or to vote no longer.
    pub fn replica(self) -> Replica {
        let (Self::Add(replica) | Self::Remove(replica)) = self;
        replica
    }
}

impl VoterChangeEnd {
    /// Kafka's error and the reason, for people.
    pub fn reason(self) -> &'static str {
        match self {
            Self::Done => "done",
            Self::OtherUnderWay => "REQUEST_TIMED_OUT, another change is under way",
            Self::EpochNotCommitted => "REQUEST_TIMED_OUT, the leader has committed nothing in its epoch yet",
            Self::Unsupported => {
                "UNSUPPORTED_VERSION, controller.quorum.voters says for good who votes (kraft.version 0)"
            }
            Self::LastNotCommitted => "REQUEST_TIMED_OUT, the change before this one is not committed yet",
            Self::Duplicate => {
                "DUPLICATE_VOTER, a controller of that id votes: if it had another disk, remove that one first"
            }
            Self::NotFound => "VOTER_NOT_FOUND, it does not vote, or nobody else does",
            Self::Unreachable => "REQUEST_TIMED_OUT, the new controller does not answer the leader",
            Self::Lagging => "REQUEST_TIMED_OUT, the new controller has not caught up with this leader",
            Self::NotCommitted => {
                "REQUEST_TIMED_OUT, too few of those who are to vote have heard of it; it may still take place"
            }
            Self::LeaderGone => "NOT_LEADER_OR_FOLLOWER, the leader has given up meanwhile",
            Self::NoLeader => {
                "TimeoutException, nobody leads the quorum, and without a leader no voter can be added or removed"
            }
            Self::NotAllSupport => {
                "INVALID_UPDATE_VERSION, not all of the voters support it: each has to follow this leader for \
                 controller.quorum.fetch.timeout.ms first"
            }
            Self::Ineffective => {
                "the answer is yes, and controller.quorum.voters stays in force: the upgrade takes place since 4.1"
            }
            Self::UnknownFeature => {
                "INVALID_UPDATE_VERSION, the controller does not support this feature; 3.9 is the first to"
            }
        }
    }
}

impl FromIterator<Replica> for Voters {
    fn from_iter<I: IntoIterator<Item = Replica>>(voters: I) -> Self {
        let mut voters: Vec<_> = voters.into_iter().collect();
        voters.sort_unstable();
        Self(voters.into())
    }
}
