//! K-ELECTION-SAFETY and K-VOTE-ONCE: each epoch of the metadata quorum has at most one leader, and a voter votes for
//! at most one candidate per epoch, even across a restart.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ProcessId};

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str =
    "Vanlightly/kafka-tlaplus, ElectionSafety; apache/kafka RaftEventSimulationTest, SingleLeader";

/// The leader and the votes of each epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    leaders: ChunkedMap<i32, ProcessId>,
    votes: ChunkedMap<(ProcessId, i32), BrokerId>,
}

impl Elections {
    /// Drops the votes of a voter that lost its disk.
    pub(super) fn forget(&mut self, voter: ProcessId) {
        self.votes.retain(|(of, _), _| *of != voter);
    }

    pub(super) fn has_leader(&self, epoch: i32) -> bool {
        self.leaders.contains_key(&epoch)
    }

    pub(super) fn is_led_by_another(&self, epoch: i32, voter: ProcessId) -> bool {
        self.leaders.get(&epoch).is_some_and(|leader| *leader != voter)
    }

    /// Checks a voter that becomes leader in `epoch`.
    pub(super) fn on_leader(&mut self, epoch: i32, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::ElectionSafety, 1);
        let leader = *self.leaders.entry(epoch).or_insert(views.process);
        if leader != views.process {
            check_log.record_violation(Invariant::ElectionSafety, None, views.at, views.process, || {
                let other = views.roster.process_name(leader);
                let what = format!("both {} and {other} lead the metadata quorum in epoch {epoch}", views.who());
                let votes = self.votes.iter().filter(|((_, voted), _)| *voted == epoch);
                let votes = votes.map(|((voter, _), to)| format!("{} for {to}", views.roster.process_name(*voter)));
                (what, format!("votes in that epoch: {}", format::list(votes)))
            });
        }
    }

    /// Checks a vote.
    pub(super) fn on_vote(&mut self, epoch: i32, candidate: BrokerId, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::VoteOnce, 1);
        let first = *self.votes.entry((views.process, epoch)).or_insert(candidate);
        if first != candidate {
            check_log.record_violation(Invariant::VoteOnce, None, views.at, views.process, || {
                let what = format!("{} voted for {candidate} in epoch {epoch} after voting for {first}", views.who());
                (what, format!("votes recorded: {}", self.votes.len()))
            });
        }
    }
}
