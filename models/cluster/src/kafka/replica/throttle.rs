//! Replication throttles (`ReplicationQuotaManager`, KIP-73).

use std::collections::VecDeque;

use faultline_types::id::BrokerId;
use faultline_types::time::{Instant, Span};

use super::ReplicaManager;
use super::fetcher::FetcherId;
use super::partition::{Partition, Shared};
use crate::messages::Ctx;

/// `replication.quota.window.size.seconds`.
const SAMPLE: Span = Span::from_secs(1);
/// `replication.quota.window.num` samples.
const WINDOW: Span = Span::from_secs(11);

/// The rate of one side's throttled traffic (`SimpleRate`). Kafka dates its samples by the wall clock, and the model by
/// the monotonic one.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Quota {
    /// Bytes per second; `None` if there is no throttle.
    pub(super) limit: Option<u64>,
    /// Bytes from before the run that were copied, and have yet to be recorded.
    pub(super) copied: u64,
    /// Start and bytes of each sample, oldest first.
    samples: VecDeque<(Instant, u64)>,
}

impl Quota {
    /// Counts traffic of a throttled replica, whether or not it is in sync.
    pub(super) fn record(&mut self, now: Instant, bytes: u64) {
        while self.samples.pop_front_if(|(start, _)| now - *start >= WINDOW).is_some() {}
        match self.samples.back_mut() {
            Some((start, total)) if now - *start < SAMPLE => *total += bytes,
            _ => self.samples.push_back((now, bytes)),
        }
    }

    fn is_exceeded(&self, now: Instant) -> bool {
        let Some(limit) = self.limit else { return false };
        let current = || self.samples.iter().filter(|(start, _)| now - *start < WINDOW);
        let elapsed = current().next().map_or(SAMPLE, |(start, _)| (now - *start).max(SAMPLE));
        let bytes: u64 = current().map(|(_, bytes)| bytes).sum();
        u128::from(bytes) * 1_000 > u128::from(limit) * u128::from(elapsed.as_ms())
    }
}

/// A broker's two throttles.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Quotas {
    pub(super) leader: Quota,
    pub(super) follower: Quota,
}

/// The throttles that apply to a replica.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct Throttled {
    pub(super) as_leader: bool,
    pub(super) as_follower: bool,
    /// Whether the last fetch response left it without lag (`PartitionFetchState.isReplicaInSync`).
    pub(super) is_caught_up: bool,
}

impl Partition {
    /// Returns whether the leader withholds records from a follower (`ReplicaManager.shouldLeaderThrottle`).
    pub(super) fn throttles(&self, shared: &Shared, follower: BrokerId, now: Instant) -> bool {
        self.throttled.as_leader && !self.isr.isr().contains(&follower) && shared.quotas.leader.is_exceeded(now)
    }
}

impl ReplicaManager {
    /// Leaves the throttled partitions that lag out of a thread's next fetch, while the rate is exceeded
    /// (`RemoteLeaderEndPoint.shouldFollowerThrottle`).
    pub(super) fn throttle_fetcher(&mut self, ctx: &mut Ctx<'_>, key: FetcherId) {
        if !self.shared.quotas.follower.is_exceeded(ctx.now) {
            return;
        }
        let backoff = self.fetch_backoff();
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        let lags = |partition: &&Partition| partition.throttled.as_follower && !partition.throttled.is_caught_up;
        let (held, free): (Vec<_>, Vec<_>) = self
            .partitions
            .values()
            .map(Box::as_ref)
            .filter(|partition| fetcher.state(partition.id).is_some())
            .partition(lags);
        // Kafka checks again with the next fetch, or after the backoff if there is nothing else to fetch.
        let wait = Span::from_ms(self.shared.config.replica_fetch_wait_max_ms.into());
        let until = self.shared.wall.now(ctx) + if free.is_empty() { backoff } else { wait }.max(Span::from_ms(10));
        held.iter().for_each(|partition| fetcher.delay(partition.id, until));
        self.arm_backoff(ctx, key);
    }
}

#[test]
fn a_burst_exceeds_the_quota_until_the_average_rate_has_fallen() {
    let at = |ms| Instant::ZERO + Span::from_ms(ms);
    let mut quota = Quota { limit: Some(1_000), ..Quota::default() };
    quota.record(at(0), 1_000);
    assert!(!quota.is_exceeded(at(0)));
    quota.record(at(100), 2_000);
    assert_eq!([2_999, 3_000].map(|ms| quota.is_exceeded(at(ms))), [true, false]);
    quota.record(at(3_000), 1_000_000);
    assert_eq!([13_999, 14_000].map(|ms| quota.is_exceeded(at(ms))), [true, false], "the window is 11 s");
}
