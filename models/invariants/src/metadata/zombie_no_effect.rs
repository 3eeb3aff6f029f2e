//! C-ZOMBIE-NO-EFFECT: once a newer controller epoch is stored, a controller of an older epoch has no effect. ZooKeeper
//! rejects its writes that are conditional on the epoch, and brokers that know the newer epoch reject its requests.
//! Merely sending such writes and requests is allowed.

use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-6082, KAFKA-3083";

/// Checks a `ControllerEffect` or an applied `ControlRequest`.
pub(crate) fn check(what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
    match what {
        Observation::ControllerEffect { epoch, path, zxid } => {
            // The write is observed when its response arrives, which may be late. Compare it with the epoch that was
            // stored just before the write's own transaction.
            let Some(stored) = views.store.controller_epoch_before(zxid.0) else { return };
            check_log.record_checks(Invariant::ZombieNoEffect, 1);
            if stored > *epoch {
                check_log.record_violation(Invariant::ZombieNoEffect, None, views.at, views.process, || {
                    let what = format!("a write from stale controller epoch {epoch} to {path} was accepted");
                    (what, format!("transaction {zxid}; epoch {stored} was stored before it"))
                });
            }
        }
        Observation::ControlRequest {
            request,
            controller,
            controller_epoch,
            known_controller_epoch,
            applied: true,
            ..
        } => {
            check_log.record_checks(Invariant::ZombieNoEffect, 1);
            if controller_epoch < known_controller_epoch {
                check_log.record_violation(Invariant::ZombieNoEffect, None, views.at, views.process, || {
                    let what = format!(
                        "{request:?} from controller {controller} with stale epoch {controller_epoch} was \
                             applied"
                    );
                    (what, format!("the broker knew epoch {known_controller_epoch}"))
                });
            }
        }
        _ => {}
    }
}
