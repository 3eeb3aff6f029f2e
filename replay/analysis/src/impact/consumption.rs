//! The measurements of consumers and mirrors that the released [`Impact`](super::Impact) has no fields for.

use std::collections::BTreeMap;

use faultline_types::id::{ClusterId, Group, ProcessId, Topic};
use faultline_types::time::{Instant, Span};

use super::{ReadStall, Reader, Recorder};

/// The activity that a [`ReadStall`] held up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// A consumer's reads.
    Read,
    /// A group's offset commits.
    Commit,
    /// A mirror's copying of records.
    Mirror,
    /// A mirror's translation of a group's offsets.
    Checkpoint,
}

impl Activity {
    /// Classifies a stall.
    pub fn of(stall: &ReadStall) -> Self {
        match stall.reader {
            _ if stall.delay > Span::ZERO => Self::Read,
            Reader::Consumer(_) => Self::Mirror,
            Reader::Group(_) if stall.partition.topic == Topic::CONSUMER_OFFSETS => Self::Commit,
            Reader::Group(_) => Self::Checkpoint,
        }
    }
}

/// Returns the length with which a stall counts towards the read outage.
pub fn outage_of(stall: &ReadStall) -> Span {
    let length = stall.until - stall.from;
    if Activity::of(stall) == Activity::Read { stall.delay.min(length) } else { length }
}

/// The progress of all consumers and mirrors over a run.
#[derive(Clone, Debug)]
pub struct Consumption {
    /// The modelled readers.
    pub readers: BTreeMap<(ClusterId, Reader), ReaderProgress>,
    /// The mirrors, in the order of the scenario.
    pub mirrors: Vec<MirrorProgress>,
}

/// The progress of a group, or of a consumer without one.
#[derive(Clone, Copy, Debug, Default)]
pub struct ReaderProgress {
    /// Number of partitions that it reads.
    pub partitions: u64,
    /// The longest time in which it received nothing from a partition although a record was waiting.
    pub longest_pause: Span,
    /// Acknowledged records that it had not received at the end, in the partitions that were stalled then.
    pub unread: u64,
    /// The age of its oldest unread record when the producers stopped, if it had been reading late for some time.
    pub final_delay: Span,
}

/// The progress of a MirrorMaker flow.
#[derive(Clone, Debug)]
pub struct MirrorProgress {
    /// Its workers.
    pub workers: Vec<ProcessId>,
    /// Whether any of them has started.
    pub has_started: bool,
    /// Its part of the impact's read stalls.
    pub stalls: Vec<ReadStall>,
    /// The periods in which a partition's records were late. They may overlap.
    pub late: Vec<(Instant, Instant)>,
    /// The periods in which it copied nothing although records were waiting. They may overlap.
    pub pauses: Vec<(Instant, Instant)>,
    /// Acknowledged records that it had not copied at the end, or that retention deleted first.
    pub unmirrored: u64,
    /// The groups whose offsets it translates.
    pub groups: BTreeMap<Group, TranslatedGroup>,
}

/// The translation of one group's offsets.
#[derive(Clone, Copy, Debug, Default)]
pub struct TranslatedGroup {
    /// The longest time for which a checkpoint was stuck because `offset.lag.max` allowed no further offset sync.
    pub without_sync: Span,
    /// The group's largest lag at the target, in records.
    pub largest_lag: u64,
}

impl Consumption {
    /// Returns the progress in a run that ends at `now`.
    pub fn of(recorder: &Recorder, now: Instant) -> Self {
        recorder.consumption(now)
    }
}

/// The owner of a lag.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lagging {
    /// A reader in a cluster.
    Reader(ClusterId, Reader),
    /// The mirror with this index.
    Mirror(usize),
    /// A group's translated offsets at the target of the mirror with this index.
    AtTarget(usize, Group),
}

/// Returns the current lags, as differences of offsets.
pub fn lags(recorder: &Recorder) -> Vec<(Lagging, u64)> {
    recorder.lags()
}
