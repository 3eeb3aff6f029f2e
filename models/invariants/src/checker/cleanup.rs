//! Dispatch of the events of compaction and DeleteRecords.

use faultline_types::id::ProcessId;
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::time::Instant;

use crate::checker::InvariantChecker;

impl InvariantChecker {
    pub(super) fn on_cleanup(&mut self, event: &CleanupEvent, at: Instant, process: ProcessId) {
        // If the logs are not observed, a consumer reports the gaps that compaction can explain.
        if let CleanupEvent::Compacted { partition, removed, .. } = event
            && self.seen.roster.broker(process).is_none()
            && let Some(index) = self.seen.roster.partition(*partition)
        {
            self.records[index].compacted.add_all(removed);
            self.transactions.on_compacted(*partition, removed);
        }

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
