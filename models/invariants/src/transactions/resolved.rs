//! L-TXN-RESOLVED: every transaction ends, at its application, at its coordinator and in each partition, where the last
//! stable offset then moves on.
//!
//! A transaction counts as unresolved if it predates the recovery phase, or has outlived its timeout.

use std::collections::BTreeMap;

use faultline_types::kafka::transaction::{TransactionalId, TxnRecord, TxnState};
use faultline_types::time::Instant;

use super::history::History;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-98, KIP-664";

/// The transactions in progress according to the brokers.
#[derive(Clone, Debug, Default)]
pub(super) struct Resolved {
    /// The first unstable offset by partition and broker index, and since when the broker has had it as leader.
    unstable: BTreeMap<(usize, usize), (u64, Instant)>,
    /// The ids that are Ongoing or in a Prepare state, and since when.
    states: BTreeMap<TransactionalId, (TxnState, Instant)>,
}

impl Resolved {
    pub(super) fn on_unstable(&mut self, replica: (usize, usize), first_offset: Option<u64>, at: Instant) {
        match first_offset {
            Some(offset) => self.unstable.insert(replica, (offset, at)),
            None => self.unstable.remove(&replica),
        };
    }

    pub(super) fn on_state(&mut self, record: &TxnRecord, at: Instant) {
        if !matches!(record.state, TxnState::Ongoing | TxnState::Prepare(_)) {
            self.states.remove(&record.id);
        } else if self.states.get(&record.id).is_none_or(|(state, _)| *state != record.state) {
            self.states.insert(record.id.clone(), (record.state, at));
        }
    }

    /// Returns the longest-pending condition and when it began. `quiet` is the start of the recovery phase.
    pub(super) fn oldest(
        &self,
        history: &History,
        quiet: Option<Instant>,
        views: Views<'_>,
    ) -> Option<(Instant, String)> {
        let limit = views.roster.config.transactions.as_ref()?.longest;
        let is_late = |since: Instant| quiet.is_some_and(|quiet| since < quiet) || since + limit < views.at;
        let leads = |partition: usize, broker: usize| {
            let leader = views.store.partition(partition).and_then(|state| state.leader);
            views.store.is_live(partition) && leader == Some(views.roster.brokers[broker].0)
        };
        let partitions = self
            .unstable
            .iter()
            .filter(|((partition, broker), (_, since))| is_late(*since) && leads(*partition, *broker));
        let partitions = partitions.map(|((partition, _), (offset, since))| {
            (*since, format!("the last stable offset of {} is stuck at {offset}", views.roster.name(*partition)))
        });
        let states = self.states.iter().filter(|(_, (_, since))| is_late(*since)).map(|(id, (state, since))| {
            let state = if *state == TxnState::Ongoing { "is still open" } else { "is decided, but lacks markers" };
            (*since, format!("the transaction of {id} {state} at its coordinator"))
        });
        let open = history.open().filter(|txn| is_late(txn.began) && !views.roster.is_lost(txn.process));
        let open = open.map(|txn| (txn.began, format!("{} has not ended", txn.name(views))));
        partitions.chain(states).chain(open).min()
    }
}
