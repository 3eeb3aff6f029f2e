//! O-RECORDS-DELETED: DeleteRecords succeeds only after every live replica has dropped the records, so that none of them
//! can serve those records as the next leader.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::BrokerId;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-107";

/// The highest log start offset of each replica, by partition and broker.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordsDeleted(ChunkedMap<(usize, usize), u64>);

impl RecordsDeleted {
    pub(crate) fn on_log_start(&mut self, partition: usize, broker: usize, log_start: u64) {
        let highest = self.0.entry((partition, broker)).or_default();
        *highest = log_start.max(*highest);
    }

    /// Checks a leader's confirmation that the records below offset `below` are deleted.
    pub(crate) fn on_confirmed(
        &self,
        partition: usize,
        below: u64,
        live: &[BrokerId],
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        check_log.record_checks(Invariant::RecordsDeleted, 1);
        let start =
            |id| views.roster.broker_number(id).and_then(|it| self.0.get(&(partition, it))).copied().unwrap_or(0);
        let Some(&id) = live.iter().find(|id| start(**id) < below) else { return };
        let permit = views.preconditions.states(partition);
        check_log.record_violation(Invariant::RecordsDeleted, permit, views.at, views.process, || {
            let name = views.roster.name(partition);
            let what = format!(
                "DeleteRecords succeeded for offset {below} of {name}, but broker {id}'s log starts at {}",
                start(id)
            );
            (what, views.partition_state(partition))
        });
    }
}
