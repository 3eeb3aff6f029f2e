//! J-OFFSET-REGRESS: the end offset that a leader reports is never below an earlier end offset, or below a record that
//! was polled or acknowledged with `acks=all`. A deposed leader may be stale and is not checked. A new leader whose
//! high watermark has not reached the start of its epoch must return an error.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-207";

/// The highest end offset reported so far, by partition.
#[derive(Clone, Debug)]
pub(crate) struct OffsetRegress {
    ends: Vec<u64>,
}

impl OffsetRegress {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { ends: vec![0; partitions] }
    }

    pub(crate) fn add_partition(&mut self) {
        self.ends.push(0);
    }

    /// Checks an end offset reported by the leader of `epoch`. Records below `known` were read or acknowledged with
    /// `acks=all`.
    pub(crate) fn on_answer(
        &mut self,
        partition: usize,
        offset: u64,
        epoch: i32,
        known: u64,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let floor = self.ends[partition].max(known);
        self.ends[partition] = floor.max(offset);
        if !views.is_current(partition, epoch) {
            return;
        }
        check_log.record_checks(Invariant::OffsetRegress, 1);
        if offset < floor {
            check_log.record_violation(
                Invariant::OffsetRegress,
                views.preconditions.log(partition, offset),
                views.at,
                views.process,
                || {
                    let name = views.roster.name(partition);
                    let what = format!(
                        "the end offset of {name} went back to {offset} after {floor} had been reported, read or \
                         acknowledged"
                    );
                    (what, views.partition_state(partition))
                },
            );
        }
    }
}
