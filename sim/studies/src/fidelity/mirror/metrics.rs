//! The measures that are taken of a run of MirrorMaker.

/// What is measured. What did not happen is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Metric {
    /// Acknowledged records that the target does not have, the median.
    Lag,
    /// From a record's acknowledgement to its copy, the median, ms.
    Latency,
    /// The lag when the fault ends.
    BehindAtHeal,
    /// The last copy before the end of a fault that does not stop the mirror at once, ms after the fault.
    LastCopy,
    /// The first copy, ms after the heal.
    FirstCopy,
    /// The worker drops its tasks, since it has lost its group, ms after the fault.
    TasksDropped,
    /// It is back in its group, ms after the heal.
    Rejoined,
    /// It is given tasks, ms after the heal.
    TasksGiven,
    /// Records that were copied twice although the worker kept its tasks.
    Duplicates,
    /// Records that a task copied again that began anew.
    CopiedAgain,
    /// Acknowledged records that were nowhere but at the lost site.
    Lost,
    /// What a group that fails over reads again, ms of records.
    ReadAgain,
    /// The same if it goes on at its newest checkpoint.
    ReadAgainByCheckpoint,
}

/// Which metric stands under which name in the `metrics` of a measured run, and how many ms, or records, its unit is.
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
    /// Its words.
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

    /// Whether it counts things; the others are times.
    pub fn is_count(self) -> bool {
        matches!(self, Self::Lag | Self::BehindAtHeal | Self::Duplicates | Self::CopiedAgain | Self::Lost)
    }

    /// Counts that differ by less say nothing, in records of which there were 200 a second: records took up to 0.18 s, in the
    /// median of a run on the lab's busy machine, and the clients of a new task two seconds, while the minute runs after which its
    /// positions are stored.
    pub fn grain(self) -> f64 {
        match self {
            Self::Lag | Self::BehindAtHeal | Self::Lost => 36.0,
            Self::CopiedAgain => 400.0,
            _ => 0.0,
        }
    }

    /// Whether the lab's load made it late, so that the least value counts and not the median. What ends a cut is a retransmission, and the
    /// time to the next one doubles from a round trip on that was longer on the busy machine.
    pub fn may_be_late(self) -> bool {
        matches!(self, Self::Lag | Self::Latency | Self::FirstCopy | Self::Rejoined)
    }
}
