//! Fetching from a follower (KIP-392). The leader names a replica in the consumer's rack, and the consumer uses it
//! until the preference expires or an error occurs.

use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::{KafkaConsumer, Phase};
use crate::world::Ctx;

impl KafkaConsumer {
    /// Returns the preferred read replica, if any (`AbstractFetch.selectReadReplica`). If that broker is missing from
    /// the metadata, clears the preference and requests a metadata refresh.
    pub(super) fn read_replica(&mut self, index: u32) -> Option<BrokerId> {
        let partition = &mut self.partitions[index as usize];
        let (replica, _) = partition.preferred.filter(|_| partition.phase == Phase::Fetch)?;
        if self.network.metadata.nodes().contains(&replica) {
            return Some(replica);
        }
        partition.preferred = None;
        self.network.request_update();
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
