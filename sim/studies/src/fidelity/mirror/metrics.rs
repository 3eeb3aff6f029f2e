//! The metrics computed from a MirrorMaker run.

/// A metric of a MirrorMaker run. It is absent if the event did not happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Metric {
    /// Median number of acknowledged records that the target does not have yet.
    Lag,
    /// Median time from a record's acknowledgement on the source to its replication, ms.
    Latency,
    /// The lag when the fault ends.
    BehindAtHeal,
    /// The last record is mirrored, ms after the fault. Applies to faults that do not stop the flow immediately.
    LastCopy,
    /// The first record mirrored, ms after the heal.
    FirstCopy,
    /// The worker drops its tasks after losing its group, ms after the fault.
    TasksDropped,
    /// The worker rejoins its group, ms after the heal.
    Rejoined,
    /// The worker is assigned tasks, ms after the heal.
    TasksGiven,
    /// Duplicates on the target although the worker kept its tasks.
    Duplicates,
    /// Duplicates written by a restarted task.
    CopiedAgain,
    /// Acknowledged records that existed only at the lost site.
    Lost,
    /// Records that a group re-reads after a failover, in ms of traffic.
    ReadAgain,
    /// The same if the group resumes from its newest checkpoint.
    ReadAgainByCheckpoint,
}

/// Maps the keys in a measured run's `metrics` to metrics, with the factor that converts each to ms or records.
pub const NAMES: [(&str, Metric, f64); 13] = [
    ("delta_p50", Metric::Lag, 1.0),
    ("latency_ms_p50", Metric::Latency, 1.0),
    ("delta_at_heal", Metric::BehindAtHeal, 1.0),
    ("last_append_before_release_ms", Metric::LastCopy, 1.0),
    ("first_append_after_heal_ms", Metric::FirstCopy, 1.0),
    ("mirroring_again_after_heal_ms", Metric::FirstCopy, 1.0),
    ("own_tasks_revoked_after_fault_ms", Metric::TasksDropped, 1.0),
    ("rejoined_after_heal_ms", Metric::Rejoined, 1.0),
    ("source_task_assigned_after_heal_ms", Metric::TasksGiven, 1.0),
    ("duplicates", Metric::Duplicates, 1.0),
    ("lost_records", Metric::Lost, 1.0),
    ("synced_reread_s", Metric::ReadAgain, 1_000.0),
    ("translated_reread_s", Metric::ReadAgainByCheckpoint, 1_000.0),
];

impl Metric {
    /// Returns the metric's name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Lag => "lag, median (records)",
            Self::Latency => "from acknowledgement to copy, median (ms)",
            Self::BehindAtHeal => "lag at the heal (records)",
            Self::LastCopy => "last copy during the fault (ms after fault)",
            Self::FirstCopy => "first copy (ms after heal)",
            Self::TasksDropped => "worker drops its tasks (ms after fault)",
            Self::Rejoined => "worker back in its group (ms after heal)",
            Self::TasksGiven => "worker given tasks (ms after heal)",
            Self::Duplicates => "records copied twice (count)",
            Self::CopiedAgain => "records copied again by a new task (count)",
            Self::Lost => "acknowledged and not copied when the site was lost (records)",
            Self::ReadAgain => "read again after a fail-over (ms of records)",
            Self::ReadAgainByCheckpoint => "read again from the newest checkpoint on (ms of records)",
        }
    }

    /// Returns whether it is a count rather than a time.
    pub fn is_count(self) -> bool {
        matches!(self, Self::Lag | Self::BehindAtHeal | Self::Duplicates | Self::CopiedAgain | Self::Lost)
    }

    /// Returns the smallest meaningful difference in records, at 200 records per second. On the loaded lab machine, a
    /// run's median record latency was up to 0.18 s. A new task's clients also took two seconds to start, while the
    /// task's one-minute offset flush interval was already running.
    pub fn grain(self) -> f64 {
        match self {
            Self::Lag | Self::BehindAtHeal | Self::Lost => 36.0,
            Self::CopiedAgain => 400.0,
            _ => 0.0,
        }
    }

    /// Returns whether load on the lab machine delayed this metric, in which case the measured minimum is used instead
    /// of the median. After a partition, traffic resumes with a TCP retransmission. Its backoff depends on the
    /// round-trip time, which was longer on the loaded machine.
    pub fn may_be_late(self) -> bool {
        matches!(self, Self::Lag | Self::Latency | Self::FirstCopy | Self::Rejoined)
    }
}
