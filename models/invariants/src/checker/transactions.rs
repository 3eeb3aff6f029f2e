//! Dispatch of transaction events.

use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, Observed};

use crate::checker::InvariantChecker;
use crate::groups::Read;

impl InvariantChecker {
    pub(super) fn on_transaction(&mut self, observed: &Observed) {
        let Observation::Transaction { event } = &observed.what else { return };
        let (at, process) = (observed.at, observed.process);
        match &**event {
            TxnEvent::Skipped { partition, base_offset, values, replica } => {
                let first = values.first().copied().unwrap_or_default();
                if let Some(partition) = self.incarnation_of(*partition, first, Some(*base_offset)) {
                    let read = Read { base_offset: *base_offset, values, replica: *replica };
                    self.transactions.on_skipped(partition, read, self.seen.views(at, process), &mut self.check_log);
                    self.on_passed(at, process, partition, read, None);
                }
            }
            TxnEvent::Logged { partition, batch } => {
                self.groups.on_logged(*partition, batch);
                if let Some((_, partition)) = self.replica(process, *partition) {
                    self.transactions.on_logged(partition, batch, self.seen.views(at, process));
                }
            }
            TxnEvent::Stopped(_) => self.produce.on_fatal_error(process),
            event => self.transactions.observe(event, self.seen.views(at, process), &mut self.check_log),
        }
    }
}
