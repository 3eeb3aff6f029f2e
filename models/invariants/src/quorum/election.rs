//! K-ELECTION-SAFETY and K-VOTE-ONCE: in each epoch of the metadata quorum one voter leads, and no voter gives two candidates its vote,
//! not even across a restart.

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, ProcessId};

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::words;

pub(crate) const SOURCE: &str =
    "Vanlightly/kafka-tlaplus, ElectionSafety; apache/kafka RaftEventSimulationTest, SingleLeader";

/// Who leads, and who voted for whom.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    leaders: BTreeMap<i32, ProcessId>,
    votes: BTreeMap<(ProcessId, i32), BrokerId>,
}

impl Elections {
    /// The voter knows nothing of its votes any more.
    pub(super) fn forget(&mut self, voter: ProcessId) {
        self.votes.retain(|(of, _), _| *of != voter);
    }

    pub(super) fn is_led_by_another(&self, epoch: i32, voter: ProcessId) -> bool {
        self.leaders.get(&epoch).is_some_and(|leader| *leader != voter)
    }

    /// Judges that a voter leads in `epoch`.
    pub(super) fn on_leader(&mut self, epoch: i32, views: Views<'_>, ledger: &mut Ledger) {
        ledger.judged(Law::ElectionSafety, 1);
        let leader = *self.leaders.entry(epoch).or_insert(views.process);
        if leader != views.process {
            ledger.breach(Law::ElectionSafety, None, views.at, views.process, || {
                let other = views.roster.process_name(leader);
                let what = format!("{} leads the metadata quorum in epoch {epoch}, and so does {other}", views.who());
                let votes = self.votes.iter().filter(|((_, voted), _)| *voted == epoch);
                let votes = votes.map(|((voter, _), to)| format!("{} for {to}", views.roster.process_name(*voter)));
                (what, format!("votes in that epoch: {}", words::list(votes)))
            });
        }
    }

    /// Judges that a voter gave its vote.
    pub(super) fn on_vote(&mut self, epoch: i32, candidate: BrokerId, views: Views<'_>, ledger: &mut Ledger) {
        ledger.judged(Law::VoteOnce, 1);
        let first = *self.votes.entry((views.process, epoch)).or_insert(candidate);
        if first != candidate {
            ledger.breach(Law::VoteOnce, None, views.at, views.process, || {
                let what = format!("{} votes for {candidate} in epoch {epoch}, after {first}", views.who());
                (what, format!("{} votes are known", self.votes.len()))
            });
        }
    }
}
