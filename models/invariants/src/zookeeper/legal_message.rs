//! Z-LEGAL-MESSAGE: no ZooKeeper server receives a message that is illegal in its protocol phase.

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, violatedInvariants; FollowerZooKeeperServer.commit";

/// Counts a server that reached the serving phase without an illegal message.
pub(crate) fn on_serving(ledger: &mut Ledger) {
    ledger.judged(Law::LegalMessage, 1);
}

/// Reports an illegal message.
pub(crate) fn on_illegal(what: &str, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::LegalMessage, 1);
    ledger.breach(Law::LegalMessage, None, views.at, views.process, || {
        (format!("{} received {what}", views.who()), views.history.summary())
    });
}
