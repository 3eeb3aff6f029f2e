//! O-ONE-WRITER and O-FINAL: while a KRaft controller holds `/controller`, only its driver writes Kafka's metadata to
//! ZooKeeper, and no broker is elected while the quorum exists. A migration is finalised only after every
//! ZooKeeper-mode broker is gone.

use faultline_types::id::BrokerId;

use super::{Effect, Migration, Quorum};
use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-866; KAFKA-16539, KAFKA-20960";

/// Checks a transaction that has been applied to the znodes.
pub(crate) fn check(migration: &Migration, effect: &Effect, views: Views<'_>, check_log: &mut CheckLog) {
    let what = match (&effect.written, effect.elected) {
        (Some(path), _) if migration.znodes.claim.is_some() => {
            check_log.record_checks(Invariant::OneWriter, 1);
            (!effect.is_by_driver)
                .then(|| format!("a broker wrote {path} after a KRaft controller had claimed ZooKeeper"))
        }
        (_, Some(broker)) if migration.is_kraft && migration.quorum.is_some() => Some(format!(
            "split brain: broker {broker} was elected controller in ZooKeeper while the KRaft quorum was still running"
        )),
        _ => None,
    };
    if let Some(what) = what {
        check_log
            .record_violation(Invariant::OneWriter, None, views.at, views.process, || (what, views.history.summary()));
    }
}

/// Checks a quorum that has just reached POST_MIGRATION.
pub(crate) fn on_finalized(quorum: &Quorum, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::Final, 1);
    let left: Vec<BrokerId> = quorum.image.zk_brokers().filter(|(_, it)| !it.fenced).map(|(id, _)| id).collect();
    if let Some(first) = left.first() {
        check_log.record_violation(Invariant::Final, None, views.at, views.process, || {
            let what = format!(
                "the migration was finalised while broker {first} ran in ZooKeeper mode; it gets no more requests from \
                 the controller, and no rollback is possible"
            );
            (what, format!("ZooKeeper-mode brokers: {}", format::list(left.iter())))
        });
    }
}
