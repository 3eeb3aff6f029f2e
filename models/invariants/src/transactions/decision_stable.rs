//! T-DECISION-STABLE: a marker that ends records has the outcome that the coordinator commits for their transaction.
//!
//! A marker may precede the committed decision, because a new coordinator acts on all that it has loaded. That is
//! harmless if the decision turns out the same.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProducerId;
use faultline_types::kafka::transaction::{Outcome, TxnRecord, TxnState};

use super::history::Place;
use super::losses::NEXT;
use super::{Findings, Scope};
use crate::check_log::Invariant;

pub(crate) const SOURCE: &str = "own; two-phase commit";

/// The markers that ended records while the committed state of their id was still Ongoing.
#[derive(Clone, Debug, Default)]
pub(super) struct DecisionStable(ChunkedMap<ProducerId, (Outcome, Place)>);

impl DecisionStable {
    /// Handles a marker that ends records.
    pub(super) fn on_marker(
        &mut self,
        producer: ProducerId,
        outcome: Outcome,
        place: Place,
        findings: &mut Findings<'_, '_>,
    ) {
        match findings.ledger.state(producer) {
            Some(record) if record.state == TxnState::Ongoing => _ = self.0.insert(producer, (outcome, place)),
            Some(record) => compare(record, outcome, place, findings),
            None => {}
        }
    }

    /// Handles a committed state.
    pub(super) fn on_state(&mut self, record: &TxnRecord, findings: &mut Findings<'_, '_>) {
        if record.state != TxnState::Ongoing
            && let Some((outcome, place)) = self.0.remove(&record.producer.id)
        {
            compare(record, outcome, place, findings);
        }
    }
}

fn compare(record: &TxnRecord, outcome: Outcome, (partition, offset): Place, findings: &mut Findings<'_, '_>) {
    let TxnState::Prepare(decision) = record.state else { return };
    findings.check(
        Invariant::DecisionStable,
        Scope::Producer(record.producer.id, NEXT),
        decision == outcome,
        |views| {
            let id = &record.id;
            let name = views.roster.name(partition);
            let marked = outcome.past_tense();
            let decided = decision.past_tense();
            let what = format!(
                "a transaction of {id} was {marked} in {name} (offset {offset}), but its coordinator {decided} it"
            );
            let partitions = crate::format::list(record.partitions.iter());
            (what, format!("producer epoch {}, partitions [{partitions}]", record.producer.epoch))
        },
    );
}
