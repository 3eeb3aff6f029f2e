//! Z-LEGAL-MESSAGE: no ZooKeeper server receives a message that is illegal in its protocol phase.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, violatedInvariants; FollowerZooKeeperServer.commit";

/// Counts a server that reached the serving phase without an illegal message.
pub(crate) fn on_serving(check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::LegalMessage, 1);
}

/// Reports an illegal message.
pub(crate) fn on_illegal(what: &str, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::LegalMessage, 1);
    check_log.record_violation(Invariant::LegalMessage, None, views.at, views.process, || {
        (format!("{} received {what}", views.who()), views.history.summary())
    });
}
