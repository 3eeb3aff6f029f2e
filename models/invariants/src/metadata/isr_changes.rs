//! C-ONE-INFLIGHT-ISR-CHANGE, C-SUCCESS-MEANS-STORED and L-ISR-CHANGE-RESOLVED: a leader has one ISR change in flight
//! at a time, a change reported as successful is stored, and every change eventually gets a response.

use std::sync::Arc;

use faultline_types::id::BrokerId;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::{Instant, Span};

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::operations::no_stray::NoStray;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str =
    "KAFKA-12686, KAFKA-14154; Vanlightly/kafka-tlaplus, AlterPartitionEpochEventuallyReachedOrZero";

/// Every stored state of each partition, by version.
#[derive(Clone, Debug)]
pub(crate) struct IsrChanges {
    stored: SharedVec<Vec<(i32, Arc<[BrokerId]>)>>,
}

impl IsrChanges {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { stored: SharedVec::new(partitions) }
    }

    pub(crate) fn add_partition(&mut self) {
        self.stored.push(Vec::new());
    }

    /// Records a partition's new stored state.
    pub(crate) fn on_partition_state(&mut self, partition: usize, now: &LeaderAndIsr) {
        self.stored[partition].push((now.partition_epoch, Arc::clone(&now.isr)));
    }

    /// Checks a response that reports `isr` as stored.
    pub(crate) fn on_stored(
        &self,
        partition: usize,
        version: i32,
        isr: &Arc<[BrokerId]>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        check_log.record_checks(Invariant::SuccessMeansStored, 1);
        let stored = self.stored[partition].iter().rfind(|(stored, _)| *stored == version).map(|(_, isr)| isr);
        // Kafka's leader keeps its ISR as a set.
        if stored.is_some_and(|stored| stored.len() == isr.len() && isr.iter().all(|member| stored.contains(member))) {
            return;
        }
        check_log.record_violation(Invariant::SuccessMeansStored, None, views.at, views.process, || {
            let name = views.roster.name(partition);
            let what = format!(
                "{} got a success response for ISR [{}] of {name} at version {version}, which was not stored",
                views.who(),
                format::list(isr.iter())
            );
            let stored = format::or_none(stored.map(|isr| format::list(isr.iter())));
            (what, format!("stored at that version: {stored}; {}", views.partition_state(partition)))
        });
    }
}

/// Checks a leader's ISR change request. `first` is false if it already has one in flight.
pub(crate) fn on_change(partition: usize, first: bool, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::OneInflightIsrChange, 1);
    if !first {
        check_log.record_violation(Invariant::OneInflightIsrChange, None, views.at, views.process, || {
            let name = views.roster.name(partition);
            let what = format!("{} requested an ISR change for {name} while another was in flight", views.who());
            (what, views.partition_state(partition))
        });
    }
}

/// Reports the ISR changes that have been in flight since before the faults ended, or for longer than `RESPONSE_LIMIT`.
pub(crate) fn unmet(quiet: Option<Instant>, no_stray: &NoStray, views: Views<'_>, unmet: &mut Conditions<'_>) {
    let is_late = |since: &Instant| Some(*since) < quiet || views.at - *since > RESPONSE_LIMIT;
    for partition in views.store.live_partitions() {
        for (broker, term) in views.leaders.acting(partition) {
            let Some(since) = term.changing_since.filter(is_late) else { continue };
            let (id, process) = views.roster.brokers[broker];
            if views.roster.is_lost(process) || no_stray.may_have_missed(partition, broker, views) {
                continue;
            }
            // A deposed leader drops its change only when it learns of a successor, which a lost partition never gets.
            unmet.add(since, Subject::IsrChange(partition, process), || {
                let name = views.roster.name(partition);
                let state = views.partition_state(partition);
                format!("broker {id} is waiting for the controller's response to an ISR change for {name}: {state}")
            });
        }
    }
}

/// Generous limit for a response, which takes a few sequential ZooKeeper writes.
const RESPONSE_LIMIT: Span = Span::from_secs(10);
