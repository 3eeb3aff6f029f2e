//! J-OFFSET-REGRESS: the end of a log that a leader names is not below one that was named before, nor below what was polled or
//! acknowledged by all in-sync replicas. A leader that has been replaced may not know better and is not judged; a new one that
//! has not reached the start of its epoch has to say that it cannot tell.

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-207";

/// The largest end that was named, by partition.
#[derive(Clone, Debug)]
pub(crate) struct OffsetRegress {
    ends: Vec<u64>,
}

impl OffsetRegress {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { ends: vec![0; partitions] }
    }

    /// Judges the answer of a leader of `epoch`; below `known` consumers have read, or all in-sync replicas acknowledged.
    pub(crate) fn on_answer(
        &mut self,
        partition: usize,
        (offset, epoch): (u64, i32),
        known: u64,
        views: Views<'_>,
        ledger: &mut Ledger,
    ) {
        let floor = self.ends[partition].max(known);
        self.ends[partition] = floor.max(offset);
        if !views.is_current(partition, epoch) {
            return;
        }
        ledger.judged(Law::OffsetRegress, 1);
        if offset < floor {
            ledger.breach(Law::OffsetRegress, views.gate.log(partition, offset), views.at, views.process, || {
                let name = views.roster.name(partition);
                let what =
                    format!("a client was told that {name} ends at {offset}; {floor} was named, read or acknowledged");
                (what, views.partition_state(partition))
            });
        }
    }
}
