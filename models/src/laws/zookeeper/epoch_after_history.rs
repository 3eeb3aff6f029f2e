//! Z-EPOCH-AFTER-HISTORY: a ZooKeeper server that has persisted an epoch also has that epoch's initial history.
//! Otherwise it could win an election on the epoch alone.
//!
//! Checked at each crash, like Z-ACK-DURABLE.

use crate::id::Zxid;
use crate::laws::ledger::{Law, Ledger, Permit};
use crate::laws::views::Views;
use crate::laws::views::zk_disks::ZkDisk;

pub(in crate::laws) const SOURCE: &str = "ZOOKEEPER-4643";

/// Checks a server crash that leaves its log up to `left`.
pub(in crate::laws) fn judge(disk: &ZkDisk, left: Zxid, views: Views<'_>, ledger: &mut Ledger) {
    let (epoch, history) = disk.epoch;
    ledger.judged(Law::EpochAfterHistory, u64::from(epoch > 0));
    if left < history {
        let permit = (!views.roster.facts.force_sync).then_some(Permit::NoForceSync);
        ledger.breach(Law::EpochAfterHistory, permit, views.at, views.process, || {
            let what = format!(
                "{} persisted epoch {epoch}, whose history ends at {history}, but its log was durable only up \
                 to {left} when it crashed",
                views.who()
            );
            (what, views.history.summary())
        });
    }
}
