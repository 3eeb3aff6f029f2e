//! Dispatch of the events of compaction and DeleteRecords.

use faultline_types::id::ProcessId;
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::time::Instant;

use crate::checker::InvariantChecker;

impl InvariantChecker {
    pub(super) fn on_cleanup(&mut self, event: &CleanupEvent, at: Instant, process: ProcessId) {
        let Some((broker, partition)) = self.replica(process, event.partition()) else { return };
        match event {
            CleanupEvent::Keys { values, keys, .. } => self.compact_equal.on_keys(partition, values, keys),
            CleanupEvent::Compacted { removed, .. } => {
                self.seen.logs.compact(broker, partition, removed);
                self.compact_equal.on_change(partition, broker, removed);
                let views = self.seen.views(at, process);
                self.compact_equal.check(partition, broker, &self.transactions, views, &mut self.check_log);
            }
            CleanupEvent::DeletionConfirmed { below, live, .. } => {
                let views = self.seen.views(at, process);
                self.records_deleted.on_confirmed(partition, *below, live, views, &mut self.check_log);
            }
            CleanupEvent::RecordsDeleted { .. } => {}
        }
    }
}
