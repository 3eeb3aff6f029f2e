//! Z-VERSION-AGREEMENT: a znode version has the same data on every ZooKeeper server.

use faultline_types::id::Zxid;

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::views::zk_nodes::Misfit;

pub(crate) const SOURCE: &str = "ZOOKEEPER-3701";

/// Checks a committed or merely delivered transaction against the committed versions.
pub(crate) fn judge(zxid: Zxid, writes: u64, misfits: &[Misfit], views: Views<'_>, ledger: &mut Ledger) {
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
