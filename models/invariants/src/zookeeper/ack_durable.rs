//! Z-ACK-DURABLE: a transaction that a ZooKeeper server acknowledged, individually or through NEWLEADER, survives a
//! crash of that server.
//!
//! Checked at each crash. After a host crash, only fsynced transactions count as surviving, even if more happen to be
//! on disk. After a process crash, the check uses the log that the server loads.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;
use crate::views::zk_disks::ZkDisk;

pub(crate) const SOURCE: &str = "ZOOKEEPER-3911, ZOOKEEPER-4646; Remix (EuroSys '25), CommittedLogDurability";

/// Checks a server crash after which the server's log ends at the zxid `left`.
pub(crate) fn check(disk: &ZkDisk, left: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
    let acknowledged = disk.acknowledged;
    check_log.record_checks(Invariant::AckDurable, u64::from(acknowledged > Zxid::ZERO));
    if left < acknowledged {
        let permit = (!views.roster.config.force_sync).then_some(Permit::NoForceSync);
        check_log.record_violation(Invariant::AckDurable, permit, views.at, views.process, || {
            let what = format!(
                "{} acknowledged up to {acknowledged}, but its log was durable only up to {left} when it crashed",
                views.who()
            );
            (what, views.history.summary())
        });
    }
}
