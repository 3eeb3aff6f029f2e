//! The KRaft-only properties of `server.properties`.

use crate::draw::Draw::{Always, Between, Coupled, Never};
use crate::options::options;
use crate::time::Span;

options! {
    /// Properties of the metadata quorum, its controllers and their registered brokers, with the defaults of
    /// `QuorumConfig` and `KRaftConfigs`.
    pub struct QuorumConfig {
        /// Minimum time a voter waits before starting an election, and minimum duration of an election. Each timeout is
        /// randomised up to twice this value.
        election_timeout_ms: u32 = 1_000, "controller.quorum.election.timeout.ms" in 1..=1_800_000 => Coupled;
        /// Time a follower waits for a fetch response from the leader. A leader resigns if it does not hear from a
        /// majority for 1.5 times this value.
        fetch_timeout_ms: u32 = 2_000, "controller.quorum.fetch.timeout.ms" in 1..=1_800_000 => Coupled;
        /// Maximum backoff after a lost election.
        election_backoff_max_ms: u32 = 1_000, "controller.quorum.election.backoff.max.ms" in 0..=1_800_000
            => Between(500, 3_000);
        /// Timeout of requests between quorum nodes.
        request_timeout_ms: u32 = 2_000, "controller.quorum.request.timeout.ms" in 1..=1_800_000
            => Between(2_000, 6_000);
        /// Backoff before a request is retried.
        retry_backoff_ms: u32 = 20, "controller.quorum.retry.backoff.ms" in 0..=1_800_000 => Between(20, 200);
        /// Time the leader waits for more records before it appends a batch.
        append_linger_ms: u32 = 25, "controller.quorum.append.linger.ms" in 0..=1_800_000 => Always(&[25, 25, 0]);
        /// Whether a controller that is not a voter asks to be added automatically.
        auto_join_enable: bool = false, "controller.quorum.auto.join.enable"
            => Never("it would undo the generated removals of voters");
        /// Interval at which an idle controller writes a no-op record; 0 disables it.
        max_idle_interval_ms: u32 = 500, "metadata.max.idle.interval.ms" in 0..=1_800_000
            => Always(&[500, 500, 100, 2_000]);
        /// Bytes of committed records that trigger a snapshot.
        snapshot_bytes: u64 = 20 * 1_024 * 1_024, "metadata.log.max.record.bytes.between.snapshots" in 1..=u64::MAX
            => Coupled;
        /// Maximum time between snapshots; 0 disables time-based snapshots.
        snapshot_interval_ms: u64 = 3_600_000, "metadata.log.max.snapshot.interval.ms" => Between(5_000, 60_000);
        /// Bytes of log and snapshots to retain; negative means unlimited. At least one snapshot is always kept.
        retention_bytes: i64 = 100 * 1_024 * 1_024, "metadata.max.retention.bytes" => Coupled;
        /// Age at which the oldest snapshot is replaced by the next one; negative means unlimited.
        retention_ms: i64 = 604_800_000, "metadata.max.retention.ms" => Between(5_000, 60_000);
        /// Interval between broker heartbeats to the controller.
        heartbeat_interval_ms: u32 = 2_000, "broker.heartbeat.interval.ms" in 1..=1_800_000 => Coupled;
        /// Time without a heartbeat after which the controller fences a broker.
        session_timeout_ms: u32 = 9_000, "broker.session.timeout.ms" in 1..=1_800_000 => Coupled;
        /// Time a broker tries to report a failed log directory before it shuts down. Added in Kafka 3.8.
        log_dir_failure_timeout_ms: u64 = 30_000, "log.dir.failure.timeout.ms" in 1..=9_223_372_036_854_775_807u64
            => Between(2_000, 30_000);
        /// Time a starting broker tries to register before it gives up.
        initial_registration_timeout_ms: u32 = 60_000, "initial.broker.registration.timeout.ms" in 1..=1_800_000
            => Between(20_000, 60_000);
    }
}

impl QuorumConfig {
    /// `broker.session.timeout.ms`.
    pub fn session_timeout(&self) -> Span {
        ms(self.session_timeout_ms)
    }

    /// `controller.quorum.fetch.timeout.ms`.
    pub fn fetch_timeout(&self) -> Span {
        ms(self.fetch_timeout_ms)
    }

    /// `log.dir.failure.timeout.ms`.
    pub fn log_dir_failure_timeout(&self) -> Span {
        long_ms(self.log_dir_failure_timeout_ms)
    }

    /// `metadata.log.max.snapshot.interval.ms`, or `None` if disabled.
    pub(super) fn snapshot_interval(&self) -> Option<Span> {
        Some(long_ms(self.snapshot_interval_ms)).filter(|interval| *interval > Span::ZERO)
    }

    /// `metadata.max.retention.ms`, or `None` if unlimited.
    pub fn retention(&self) -> Option<Span> {
        u64::try_from(self.retention_ms).ok().map(long_ms)
    }
}

/// Converts a property in milliseconds to a span.
pub fn ms(ms: u32) -> Span {
    Span::from_ms(ms.into())
}

/// Like `ms`, for a 64-bit property; saturates on overflow.
fn long_ms(ms: u64) -> Span {
    Span::from_ms(1) * ms
}
