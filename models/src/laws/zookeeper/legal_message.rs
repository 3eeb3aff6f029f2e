//! Z-LEGAL-MESSAGE: no ZooKeeper server receives a message that is illegal in its protocol phase.

use crate::laws::ledger::{Law, Ledger};
use crate::laws::views::Views;

pub(in crate::laws) const SOURCE: &str =
    "ZooKeeper's TLA+ specification, violatedInvariants; FollowerZooKeeperServer.commit";

/// Counts a server that reached the serving phase without an illegal message.
pub(in crate::laws) fn on_serving(ledger: &mut Ledger) {
    ledger.judged(Law::LegalMessage, 1);
}

/// Reports an illegal message.
pub(in crate::laws) fn on_illegal(what: &str, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::LegalMessage, 1);
    ledger.breach(Law::LegalMessage, None, views.at, views.process, || {
        (format!("{} received {what}", views.who()), views.history.summary())
    });
}
