//! The states in a partition of `__transaction_state`. A coordinator applies each once it is committed.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::kafka::transaction::events::{StateCause, TxnEvent};
use faultline_types::kafka::transaction::{Outcome, TransactionalId, TxnRecord, TxnState};

use super::replica::Replica;
use crate::whole::tap::seen::Seen;

#[derive(Clone, Debug, Default)]
pub(in crate::whole::tap) struct States {
    /// The states that leaders have appended and not committed, by offset and leader epoch.
    uncommitted: BTreeMap<(u64, i32), Vec<TxnEvent>>,
    /// The last request that could end each id's transaction.
    requested: BTreeMap<TransactionalId, StateCause>,
}

impl States {
    /// Handles an EndTxn or InitProducerId request.
    pub(in crate::whole::tap) fn on_request(&mut self, id: TransactionalId, cause: StateCause) {
        self.requested.insert(id, cause);
    }

    pub(super) fn on_appended(&mut self, offset: u64, leader_epoch: i32, record: &Arc<TxnRecord>) {
        let requested = self.requested.remove(&record.id);
        let cause = match record.state {
            TxnState::Prepare(Outcome::Abort) => requested.unwrap_or(StateCause::Timeout),
            TxnState::Complete(_) => StateCause::Markers,
            _ => StateCause::Request,
        };
        let event = TxnEvent::State { record: Arc::clone(record), cause };
        self.uncommitted.entry((offset, leader_epoch)).or_default().push(event);
    }

    /// Reports the states in a leader's log that are below its high watermark.
    pub(super) fn on_committed(&mut self, leader: &Replica, seen: &mut Seen) {
        while let Some(entry) = self.uncommitted.first_entry().filter(|it| it.key().0 < leader.high_watermark) {
            let ((offset, epoch), events) = entry.remove_entry();
            if leader.log.get(offset).is_some_and(|(_, own)| own == epoch) {
                events.into_iter().for_each(|event| seen.observe(leader.process, event));
            }
        }
    }
}
