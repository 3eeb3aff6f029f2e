//! The states in a partition of `__transaction_state`. A coordinator applies each once it is committed.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::kafka::transaction::events::{StateCause, TxnEvent};
use faultline_types::kafka::transaction::{Outcome, TransactionalId, TxnRecord, TxnState};
use faultline_types::time::{Instant, Span};

use super::replica::Replica;
use crate::whole::tap::seen::Seen;

/// The longest time after the write of a state within which a successor proves its commit.
const LONGEST_PROOF: Span = Span::from_secs(1);

#[derive(Clone, Debug, Default)]
pub(in crate::whole::tap) struct States {
    /// The states that leaders have appended and not committed, by offset and leader epoch.
    uncommitted: BTreeMap<(u64, i32), Vec<TxnEvent>>,
    /// The last request that could end each id's transaction.
    requested: BTreeMap<TransactionalId, StateCause>,
    /// The offset and the leader epoch of each id's last state, and the time until which its write cannot time out.
    last: BTreeMap<TransactionalId, (u64, i32, Instant)>,
}

impl States {
    /// Handles an EndTxn or InitProducerId request.
    pub(in crate::whole::tap) fn on_request(&mut self, id: TransactionalId, cause: StateCause) {
        self.requested.insert(id, cause);
    }

    /// Records that a leader appends an id's state, and returns the offset of the previous one if that proves its commit.
    /// A coordinator has one change of an id in flight (`TransactionMetadata.pendingState`), until it commits or times out.
    pub(super) fn supersede(&mut self, record: &TxnRecord, offset: u64, epoch: i32, now: Instant) -> Option<u64> {
        // The write has the transaction's timeout, which for `fenceProducers` is what remains of the call's. Half of it
        // allows for a broker whose clock runs fast.
        let safe_until = now + (record.timeout / 2).min(LONGEST_PROOF);
        let (previous, own_epoch, deadline) = self.last.insert(record.id.clone(), (offset, epoch, safe_until))?;
        (own_epoch == epoch && previous < offset && now < deadline).then_some(previous)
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

#[test]
fn only_a_prompt_successor_from_the_same_leader_proves_a_commit() {
    use faultline_types::id::ProducerId;
    use faultline_types::kafka::transaction::ProducerEpoch;

    let mut states = States::default();
    let mut append = |offset, epoch, at_ms, timeout_ms| {
        let record = TxnRecord {
            id: TransactionalId("writer".into()),
            producer: ProducerEpoch { id: ProducerId(1), epoch: 0 },
            next_id: None,
            previous_id: None,
            timeout: Span::from_ms(timeout_ms),
            state: TxnState::Empty,
            partitions: Default::default(),
            started: Instant::ZERO,
            is_bumped: false,
        };
        states.supersede(&record, offset, epoch, Instant::ZERO + Span::from_ms(at_ms))
    };
    assert_eq!(append(0, 1, 0, 60_000), None);
    assert_eq!(append(3, 1, 10, 60_000), Some(0));
    assert_eq!(append(4, 2, 20, 60_000), None, "another leader");
    assert_eq!(append(5, 2, 9_000, 500), None, "a late successor");
    assert_eq!(append(6, 2, 9_700, 60_000), None, "a retry after the write has timed out");
}
