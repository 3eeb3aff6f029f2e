//! Relations that hold in every replica, whatever happens to it. They are a second net under the laws, which judge only what is observed.

use faultline_types::defect::Defect;

use super::partition::{Partition, Shared};

impl Partition {
    /// To be called where others begin to rely on a replica: when its role or its log has changed.
    ///
    /// # Panics
    /// If a relation is broken. That is a fault of this model, never of the cluster that it stands for.
    pub(super) fn assert_sound(&self, shared: &Shared) {
        let (id, log) = (self.id, &self.log);
        let (start, high_watermark, end) = (log.log_start(), log.high_watermark(), log.log_end());
        assert!(start <= end && log.synced() <= end, "{id}: a log from {start} to {end}, synced to {}", log.synced());
        // KAFKA-9491 has it elsewhere.
        let within = (start..=end).contains(&high_watermark) || shared.defects.has(Defect::StaleHwAfterFullTruncation);
        assert!(within, "{id}: the high watermark is {high_watermark} in a log from {start} to {end}");
        let Some(epoch_start) = self.epoch_start else {
            assert!(
                self.remotes.is_empty() && self.waiters.is_empty(),
                "{id}: nobody waits for a replica that does not lead"
            );
            return;
        };
        assert!(self.leader == Some(shared.broker) && self.following.is_none(), "{id}: a leader follows nobody");
        // KAFKA-13207 cuts leaders' logs.
        let whole = epoch_start <= end || shared.defects.has(Defect::TruncateAfterRoleChange);
        assert!(whole, "{id}: its leadership began at {epoch_start}, and the log ends at {end}");
    }

    /// To be called before a replica takes a new role in `leader_epoch`.
    ///
    /// # Panics
    /// If the epoch is not a new one.
    pub(super) fn assert_rises_to(&self, leader_epoch: i32) {
        assert!(
            leader_epoch > self.leader_epoch,
            "{}: leader epoch {leader_epoch} after {}",
            self.id,
            self.leader_epoch
        );
    }
}
