//! L-TXN-RESOLVED: every transaction ends, at its application, at its coordinator and in each partition, where the last
//! stable offset then moves on.
//!
//! A transaction counts as unresolved if it predates the recovery phase, or has outlived its timeout.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::kafka::transaction::events::StateCause;
use faultline_types::kafka::transaction::{TransactionalId, TxnRecord, TxnState};
use faultline_types::time::Instant;

use super::history::History;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-98, KIP-664";

/// The transactions in progress according to the brokers.
#[derive(Clone, Debug, Default)]
pub(super) struct Resolved {
    /// The first unstable offset by partition and broker index, and since when the broker has had it as leader.
    unstable: ChunkedMap<(usize, usize), (u64, Instant)>,
    /// The ids that are Ongoing or in a Prepare state, and since when.
    states: ChunkedMap<TransactionalId, (TxnState, Instant)>,
    /// The coordinator that has last loaded each id.
    loaded_by: ChunkedMap<TransactionalId, ProcessId>,
}

impl Resolved {
    pub(super) fn on_unstable(&mut self, replica: (usize, usize), first_offset: Option<u64>, at: Instant) {
        match first_offset {
            Some(offset) => self.unstable.insert(replica, (offset, at)),
            None => self.unstable.remove(&replica),
        };
    }

    pub(super) fn on_state(&mut self, record: &TxnRecord, cause: StateCause, coordinator: ProcessId, at: Instant) {
        if cause == StateCause::Load {
            self.loaded_by.insert(record.id.clone(), coordinator);
        }

        // After a pause, a replaced coordinator may still apply a state that its successor has long ended.
        let is_replaced = self.loaded_by.get(&record.id).is_some_and(|owner| *owner != coordinator);
        if !matches!(record.state, TxnState::Ongoing | TxnState::Prepare(_)) {
            self.states.remove(&record.id);
        } else if !is_replaced && self.states.get(&record.id).is_none_or(|(state, _)| *state != record.state) {
            self.states.insert(record.id.clone(), (record.state, at));
        }
    }

    /// Returns whether a coordinator is writing the id's markers.
    pub(super) fn awaits_markers(&self, id: &TransactionalId) -> bool {
        matches!(self.states.get(id), Some((TxnState::Prepare(_), _)))
    }

    /// Reports the unresolved transactions. `quiet` is the start of the recovery phase.
    pub(super) fn unmet(
        &self,
        history: &History,
        quiet: Option<Instant>,
        views: Views<'_>,
        unmet: &mut Conditions<'_>,
    ) {
        for &(partition, _) in self.unstable.keys() {
            let Some((offset, since)) = self.stuck(partition, quiet, views) else { continue };
            unmet.add(since, Subject::StableOffset(partition), || {
                format!("the last stable offset of {} is stuck at {offset}", views.roster.name(partition))
            });
        }
        for (id, (state, since)) in self.states.iter().filter(|(_, (_, since))| is_late(*since, quiet, views)) {
            let state = if *state == TxnState::Ongoing { "is still open" } else { "is decided, but lacks markers" };
            unmet.add(*since, Subject::Transaction(id.clone()), || {
                format!("the transaction of {id} {state} at its coordinator")
            });
        }
        for txn in history.open().filter(|txn| is_late(txn.began, quiet, views) && !views.roster.is_lost(txn.process)) {
            unmet.add(txn.began, Subject::Transaction(txn.id.clone()), || format!("{} has not ended", txn.name(views)));
        }
    }

    /// Returns the last stable offset of a partition's leader and when it last moved, if that is overdue.
    pub(super) fn stuck(&self, partition: usize, quiet: Option<Instant>, views: Views<'_>) -> Option<(u64, Instant)> {
        let leader = views.roster.broker_number(views.store.partition(partition)?.leader?)?;
        let unstable = self.unstable.get(&(partition, leader)).copied();
        unstable.filter(|(_, since)| views.store.is_live(partition) && is_late(*since, quiet, views))
    }
}

fn is_late(since: Instant, quiet: Option<Instant>, views: Views<'_>) -> bool {
    Some(since) < quiet || views.roster.config.transactions.as_ref().is_some_and(|it| since + it.longest < views.at)
}

#[test]
fn a_replaced_coordinator_does_not_reopen_a_transaction() {
    use faultline_types::id::ProducerId;
    use faultline_types::kafka::transaction::{Outcome, ProducerEpoch};

    let mut resolved = Resolved::default();
    let mut is_open_after = |state, cause, coordinator| {
        let record = TxnRecord {
            id: TransactionalId("writer".into()),
            producer: ProducerEpoch { id: ProducerId(0), epoch: 0 },
            next_id: None,
            previous_id: None,
            timeout: Default::default(),
            state,
            partitions: Default::default(),
            started: Default::default(),
            is_bumped: false,
        };
        resolved.on_state(&record, cause, ProcessId(coordinator), Instant::ZERO);
        !resolved.states.is_empty()
    };
    assert!(is_open_after(TxnState::Ongoing, StateCause::Load, 2));
    assert!(!is_open_after(TxnState::Complete(Outcome::Abort), StateCause::Markers, 2));
    assert!(!is_open_after(TxnState::Ongoing, StateCause::Request, 1));
    assert!(is_open_after(TxnState::Ongoing, StateCause::Request, 2));
}
