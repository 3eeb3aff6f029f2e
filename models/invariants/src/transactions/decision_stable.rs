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

/// The markers that ended records before their decision was known to be committed.
#[derive(Clone, Debug, Default)]
pub(super) struct DecisionStable(ChunkedMap<ProducerId, Early>);

#[derive(Clone, Copy, Debug)]
struct Early {
    marker: Marker,
    /// Whether the completion of the previous transaction is still to come, before the marker's decision.
    follows_completion: bool,
}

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
        let Some(record) = findings.ledger.state(producer) else { return };
        // Whole Kafka may show the commit of a marker while the last state that it has shown to be committed is the
        // decision of the previous transaction.
        let follows_completion = matches!(record.state, TxnState::Prepare(decision) if decision != marker.outcome)
            && findings.ledger.has_uncommitted_next_decision(producer);
        if follows_completion || record.state == TxnState::Ongoing {
            self.0.insert(producer, Early { marker, follows_completion });
        } else {
            compare(record, marker, findings);
        }
    }

    /// Handles a committed state.
    pub(super) fn on_state(&mut self, record: &TxnRecord, findings: &mut Findings<'_, '_>) {
        let producer = record.producer.id;
        let Some(early) = self.0.get_mut(&producer) else { return };
        match record.state {
            TxnState::Ongoing => {}
            TxnState::Complete(_) if early.follows_completion => early.follows_completion = false,
            _ => {
                compare(record, early.marker, findings);
                self.0.remove(&producer);
            }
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
