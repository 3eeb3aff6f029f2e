//! C-STALE-REQUEST-REJECTED: a broker rejects control requests with a stale controller epoch or broker epoch. A higher
//! broker epoch is accepted, because the broker may not have learned of its own registration yet.

use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-380, KIP-570";

/// Checks an applied `ControlRequest`.
pub(crate) fn check(what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
    let Observation::ControlRequest {
        request,
        controller,
        controller_epoch,
        known_controller_epoch,
        broker_epoch,
        known_broker_epoch,
        applied: true,
    } = what
    else {
        return;
    };
    check_log.record_checks(Invariant::StaleRequestRejected, 1);
    let stale_broker = *broker_epoch != UNCHECKED && broker_epoch < known_broker_epoch;
    if !stale_broker && controller_epoch >= known_controller_epoch {
        return;
    }
    check_log.record_violation(Invariant::StaleRequestRejected, None, views.at, views.process, || {
        let what = format!("a stale {request:?} from controller {controller} was applied");
        let state = format!(
            "broker epoch {broker_epoch} (current: {known_broker_epoch}), controller epoch {controller_epoch} \
             (current: {known_controller_epoch})"
        );
        (what, state)
    });
}

const UNCHECKED: i64 = -1; // KafkaApis.isBrokerEpochStale lets it pass.
