//! J-G0: pairs of committed transactions whose writes are ordered in a cycle. Kafka does not isolate writers from each
//! other, so each pair is an allowed violation.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::kafka::transaction::Outcome;

use super::history::History;
use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, G0; Adya's write cycle";

/// The pairs of concurrent transactions in which the first wrote to some partition before the second.
#[derive(Clone, Debug, Default)]
pub(super) struct WriteCycle(ChunkedSet<(usize, usize)>);

impl WriteCycle {
    /// Records that the transaction `later` wrote to a partition in which `earlier` is open.
    pub(super) fn on_overlap(&mut self, earlier: usize, later: usize) {
        if earlier != later {
            self.0.insert((earlier, later));
        }
    }

    pub(super) fn finish(&self, history: &History, views: Views<'_>, check_log: &mut CheckLog) {
        let is_committed = |index: usize| matches!(history.get(index).resolution, Some((Outcome::Commit, _)));
        for (first, second) in self.0.iter().filter(|(first, second)| is_committed(*first) && is_committed(*second)) {
            check_log.record_checks(Invariant::WriteCycle, 1);
            if first < second && self.0.contains(&(*second, *first)) {
                let permit = Some(Permit::NoWriteIsolation);
                check_log.record_violation(Invariant::WriteCycle, permit, views.at, views.process, Default::default);
            }
        }
    }
}
