//! The facts about a run for which the released [`Facts`] has no method.
//!
//! Its one opaque method, [`Facts::copies`], carries them all.

use faultline_invariants::UnmetSubject;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::log_size::CopyProgress;
use faultline_types::time::Instant;
use faultline_types::waits::Facts;

use super::checker::RunChecker;

/// The internal facts at one inspection.
#[derive(Debug)]
pub struct InternalFacts {
    /// The replicas that are catching up, in the clusters whose logs have stated sizes.
    pub(crate) copies: Vec<CopyProgress>,
    /// The liveness conditions with which the run may end.
    unmet: Vec<(ClusterId, UnmetSubject)>,
    /// The processes that those conditions leave out, because a permanent fault has taken them away.
    pub(crate) lost: Vec<ProcessId>,
}

impl InternalFacts {
    /// Collects the facts at `now`. `checkers` has one checker per cluster, or none if nothing is checked.
    pub fn new(copies: &[CopyProgress], checkers: &mut dyn Iterator<Item = &RunChecker>, now: Instant) -> Self {
        let mut unmet = Vec::new();
        let mut lost = Vec::new();
        for (cluster, checker) in (0..).map(ClusterId).zip(checkers) {
            let conditions = checker.lasting_conditions(now);
            if !conditions.is_empty() {
                lost.extend(checker.lost_processes());
            }
            unmet.extend(conditions.into_iter().map(|condition| (cluster, condition)));
        }
        Self { copies: copies.to_vec(), unmet, lost }
    }

    /// Returns the internal part of `facts`; `None` if they come from another implementation than a run's.
    pub(crate) fn of(facts: &dyn Facts) -> Option<&Self> {
        facts.copies().downcast_ref()
    }

    /// Iterates over the unmet conditions of a cluster, at most one per invariant.
    pub(crate) fn unmet(&self, cluster: ClusterId) -> impl Iterator<Item = &UnmetSubject> {
        self.unmet.iter().filter(move |(own, _)| *own == cluster).map(|(_, condition)| condition)
    }
}
