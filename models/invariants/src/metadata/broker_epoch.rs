//! C-BROKER-EPOCH: each registration of a broker has a higher epoch than the earlier ones. A broker never applies a
//! request addressed to an earlier epoch, even before it learns its current one.

use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-380, KAFKA-16952; Vanlightly/kafka-tlaplus, incarnation guard";

/// The highest epoch of each broker's earlier incarnations, by broker index.
#[derive(Clone, Debug)]
pub(crate) struct BrokerEpoch {
    former: Vec<Option<i64>>,
    /// The same for the store that is not authoritative, in a migration.
    other: Vec<Option<i64>>,
}

impl BrokerEpoch {
    pub(crate) fn new(brokers: usize) -> Self {
        Self { former: vec![None; brokers], other: vec![None; brokers] }
    }

    /// Makes the other store's epochs the current ones.
    pub(crate) fn switch_store(&mut self) {
        std::mem::swap(&mut self.former, &mut self.other);
    }

    /// Forgets the epochs of the authoritative store, or of the other.
    pub(crate) fn forget(&mut self, is_current: bool) {
        if is_current { &mut self.former } else { &mut self.other }.fill(None);
    }

    /// Records the epoch of a broker that is going down.
    pub(crate) fn on_down(&mut self, broker: usize, views: Views<'_>) {
        self.former[broker] = self.former[broker].max(views.processes.broker_epoch(broker));
    }

    /// Checks a registration before it is added to the views.
    pub(crate) fn on_registered(
        &mut self,
        broker: usize,
        broker_epoch: i64,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        check_log.record_checks(Invariant::BrokerEpoch, 1);
        let known = views.processes.broker_epoch(broker);
        if known.is_some_and(|known| broker_epoch < known) || self.former[broker].is_some_and(|it| broker_epoch <= it) {
            let former = self.former[broker].max(known);
            check_log.record_violation(Invariant::BrokerEpoch, None, views.at, views.process, || {
                let id = views.roster.brokers[broker].0;
                let what =
                    format!("broker {id} registered with epoch {broker_epoch} after {}", format::or_none(former));
                (what, format!("the metadata has epoch {}", format::or_none(views.store.broker_epoch(broker))))
            });
        }
    }

    /// Checks a controller request that a broker applied.
    pub(crate) fn on_request(&self, broker: usize, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        let Observation::ControlRequest { request, controller, broker_epoch, applied: true, .. } = what else { return };
        if *broker_epoch == UNCHECKED {
            return;
        }
        check_log.record_checks(Invariant::BrokerEpoch, 1);
        let known = views.processes.broker_epoch(broker);
        let stale = known.is_some_and(|known| *broker_epoch < known)
            || self.former[broker].is_some_and(|former| *broker_epoch <= former);
        if stale {
            check_log.record_violation(Invariant::BrokerEpoch, None, views.at, views.process, || {
                let id = views.roster.brokers[broker].0;
                let what = format!(
                    "broker {id} applied {request:?} from controller {controller} with stale broker epoch \
                         {broker_epoch}"
                );
                let known = format::or_none(known);
                let former = format::or_none(self.former[broker]);
                (what, format!("current broker epoch {known}, previous {former}"))
            });
        }
    }
}

const UNCHECKED: i64 = -1; // KafkaApis.isBrokerEpochStale lets it pass.
