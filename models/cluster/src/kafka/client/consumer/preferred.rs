//! Fetching from a follower (KIP-392). The leader names a replica in the consumer's rack, and the consumer uses it
//! until the preference expires, an error occurs, or the metadata shows a new leader epoch. A follower that is cut off
//! from its leader returns neither records nor errors, so its consumers stall until the preference expires.

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::{KafkaConsumer, Phase};
use crate::messages::Ctx;

impl KafkaConsumer {
    /// Returns whether the consumer stays with its read replica after an error, a failed fetch or a reassignment
    /// (KAFKA-14379, O09).
    pub(super) fn keeps_read_replica(&self) -> bool {
        self.spec.defects.has(Defect::ReadReplicaKept)
    }

    /// Returns the preferred read replica, if any (`AbstractFetch.selectReadReplica`). If the metadata lacks that
    /// broker or does not list it as a replica (`Cluster.nodeIfOnline`), clears the preference and requests a refresh.
    pub(super) fn read_replica(&mut self, index: u32) -> Option<BrokerId> {
        let is_kept = self.keeps_read_replica();
        let metadata = &self.network.metadata;
        let partition = &mut self.partitions[index as usize];
        let (replica, _) = partition.preferred.filter(|_| partition.phase == Phase::Fetch)?;
        if metadata.nodes().contains(&replica) && (is_kept || metadata.is_replica(index, replica)) {
            return Some(replica);
        }
        partition.preferred = None;
        if !is_kept {
            self.network.request_update();
        }
        None
    }

    /// Sets the preferred read replica, which expires after `metadata.max.age.ms`.
    pub(super) fn prefer(&mut self, ctx: &mut Ctx<'_>, index: u32, replica: Option<BrokerId>) {
        let until = ctx.now + Span::from_ms(self.spec.config.metadata_max_age_ms.into());
        self.partitions[index as usize].preferred = replica.map(|replica| (replica, until));
        self.preferences.insert((until, index));
        self.retry.at(ctx, until);
        self.place(index);
    }

    /// Switches back to the leader (`clearPreferredReadReplica`).
    pub(super) fn clear_preference(&mut self, index: u32) {
        let partition = &mut self.partitions[index as usize];
        if partition.preferred.take().is_some() && partition.waits_until.is_none() {
            self.place(index);
        }
    }

    /// Clears the preferences that have expired.
    pub(super) fn end_preferences(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(&(until, index)) = self.preferences.first() {
            if until > ctx.now {
                self.retry.at(ctx, until);
                return;
            }
            self.preferences.pop_first();
            // The preference may have been renewed since this entry was queued, so check its current expiry time.
            if self.partitions[index as usize].preferred.is_some_and(|(_, ends)| ends <= ctx.now) {
                self.clear_preference(index);
            }
        }
    }
}
