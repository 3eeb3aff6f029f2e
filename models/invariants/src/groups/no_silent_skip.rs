//! G-NO-SILENT-SKIP: a consumer's position passes an offset only if the consumer read that offset or was notified of a
//! reset.
//!
//! In the log that serves a poll, the poll's first record must directly follow the last record that the consumer read.
//! Otherwise the log has diverged, and the consumer skips the replacement records. A leader deposed by an unclean
//! election may keep serving its own log, so nothing is skipped until the consumer reads from the new leader.

use faultline_types::id::{BrokerId, ProcessId, ValueId};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::config::Roster;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-320, KAFKA-7747";

/// Records that a consumer received.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Read<'a> {
    pub(crate) base_offset: u64,
    pub(crate) values: &'a [ValueId],
    /// The replica that served them.
    pub(crate) replica: BrokerId,
}

impl Read<'_> {
    /// Offset after the last record.
    pub(crate) fn end(&self) -> u64 {
        self.base_offset + self.values.len() as u64
    }

    /// Returns the record that precedes this poll's first record in the replica that served the poll. If that replica
    /// has since truncated the first record, looks in the committed log instead.
    fn predecessor(&self, partition: usize, views: Views<'_>) -> Option<ValueId> {
        let first = self.values.first()?;
        let before = self.base_offset.checked_sub(1)?;
        let served = views.roster.broker_number(self.replica).map(|broker| views.logs.replica(broker, partition));
        if let Some(log) = served.filter(|log| log.value(self.base_offset) == Some(*first)) {
            return log.value(before);
        }
        let committed = views.logs.committed(partition);
        committed.value(self.base_offset).filter(|value| value == first).and_then(|_| committed.value(before))
    }
}

/// The position of each consumer in each partition.
#[derive(Clone, Debug)]
pub(super) struct NoSilentSkip {
    partitions: usize,
    /// By process, then by partition; empty for processes that never read.
    positions: Vec<Vec<Position>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Position {
    /// The next offset; `None` if the start position is unknown.
    next: Option<u64>,
    /// The record just before `next`, if this consumer read it.
    last: Option<ValueId>,
}

impl NoSilentSkip {
    pub(super) fn new(roster: &Roster) -> Self {
        let positions = vec![Vec::new(); roster.config.processes.len()];
        Self { partitions: roster.config.partitions.len(), positions }
    }

    pub(super) fn add_partition(&mut self) {
        self.partitions += 1;
    }

    fn position(&mut self, process: ProcessId, partition: usize) -> Option<&mut Position> {
        let positions = self.positions.get_mut(usize::from(process.0))?;
        if positions.len() < self.partitions {
            positions.resize(self.partitions, Position::default());
        }
        positions.get_mut(partition)
    }

    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>) {
        match what {
            // The member keeps its positions, and fetches the committed offsets of the partitions that it gains.
            Observation::Assigned { group, .. }
                if views.roster.config.group(group).is_some_and(|it| it.rebalancing != Rebalancing::Eager) => {}
            Observation::Assign { partitions } | Observation::Assigned { partitions, .. } => {
                for index in partitions.iter().filter_map(|partition| views.roster.partition(*partition)) {
                    if let Some(position) = self.position(views.process, index) {
                        *position = Position::default();
                    }
                }
            }
            Observation::FetchCommitted { offsets, .. } => {
                for (partition, offset) in offsets.iter() {
                    if let Some(index) = views.roster.partition(*partition)
                        && let Some(position) = self.position(views.process, index)
                    {
                        *position = Position { next: *offset, last: None };
                    }
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_reset(&mut self, partition: usize, to: u64, process: ProcessId) {
        if let Some(position) = self.position(process, partition) {
            *position = Position { next: Some(to), last: None };
        }
    }

    /// Checks a poll. Returns the consumer's previous position.
    pub(super) fn on_poll(
        &mut self,
        partition: usize,
        read: Read<'_>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) -> Option<u64> {
        let position = self.position(views.process, partition)?;
        let next = Position { next: Some(read.end()), last: read.values.last().copied() };
        let before = std::mem::replace(position, next);
        // A consumer that was given no position in a new incarnation of the topic must read it from its start.
        let start = || views.roster.predecessor(partition).map(|_| 0);
        let expected = before.next.or_else(start)?;
        let offset = read.base_offset;
        check_log.record_checks(Invariant::NoSilentSkip, 1);
        if offset > expected {
            let permit = views.stale_position(partition, offset - 1);
            check_log.record_violation(Invariant::NoSilentSkip, permit, views.at, views.process, || {
                let name = views.roster.name(partition);
                let what = format!("{name}: the consumer silently skipped from offset {expected} to {offset}");
                (what, views.partition_state(partition))
            });
            return before.next;
        }
        if let (Some(last), Some(log_predecessor)) = (before.last, read.predecessor(partition, views))
            && offset == expected
            && last != log_predecessor
            // Retention has deleted the replacement, and with it the epoch by which the consumer could have noticed.
            && !views.logs.committed(partition).is_below_start(offset - 1)
        {
            let permit =
                views.roster.config.blind_consumers.contains(&views.process).then_some(Permit::NoTruncationCheck);
            check_log.record_violation(Invariant::NoSilentSkip, permit, views.at, views.process, || {
                let name = views.roster.name(partition);
                let what = format!(
                    "{name}: the consumer continued at offset {offset} after reading {last}, but the preceding \
                     record is now {log_predecessor}"
                );
                (what, views.partition_state(partition))
            });
        }
        before.next
    }

    pub(super) fn forget(&mut self, process: ProcessId) {
        if let Some(positions) = self.positions.get_mut(usize::from(process.0)) {
            positions.fill(Position::default());
        }
    }
}
