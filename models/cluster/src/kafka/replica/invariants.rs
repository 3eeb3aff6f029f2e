//! Internal consistency assertions for a replica. They complement the cluster invariants, which check only
//! observations.

use faultline_types::defect::Defect;

use super::partition::{Partition, Shared};

impl Partition {
    /// Checks the replica's internal consistency. Call it after the role or the log has changed.
    ///
    /// # Panics
    ///
    /// If an assertion fails. That indicates a bug in this model, never in the simulated cluster.
    pub(super) fn assert_consistent(&self, shared: &Shared) {
        let id = self.id;
        let log = &self.log;
        let start = log.log_start();
        let high_watermark = log.high_watermark();
        let end = log.log_end();
        assert!(
            start <= end && log.synced() <= end,
            "{id}: inconsistent log: start {start}, end {end}, synced to {}",
            log.synced()
        );
        // KAFKA-9491 leaves the high watermark outside the log.
        let within = (start..=end).contains(&high_watermark) || shared.defects.has(Defect::StaleHwAfterFullTruncation);
        assert!(within, "{id}: the high watermark is {high_watermark} in a log from {start} to {end}");
        let Some(epoch_start) = self.epoch_start else {
            assert!(
                self.remotes.is_empty() && self.waiters.is_empty(),
                "{id}: a non-leader has remote replicas or delayed produces"
            );
            return;
        };
        assert!(
            self.leader == Some(shared.broker) && self.following.is_none(),
            "{id}: a leader is following another broker"
        );
        // KAFKA-13207 truncates a leader's log.
        let whole = epoch_start <= end || shared.defects.has(Defect::TruncateAfterRoleChange);
        assert!(whole, "{id}: its leadership began at {epoch_start}, and the log ends at {end}");
    }

    /// Checks that `leader_epoch` is new. Call it before the replica changes role.
    ///
    /// # Panics
    ///
    /// If the epoch does not increase.
    pub(super) fn assert_epoch_increases(&self, leader_epoch: i32) {
        assert!(
            leader_epoch > self.leader_epoch,
            "{}: leader epoch {leader_epoch} after {}",
            self.id,
            self.leader_epoch
        );
    }
}
