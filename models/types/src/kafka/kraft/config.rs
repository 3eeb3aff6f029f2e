//! The options of `server.properties` that only KRaft mode has.

use crate::options::options;
use crate::time::Span;

options! {
    /// The options of the metadata quorum, of controllers and of brokers that have registered with them, with the defaults of `QuorumConfig`
    /// and `KRaftConfigs`.
    pub struct QuorumConfig {
        /// The least time that a voter waits before it stands for election, and that it gives an election; each time up to twice as long.
        election_timeout_ms: u32 = 1_000, "controller.quorum.election.timeout.ms" in 1..=1_800_000;
        /// How long a follower waits for an answer of the leader. A leader resigns that hears of no majority for half as long again.
        fetch_timeout_ms: u32 = 2_000, "controller.quorum.fetch.timeout.ms" in 1..=1_800_000;
        /// The longest pause after a lost election.
        election_backoff_max_ms: u32 = 1_000, "controller.quorum.election.backoff.max.ms" in 0..=1_800_000;
        /// How long a request among the nodes of the quorum waits for its answer.
        request_timeout_ms: u32 = 2_000, "controller.quorum.request.timeout.ms" in 1..=1_800_000;
        /// Pause before a request is sent again.
        retry_backoff_ms: u32 = 20, "controller.quorum.retry.backoff.ms" in 0..=1_800_000;
        /// How long the leader waits for more records before it writes.
        append_linger_ms: u32 = 25, "controller.quorum.append.linger.ms" in 0..=1_800_000;
        /// Whether a controller without a vote asks for one by itself.
        auto_join_enable: bool = false, "controller.quorum.auto.join.enable";
        /// How often the controller writes a record if there is nothing else to write; 0 for never.
        max_idle_interval_ms: u32 = 500, "metadata.max.idle.interval.ms" in 0..=1_800_000;
        /// So many bytes of committed records are followed by a snapshot.
        snapshot_bytes: u64 = 20 * 1_024 * 1_024, "metadata.log.max.record.bytes.between.snapshots" in 1..=u64::MAX;
        /// So much time is followed by one; 0 for no such rule.
        snapshot_interval_ms: u64 = 3_600_000, "metadata.log.max.snapshot.interval.ms";
        /// So many bytes of log and snapshots are kept, and at least one snapshot; all of them if it is negative.
        retention_bytes: i64 = 100 * 1_024 * 1_024, "metadata.max.retention.bytes";
        /// How old the oldest snapshot gets before the next one takes its place; for ever if it is negative.
        retention_ms: i64 = 604_800_000, "metadata.max.retention.ms";
        /// How often a broker tells the controller that it lives.
        heartbeat_interval_ms: u32 = 2_000, "broker.heartbeat.interval.ms" in 1..=1_800_000;
        /// How long the controller waits for that before it fences the broker.
        session_timeout_ms: u32 = 9_000, "broker.session.timeout.ms" in 1..=1_800_000;
        /// How long a broker tries to report a failed log directory before it shuts down. Kafka has it since 3.8.
        log_dir_failure_timeout_ms: u64 = 30_000, "log.dir.failure.timeout.ms" in 1..=9_223_372_036_854_775_807u64;
        /// How long a starting broker tries to register before it gives up.
        initial_registration_timeout_ms: u32 = 60_000, "initial.broker.registration.timeout.ms" in 1..=1_800_000;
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

    /// `metadata.log.max.snapshot.interval.ms`, unless there is no such rule.
    pub(super) fn snapshot_interval(&self) -> Option<Span> {
        Some(long_ms(self.snapshot_interval_ms)).filter(|interval| *interval > Span::ZERO)
    }

    /// `metadata.max.retention.ms`, unless there is no such rule.
    pub fn retention(&self) -> Option<Span> {
        u64::try_from(self.retention_ms).ok().map(long_ms)
    }
}

/// A span of an option's milliseconds.
pub fn ms(ms: u32) -> Span {
    Span::from_ms(ms.into())
}

/// The same of an option that may be any number.
fn long_ms(ms: u64) -> Span {
    Span::from_ms(1) * ms
}
