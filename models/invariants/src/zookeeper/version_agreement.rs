//! Z-VERSION-AGREEMENT: a znode version has the same data on every ZooKeeper server.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::zk_nodes::Mismatch;

pub(crate) const SOURCE: &str = "ZOOKEEPER-3701";

/// Checks a transaction against the committed znode versions. The transaction may be committed or only delivered.
pub(crate) fn check(zxid: Zxid, writes: u64, mismatches: &[Mismatch], views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::VersionAgreement, writes);
    for mismatch in mismatches {
        if let Mismatch::Content { path, version } = mismatch {
            check_log.record_violation(Invariant::VersionAgreement, None, views.at, views.process, || {
                let what = format!("{zxid} wrote different data for the existing version {version} of {path}");
                (what, views.history.summary())
            });
        }
    }
}
