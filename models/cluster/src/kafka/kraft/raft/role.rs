//! The roles of a node of the quorum, with what each of them waits for.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use faultline_types::id::BrokerId;
use faultline_types::time::Instant;

use super::leader::Leading;
use crate::kafka::protocol::EpochEnd;

/// `EpochState`. The epoch, the vote and the known leader stand in [`super::disk::Election`].
#[derive(Clone, Debug, Hash)]
pub(super) enum Role {
    /// Knows of no leader, or knows its id alone and cannot ask it for anything.
    Unattached {
        /// When it stands for election.
        deadline: Instant,
    },
    /// Fetches from a leader.
    Follower {
        leader: BrokerId,
        /// When the leader has been silent for too long.
        deadline: Instant,
        /// Whether the leader has ever answered in this epoch.
        has_fetched: bool,
        /// The snapshot that the leader has told it to take.
        snapshot: Option<EpochEnd>,
        /// When a controller without a vote may ask for one.
        joins_at: Instant,
    },
    /// Asks whether the others would vote for it.
    Prospective(Nomination),
    /// Asks for votes.
    Candidate(Nomination),
    /// Was elected.
    Leader(Box<Leading>),
    /// Led in this epoch, and will not again.
    Resigned {
        /// Who has not been told.
        untold: BTreeSet<BrokerId>,
        successors: Vec<BrokerId>,
        deadline: Instant,
    },
}

/// An election with oneself as the candidate.
#[derive(Clone, Debug, Hash)]
pub(super) struct Nomination {
    /// What each voter has said, oneself included.
    votes: BTreeMap<BrokerId, bool>,
    /// Half of the voters, rounded down: more than that decides.
    half: usize,
    /// When it is given up.
    pub(super) deadline: Instant,
    /// Which attempt it is, from 1.
    pub(super) attempt: u32,
    /// When to try again, after it has been lost.
    pub(super) pause: Option<Instant>,
    /// Whether the leader of the epoch can be followed, should nobody want another one.
    pub(super) way_back: WayBack,
}

/// See [`Nomination::way_back`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WayBack {
    Open,
    /// It is known by its id alone (`leaderEndpoints` is empty).
    Unknown,
}

impl Hash for WayBack {
    /// The usual case leaves the fingerprints that it left before there was another one.
    fn hash<H: Hasher>(&self, state: &mut H) {
        if *self == Self::Unknown {
            state.write_u8(1);
        }
    }
}

impl Nomination {
    pub(super) fn new(me: BrokerId, voters: usize, attempt: u32, deadline: Instant) -> Self {
        let votes = BTreeMap::from([(me, true)]);
        Self { votes, half: voters / 2, deadline, attempt, pause: None, way_back: WayBack::Open }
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

    /// Whether too many have refused.
    pub(super) fn is_lost(&self, voters: usize) -> bool {
        let refused = self.votes.values().filter(|granted| !**granted).count();
        voters - refused <= self.half
    }
}
