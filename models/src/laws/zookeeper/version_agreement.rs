//! Z-VERSION-AGREEMENT: a znode version has the same data on every ZooKeeper server.

use crate::id::Zxid;
use crate::laws::ledger::{Law, Ledger};
use crate::laws::views::Views;
use crate::laws::views::zk_nodes::Misfit;

pub(in crate::laws) const SOURCE: &str = "ZOOKEEPER-3701";

/// Checks a committed or merely delivered transaction against the committed versions.
pub(in crate::laws) fn judge(zxid: Zxid, writes: u64, misfits: &[Misfit], views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::VersionAgreement, writes);
    for misfit in misfits {
        if let Misfit::Content { path, version } = misfit {
            ledger.breach(Law::VersionAgreement, None, views.at, views.process, || {
                let what = format!("{zxid} wrote different data for the existing version {version} of {path}");
                (what, views.history.summary())
            });
        }
    }
}
