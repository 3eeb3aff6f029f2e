//! Z-EPOCH-AFTER-HISTORY: a ZooKeeper server that has persisted an epoch also has that epoch's initial history.
//! Otherwise it could win an election on the epoch alone.
//!
//! Checked at each crash, like Z-ACK-DURABLE.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;
use crate::views::zk_disks::ZkDisk;

pub(crate) const SOURCE: &str = "ZOOKEEPER-4643";

/// Checks a server crash after which the server's log ends at the zxid `left`.
pub(crate) fn check(disk: &ZkDisk, left: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
    let (epoch, history) = disk.epoch;
    check_log.record_checks(Invariant::EpochAfterHistory, u64::from(epoch > 0));
    if left < history {
        let permit = (!views.roster.config.force_sync).then_some(Permit::NoForceSync);
        check_log.record_violation(Invariant::EpochAfterHistory, permit, views.at, views.process, || {
            let what = format!(
                "{} persisted epoch {epoch}, whose history ends at {history}, but its log was durable only up \
                 to {left} when it crashed",
                views.who()
            );
            (what, views.history.summary())
        });
    }
}
