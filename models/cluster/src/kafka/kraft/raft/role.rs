//! The roles of a quorum node and their deadlines.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::BrokerId;
use faultline_types::time::Instant;

use super::leader::LeaderState;
use crate::kafka::protocol::EpochEnd;

/// `EpochState`. The epoch, the vote and the known leader are in [`super::disk::Election`].
#[derive(Clone, Debug, Hash)]
pub(super) enum Role {
    /// Knows no leader, or knows its id but not its endpoint.
    Unattached {
        /// The election timeout.
        deadline: Instant,
    },
    /// Fetches from a leader.
    Follower {
        leader: BrokerId,
        /// The fetch timeout.
        deadline: Instant,
        /// Whether the leader has ever answered in this epoch.
        has_fetched: bool,
        /// The snapshot that the leader told it to fetch.
        snapshot: Option<EpochEnd>,
        /// Earliest time at which a non-voting controller may ask to join.
        joins_at: Instant,
    },
    /// Runs a pre-vote.
    Prospective(Nomination),
    /// Asks for votes.
    Candidate(Nomination),
    /// Was elected.
    Leader(Box<LeaderState>),
    /// Led in this epoch, and will not again.
    Resigned {
        /// Voters that have not acknowledged the resignation.
        unacknowledged: ChunkedSet<BrokerId>,
        successors: Vec<BrokerId>,
        deadline: Instant,
    },
}

/// An election or pre-vote in which this node is the candidate.
#[derive(Clone, Debug, Hash)]
pub(super) struct Nomination {
    /// Each voter's response, including this node's own vote.
    votes: ChunkedMap<BrokerId, bool>,
    /// Half the number of voters, rounded down; a majority is more than this.
    half: usize,
    /// The election timeout.
    pub(super) deadline: Instant,
    /// The attempt number, from 1.
    pub(super) attempt: u32,
    /// End of the backoff after a lost election.
    pub(super) pause: Option<Instant>,
    /// Whether the node can go back to following the epoch's leader if the pre-vote fails.
    pub(super) leader_endpoint: LeaderEndpoint,
}

/// See [`Nomination::leader_endpoint`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum LeaderEndpoint {
    Open,
    /// Only the leader's id is known (`leaderEndpoints` is empty).
    Unknown,
}

impl Nomination {
    pub(super) fn new(me: BrokerId, voters: usize, attempt: u32, deadline: Instant) -> Self {
        let votes = ChunkedMap::from([(me, true)]);
        Self { votes, half: voters / 2, deadline, attempt, pause: None, leader_endpoint: LeaderEndpoint::Open }
    }

    pub(super) fn record(&mut self, from: BrokerId, granted: bool) {
        self.votes.insert(from, granted);
    }

    pub(super) fn has_answered(&self, voter: BrokerId) -> bool {
        self.votes.contains_key(&voter)
    }

    pub(super) fn is_won(&self) -> bool {
        self.votes.values().filter(|granted| **granted).count() > self.half
    }

    /// Returns whether too many voters have rejected it.
    pub(super) fn is_lost(&self, voters: usize) -> bool {
        let refused = self.votes.values().filter(|granted| !**granted).count();
        voters - refused <= self.half
    }
}
