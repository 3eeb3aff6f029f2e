//! Z-REPLICAS-EQUAL: two ZooKeeper servers that applied the same last transaction have equal trees.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::pages::Pages;

pub(crate) const SOURCE: &str = "ZOOKEEPER-3701; ZOOKEEPER-3114 (digest of the tree)";

/// Digests of the observed data trees.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicasEqual {
    /// Digest of the first tree observed at each zxid; 0 if there is none.
    trees: Pages<u64>,
}

impl ReplicasEqual {
    /// Checks the digest of a server's tree after `zxid`.
    pub(crate) fn check(&mut self, zxid: Zxid, tree: u64, views: Views<'_>, check_log: &mut CheckLog) {
        let tree = tree.max(1);
        let known = self.trees.entry(zxid.0);
        if *known == 0 {
            *known = tree;
            return;
        }
        check_log.record_checks(Invariant::ReplicasEqual, 1);
        if *known != tree {
            check_log.record_violation(Invariant::ReplicasEqual, None, views.at, views.process, || {
                let what = format!("the data tree of {} after {zxid} differs from another server's", views.who());
                (what, format!("digest {tree:016x}, expected {known:016x}; {}", views.history.summary()))
            });
        }
    }
}
