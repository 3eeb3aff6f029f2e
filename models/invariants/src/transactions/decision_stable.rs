//! T-DECISION-STABLE: a marker that ends records has the outcome that the coordinator commits for their transaction.
//!
//! A marker may precede the committed decision, because a new coordinator acts on all that it has loaded. That is
//! harmless if the decision turns out the same.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProducerId;
use faultline_types::kafka::transaction::{Outcome, TxnRecord, TxnState};

use super::history::Place;
use super::{Findings, Scope};
use crate::check_log::Invariant;

pub(crate) const SOURCE: &str = "own; two-phase commit";

/// The markers that ended records while the committed state of their id was still Ongoing.
#[derive(Clone, Debug, Default)]
pub(super) struct DecisionStable(ChunkedMap<ProducerId, Marker>);

/// A marker that ends records.
#[derive(Clone, Copy, Debug)]
pub(super) struct Marker {
    pub(super) outcome: Outcome,
    pub(super) place: Place,
    /// The index of the records' transaction. An unclean election can commit the markers of old ones, which the losses
    /// of their own time excuse.
    pub(super) txn: usize,
}

impl DecisionStable {
    /// Handles a marker that ends records.
    pub(super) fn on_marker(&mut self, producer: ProducerId, marker: Marker, findings: &mut Findings<'_, '_>) {
        match findings.ledger.state(producer) {
            Some(record) if record.state == TxnState::Ongoing => _ = self.0.insert(producer, marker),
            Some(record) => compare(record, marker, findings),
            None => {}
        }
    }

    /// Handles a committed state.
    pub(super) fn on_state(&mut self, record: &TxnRecord, findings: &mut Findings<'_, '_>) {
        if record.state != TxnState::Ongoing
            && let Some(marker) = self.0.remove(&record.producer.id)
        {
            compare(record, marker, findings);
        }
    }
}

fn compare(record: &TxnRecord, marker: Marker, findings: &mut Findings<'_, '_>) {
    let Marker { outcome, place: (partition, offset), txn } = marker;
    let TxnState::Prepare(decision) = record.state else { return };
    findings.check(Invariant::DecisionStable, Scope::Producer(record.producer.id, txn), decision == outcome, |views| {
        let id = &record.id;
        let name = views.roster.name(partition);
        let marked = outcome.past_tense();
        let decided = decision.past_tense();
        let what =
            format!("a transaction of {id} was {marked} in {name} (offset {offset}), but its coordinator {decided} it");
        let partitions = crate::format::list(record.partitions.iter());
        (what, format!("producer epoch {}, partitions [{partitions}]", record.producer.epoch))
    });
}
