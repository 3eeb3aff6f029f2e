//! What a leader of the quorum knows of its followers, and what it is about to write (`LeaderState`, `BatchAccumulator`).

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::BrokerId;

use super::change::{Change, Sighting};
use crate::kafka::kraft::records::Record;
#[cfg(test)]
use crate::kafka::kraft::voters::Directory;
use crate::kafka::kraft::voters::{Replica, Voters};
use faultline_types::time::{Instant, Span};

/// The leader's side of an epoch.
#[derive(Clone, Debug, Hash)]
pub(super) struct Leading {
    me: Replica,
    /// Where the epoch begins.
    pub(super) start: u64,
    /// The least high watermark: that of the epoch's first record, since somebody can be elected who lacks what is older.
    pub(super) least: u64,
    voters: Voters,
    /// Where the logs of controllers end, as far as they have said; one's own among them.
    ends: BTreeMap<Replica, u64>,
    /// Of the other controllers, whether they vote or not.
    sightings: BTreeMap<Replica, Sighting>,
    /// A change of the voters that somebody waits for.
    pub(super) change: Option<Change>,
    /// Where the record of an upgrade stands that somebody waits for.
    pub(super) upgrade: Option<u64>,
    /// Voters that have not heard that it leads.
    pub(super) untold: BTreeSet<BrokerId>,
    /// When all of them are told again.
    pub(super) tell_again: Instant,
    /// Voters that have fetched since the majority was complete last.
    fetched: BTreeSet<BrokerId>,
    /// When it has to resign, unless nobody else votes.
    deadline: Instant,
    quorum_timeout: Option<Span>,
    /// Records that wait for company, and when they have waited long enough.
    waiting: Vec<Record>,
    pub(super) write_at: Option<Instant>,
    /// The offset of the next record.
    next_offset: u64,
    /// Its controller wants it to resign.
    pub(super) resigns: bool,
}

impl Leading {
    /// `quorum_timeout`: how long it leads without a majority; `None` for ever.
    pub(super) fn new(me: Replica, voters: Voters, start: u64, now: Instant, quorum_timeout: Option<Span>) -> Self {
        Self {
            me,
            start,
            least: start + 1,
            untold: voters.iter().map(|voter| voter.node).filter(|voter| *voter != me.node).collect(),
            voters,
            ends: BTreeMap::new(),
            sightings: BTreeMap::new(),
            change: None,
            upgrade: None,
            tell_again: now,
            fetched: BTreeSet::new(),
            deadline: quorum_timeout.map_or(Instant::MAX, |timeout| now + timeout),
            quorum_timeout,
            waiting: Vec::new(),
            write_at: None,
            next_offset: start,
            resigns: false,
        }
    }

    /// Others vote from now on: it has appended a record that says so. What they have is known if they have fetched
    /// (`updateVoterAndObserverStates`).
    pub(super) fn set_voters(&mut self, voters: Voters) {
        self.voters = voters;
    }

    /// Takes records to be written together with others. Returns the offset of the last one.
    pub(super) fn add(&mut self, records: Vec<Record>, write_at: Instant) -> u64 {
        self.next_offset += records.len() as u64;
        self.waiting.extend(records);
        self.write_at.get_or_insert(write_at);
        self.next_offset - 1
    }

    /// Takes a record that is to be written now, with all that waits.
    pub(super) fn add_at_once(&mut self, record: Record, now: Instant) -> u64 {
        let offset = self.add(vec![record], now);
        self.write_at = Some(now);
        offset
    }

    /// The offset of the next record to be added.
    pub(super) fn next_offset(&self) -> u64 {
        self.next_offset
    }

    /// What is to be written now.
    pub(super) fn take_due(&mut self, now: Instant) -> Vec<Record> {
        if self.write_at.is_none_or(|at| at > now) {
            return Vec::new();
        }
        self.write_at = None;
        std::mem::take(&mut self.waiting)
    }

    /// A controller's log ends at `end`, one's own included. Returns the high watermark that follows (`maybeUpdateHighWatermark`): what more
    /// than half of the voters have, but only together with a record of this epoch.
    pub(super) fn on_end(&mut self, replica: Replica, end: u64) -> Option<u64> {
        self.ends.insert(replica, end);
        if replica != self.me && !self.voters.has(replica) {
            return None;
        }
        let mut ends: Vec<_> = self.voters.iter().map(|voter| self.ends.get(&voter).copied()).collect();
        ends.sort_unstable_by(|a, b| b.cmp(a));
        ends[ends.len() / 2].filter(|end| *end >= self.least)
    }

    /// Another controller fetches from `offset` on: that is where its log ends. Returns the high watermark that follows.
    pub(super) fn on_sighting(&mut self, replica: Replica, offset: u64, now: Instant) -> Option<u64> {
        let leader_end = self.ends.get(&self.me).copied().unwrap_or(self.start);
        let sighting = Sighting::of(offset, leader_end, now, self.sighting(replica));
        self.sightings.insert(replica, sighting);
        self.on_end(replica, offset)
    }

    pub(super) fn sighting(&self, replica: Replica) -> Option<Sighting> {
        self.sightings.get(&replica).copied()
    }

    /// A node has fetched: once enough voters have, the leader goes on leading (`updateCheckQuorumForFollowingVoter`).
    pub(super) fn on_fetch(&mut self, from: Replica, now: Instant) {
        if self.voters.has(from) {
            self.fetched.insert(from.node);
        }
        // A majority, of which it is one itself if it votes.
        let needed = self.voters.len() / 2 + 1 - usize::from(self.voters.has(self.me));
        if self.fetched.len() >= needed {
            self.fetched.clear();
            self.deadline = self.quorum_timeout.map_or(Instant::MAX, |timeout| now + timeout);
        }
    }

    /// When it has to resign. Where one alone votes, nobody else could fetch (KAFKA-16144).
    pub(super) fn quorum_deadline(&self) -> Instant {
        if self.voters.len() == 1 { Instant::MAX } else { self.deadline }
    }

    /// The other voters, the one that has most first.
    pub(super) fn successors(&self) -> Vec<BrokerId> {
        let mut others: Vec<_> = self.voters.iter().filter(|voter| *voter != self.me).collect();
        others.sort_by_key(|voter| (Reverse(self.ends.get(voter).copied()), voter.node));
        others.into_iter().map(|voter| voter.node).collect()
    }
}

#[test]
fn the_high_watermark_needs_a_majority_and_a_record_of_the_own_epoch() {
    let voter = |node| Replica { node: BrokerId(node), directory: Directory::FIRST };
    let voters = |count| (1..=count).map(voter).collect::<Voters>();
    let leading = |count| Leading::new(voter(1), voters(count), 10, Instant::ZERO, Some(Span::from_secs(3)));
    let mut three = leading(3);
    assert_eq!([three.on_end(voter(1), 12), three.on_end(voter(2), 10)], [None, None], "not beyond the epoch's start");
    assert_eq!([three.on_end(voter(2), 11), three.on_end(voter(3), 12)], [Some(11), Some(12)]);
    assert_eq!(three.on_end(voter(4), 99), None, "no voter");
    let replaced = Replica { directory: Directory::FIRST.replaced(), ..voter(3) };
    assert_eq!(three.on_end(replaced, 99), None, "a voter's id on another disk");
    let mut four = leading(4);
    for (node, expected) in [(1, None), (2, None), (3, Some(11)), (4, Some(11))] {
        assert_eq!(four.on_end(voter(node), 11), expected, "voter {node} of four");
    }
    assert_eq!(leading(1).on_end(voter(1), 11), Some(11));
    assert_eq!(four.successors(), [2, 3, 4].map(BrokerId));
}
