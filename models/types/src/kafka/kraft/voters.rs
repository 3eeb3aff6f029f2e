//! The voters of the metadata quorum.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::BrokerId;

/// The id of a quorum node's disk (`directory.id` in `meta.properties`). A replacement disk gets a new id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Directory(u32);

impl Directory {
    /// The placeholder used in a static quorum (`controller.quorum.voters`, kraft.version 0), which ignores directory
    /// ids. After an upgrade it identifies the disk that the node had at that time.
    pub const ANY: Self = Self(0);
    /// A node's initial directory id in a dynamic quorum.
    pub const FIRST: Self = Self(1);

    /// Returns the id of the disk that replaces this one.
    #[must_use]
    pub fn replaced(self) -> Self {
        Self(self.0 + 1)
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

/// The voter set, sorted by id (`VoterSet`). A node whose directory id differs from the listed one is not a voter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Voters(Arc<[Replica]>);

impl Voters {
    /// Creates a voter set of `nodes`, all with the same directory id.
    pub fn new(nodes: impl IntoIterator<Item = BrokerId>, directory: Directory) -> Self {
        nodes.into_iter().map(|node| Replica { node, directory }).collect()
    }

    /// Iterates over the voters.
    pub fn iter(&self) -> impl Iterator<Item = Replica> {
        self.0.iter().copied()
    }

    /// Returns the number of voters.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether the set is empty, as on a node that has not yet learned the voters.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether a voter has this node id and directory id.
    pub fn has(&self, replica: Replica) -> bool {
        self.0.contains(&replica)
    }

    /// Returns the voter with that node id.
    pub fn of(&self, node: BrokerId) -> Option<Replica> {
        self.iter().find(|voter| voter.node == node)
    }
}

impl Voters {
    /// Returns the set with `replica` added.
    #[must_use]
    pub fn with(&self, replica: Replica) -> Self {
        self.iter().chain([replica]).collect()
    }

    /// Returns the set with `replica` removed.
    #[must_use]
    pub fn without(&self, replica: Replica) -> Self {
        self.iter().filter(|voter| *voter != replica).collect()
    }
}

crate::numbered! {
    /// A requested change to a dynamic quorum's voters.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum VoterChange {
        /// `kafka-metadata-quorum.sh add-controller`.
        Add(Replica) = 0,
        /// `kafka-metadata-quorum.sh remove-controller`.
        Remove(Replica) = 1,
    }

    /// The outcome of a voter change or of a kraft.version upgrade.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum VoterChangeEnd {
        /// The change is committed.
        Done = 0,
        /// Another change is in progress.
        OtherUnderWay = 1,
        /// The leader has committed nothing in its epoch.
        EpochNotCommitted = 2,
        /// The quorum is static.
        Unsupported = 3,
        /// The change before this one is not committed.
        LastNotCommitted = 4,
        /// Add: a voter with that node id already exists, possibly with another directory id.
        Duplicate = 5,
        /// Remove: the controller is not a voter, or is the only one.
        NotFound = 6,
        /// Add: the controller does not respond to the leader.
        Unreachable = 7,
        /// Add: the controller has not caught up with this leader.
        Lagging = 8,
        /// The record was appended, but a majority of the new voters does not have it. It may be committed later.
        NotCommitted = 9,
        /// The leader lost its leadership. The change may be committed later.
        LeaderGone = 10,
        /// No node was leader for long enough to respond.
        NoLeader = 11,
        /// Upgrade: a voter has not reported to this leader that it supports kraft.version 1.
        NotAllSupport = 12,
        /// Upgrade: this Kafka version reports success but does nothing.
        Ineffective = 13,
        /// Upgrade: this Kafka version has no kraft.version feature.
        UnknownFeature = 14,
    }
}

impl VoterChange {
    /// Returns the replica to add or remove.
    pub fn replica(self) -> Replica {
        let (Self::Add(replica) | Self::Remove(replica)) = self;
        replica
    }
}

impl VoterChangeEnd {
    /// Returns Kafka's error and an explanation, for display.
    pub fn reason(self) -> &'static str {
        match self {
            Self::Done => "done",
            Self::OtherUnderWay => "REQUEST_TIMED_OUT, another change is in progress",
            Self::EpochNotCommitted => "REQUEST_TIMED_OUT, the leader has committed nothing in its epoch yet",
            Self::Unsupported => {
                "UNSUPPORTED_VERSION, controller.quorum.voters defines a static quorum (kraft.version 0)"
            }
            Self::LastNotCommitted => "REQUEST_TIMED_OUT, the previous change is not committed yet",
            Self::Duplicate => {
                "DUPLICATE_VOTER, a voter with that id exists; if its disk was replaced, remove it first"
            }
            Self::NotFound => "VOTER_NOT_FOUND, the controller is not a voter, or is the only one",
            Self::Unreachable => "REQUEST_TIMED_OUT, the new controller does not respond to the leader",
            Self::Lagging => "REQUEST_TIMED_OUT, the new controller has not caught up with this leader",
            Self::NotCommitted => {
                "REQUEST_TIMED_OUT, a majority of the new voters lacks the change; it may still take effect"
            }
            Self::LeaderGone => "NOT_LEADER_OR_FOLLOWER, the leader stepped down during the change",
            Self::NoLeader => "TimeoutException, the quorum has no leader, so voters cannot be added or removed",
            Self::NotAllSupport => {
                "INVALID_UPDATE_VERSION, not all of the voters support it: each has to follow this leader for \
                 controller.quorum.fetch.timeout.ms first"
            }
            Self::Ineffective => {
                "the command succeeds but controller.quorum.voters stays in force; the upgrade needs Kafka 4.1"
            }
            Self::UnknownFeature => {
                "INVALID_UPDATE_VERSION, the controller does not support this feature (added in Kafka 3.9)"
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
