//! `SubscriptionState`: one partition's position and fetch state.

use std::sync::Arc;

use faultline_types::id::BrokerId;
use faultline_types::kafka::cleanup::messages::FetchDetail;

use super::progress::Progress;
use super::{
    ErrorCode, Fetched, FetchedPartition, Instant, IsolationLevel, Observation, OffsetSpec, TxnEvent, ValueId,
};
use crate::kafka::client::metadata::Leadership;
use crate::kafka::client::visibility::Filter;
use crate::kafka::config::{ConsumerConfig, OffsetReset};
use crate::messages::Ctx;

/// Fetch state of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Phase {
    /// The position is missing or invalid, and must be looked up.
    Reset {
        /// Target of the reset.
        at: OffsetSpec,
        /// The previous position, if any.
        from: Option<u64>,
    },
    /// The leader must confirm that the position is still valid.
    Validate,
    /// Fetching records.
    Fetch,
    /// Waiting for the group's committed offset.
    Committed,
    /// Stopped: the position is invalid and there is no reset policy.
    Halted,
    /// Not assigned to this member of the group.
    Unassigned,
}

/// One partition.
#[derive(Clone, Debug, Hash)]
pub(super) struct PartitionState {
    pub(super) phase: Phase,
    /// Whether it is about to be revoked, so that nothing is fetched (`markPendingRevocation`).
    pub(super) is_revoking: bool,
    /// The next offset to read.
    pub(super) offset: Option<u64>,
    /// The leader epoch of the last record read.
    pub(super) offset_epoch: Option<i32>,
    /// The leadership under which the position is valid.
    validated: Option<Leadership>,
    /// The broker for which the partition is queued.
    pub(super) home: Option<BrokerId>,
    /// The end of its back-off.
    pub(super) waits_until: Option<Instant>,
    /// The preferred read replica and its expiry time.
    pub(super) preferred: Option<(BrokerId, Instant)>,
    /// Leader epochs of the records read so far, oldest first, each with the first offset read in it.
    history: Vec<(i32, u64)>,
    reported_end: Option<u64>,
    /// Time and value of the last end offset returned by the leader.
    pub(super) last_end_offset: Option<(Instant, u64)>,
    pub(super) progress: Progress,
}

/// Result of validating a position against the leader's epoch end offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Validity {
    /// All records read so far are in the leader's log.
    Valid,
    /// The logs diverge at or before `to`.
    DivergesAt {
        /// The first offset known to differ.
        to: u64,
        /// The epoch of the record before it.
        epoch: i32,
        /// Whether they may diverge earlier, so that the leader must also be queried about `epoch`.
        ask_again: bool,
    },
    /// The logs diverge before the earliest record in the history.
    Lost,
}

impl PartitionState {
    /// Creates a state without a position, which starts according to `auto.offset.reset`. With `none`, the application
    /// seeks to the beginning.
    pub(super) fn new(config: &ConsumerConfig) -> Self {
        Self::in_phase(Phase::Reset { at: reset_spec(config).unwrap_or(OffsetSpec::Earliest), from: None })
    }

    const fn in_phase(phase: Phase) -> Self {
        Self {
            phase,
            is_revoking: false,
            offset: None,
            offset_epoch: None,
            validated: None,
            home: None,
            waits_until: None,
            preferred: None,
            history: Vec::new(),
            reported_end: None,
            last_end_offset: None,
            progress: Progress { delivered: None, committed: None },
        }
    }

    /// Creates the state of a partition that the group has not assigned to this consumer.
    pub(super) fn unassigned() -> Self {
        Self::in_phase(Phase::Unassigned)
    }

    /// Resets the state when the partition is revoked.
    pub(super) fn release(&mut self) {
        *self = Self { validated: self.validated, ..Self::unassigned() };
    }

    /// Returns whether any record has been read since the position was set.
    pub(super) fn has_read(&self) -> bool {
        !self.history.is_empty()
    }

    /// Moves the position to `offset`.
    pub(super) fn seek(&mut self, offset: u64, epoch: Option<i32>) {
        self.offset = Some(offset);
        self.offset_epoch = epoch;
        self.phase = Phase::Fetch;
        self.preferred = None;
        self.history.clear();
        self.progress.delivered = None;
    }

    /// Validates the position `from` against the leader's response. `epoch` is the leader's largest epoch that does not
    /// exceed the epoch of the last record read, and `end` is that epoch's end offset. `by_end_alone` enables
    /// [`Defect::ValidationByEndAlone`](faultline_types::defect::Defect::ValidationByEndAlone).
    pub(super) fn validity(&self, from: u64, epoch: i32, end: u64, by_end_alone: bool) -> Validity {
        if by_end_alone || self.offset_epoch.is_none_or(|read| read <= epoch) {
            return match end >= from {
                true => Validity::Valid,
                false => Validity::DivergesAt { to: end, epoch, ask_again: false },
            };
        }
        // The leader's log has none of the records that were read in epochs after `epoch`. Compare only the earlier
        // records, as a follower does (KIP-279).
        let common = self.history.partition_point(|(read, _)| *read <= epoch);
        match (common.checked_sub(1), self.history.get(common)) {
            (Some(last), Some((_, began))) => {
                let before = self.history[last].0;
                Validity::DivergesAt { to: end.min(*began), epoch: before, ask_again: before != epoch }
            }
            _ => Validity::Lost,
        }
    }

    /// Rewinds to the point of divergence from the leader's log.
    pub(super) fn rewind(&mut self, to: u64, epoch: i32, ask_again: bool) {
        let mut history = std::mem::take(&mut self.history);
        self.seek(to, Some(epoch));
        history.retain(|(_, began)| *began < to);
        self.history = history;
        if ask_again {
            self.phase = Phase::Validate;
        }
    }

    /// Records the current leader epoch, and returns whether it changed. After a change, the position must be
    /// validated, unless the last record's epoch is unknown or `blind` is set (the consumer does not detect
    /// truncation).
    ///
    /// A position has no topic id. A re-created topic that has the same leader and epoch therefore goes unnoticed.
    pub(super) fn enter_epoch(&mut self, new: Leadership, blind: bool) -> bool {
        let changed = self
            .validated
            .is_some_and(|old| old.epoch != new.epoch || old.topic_id != new.topic_id && old.leader != new.leader);
        // Remember the last leader while the partition has none.
        let leader = new.leader.or(self.validated.and_then(|old| old.leader));
        self.validated = Some(Leadership { leader, ..new });
        if changed && !blind && self.phase == Phase::Fetch && self.offset_epoch.is_some() {
            self.phase = Phase::Validate;
        }
        changed
    }

    /// Consumes the records and high watermark of a fetch response. Each range of consecutive offsets is reported as
    /// one poll and added to the buffer, if there is one.
    pub(super) fn take(
        &mut self,
        ctx: &mut Ctx<'_>,
        replica: BrokerId,
        fetched: &FetchedPartition,
        detail: Option<&FetchDetail>,
        mut buffer: Option<&mut Vec<Fetched>>,
    ) {
        assert_eq!(fetched.error, ErrorCode::None);
        let Some(mut position) = self.offset else { return };
        let partition = fetched.partition;
        let mut base_offset = position;
        let mut run = Run::Empty;
        let mut report = |ctx: &mut Ctx<'_>, base_offset: u64, values: Arc<[ValueId]>| {
            if let Some(buffer) = &mut buffer {
                buffer.push(Fetched { partition, base_offset, values: Arc::clone(&values) });
            }
            ctx.observe(Observation::Poll { partition, base_offset, values, replica });
        };
        let mut filter = Filter::new(fetched);
        for batch in fetched.records.iter().filter(|batch| !batch.values.is_empty()) {
            // A batch may begin before the position, and offsets may be missing between batches.
            for part in filter.split(batch, position, detail) {
                if part.base_offset > position || !part.is_visible {
                    if let Some(values) = std::mem::take(&mut run).values() {
                        report(ctx, base_offset, values);
                    }
                    base_offset = part.base_offset;
                }
                if self.history.last().is_none_or(|(epoch, _)| *epoch != batch.leader_epoch) {
                    self.history.push((batch.leader_epoch, part.base_offset));
                }
                position = part.base_offset + part.values.len() as u64;
                if part.is_visible {
                    run.append(part.values);
                    self.progress.delivered = Some((position, batch.leader_epoch));
                } else {
                    ctx.observe(TxnEvent::Skipped { partition, base_offset, values: part.values, replica });
                    base_offset = position;
                }
                self.offset_epoch = Some(batch.leader_epoch);
            }
        }
        if let Some(values) = run.values() {
            report(ctx, base_offset, values);
        }
        self.offset = Some(position);
        let end = fetched.stable.0.as_ref().map_or(fetched.high_watermark, |stable| stable.last_stable_offset);
        if end == position && self.reported_end != Some(end) {
            self.reported_end = Some(end);
            ctx.observe(Observation::EndOffset { partition, offset: end });
        }
    }
}

/// Records at consecutive offsets. Usually they are a single batch, whose allocation is shared.
#[derive(Default)]
enum Run {
    #[default]
    Empty,
    Batch(Arc<[ValueId]>),
    Joined(Vec<ValueId>),
}

impl Run {
    fn append(&mut self, batch: Arc<[ValueId]>) {
        match self {
            Self::Empty => *self = Self::Batch(batch),
            Self::Batch(first) => *self = Self::Joined([&first[..], &batch].concat()),
            Self::Joined(values) => values.extend_from_slice(&batch),
        }
    }

    /// Returns the records, or `None` if there are none.
    fn values(self) -> Option<Arc<[ValueId]>> {
        match self {
            Self::Empty => None,
            Self::Batch(values) => Some(values),
            Self::Joined(values) => Some(values.into()),
        }
    }
}

/// Returns the reset target for an invalid position, if there is a policy.
pub(super) fn reset_spec(config: &ConsumerConfig) -> Option<OffsetSpec> {
    match config.auto_offset_reset {
        OffsetReset::Earliest => Some(OffsetSpec::Earliest),
        OffsetReset::Latest => Some(latest(config)),
        OffsetReset::None => None,
    }
}

/// Returns the end of a partition as the consumer sees it.
pub(super) const fn latest(config: &ConsumerConfig) -> OffsetSpec {
    match config.isolation_level {
        IsolationLevel::ReadUncommitted => OffsetSpec::Latest,
        IsolationLevel::ReadCommitted => OffsetSpec::LastStable,
    }
}
