//! T-EXACTLY-ONCE: in a consume-transform-produce application, no input has two committed outputs, and every input
//! below the group's committed offset has one.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{Group, TopicPartition, ValueId};
use faultline_types::kafka::transaction::Outcome;

use super::Findings;
use crate::check_log::Invariant;
use crate::views::ranges::Ranges;

pub(crate) const SOURCE: &str = "KIP-98, KIP-447";

/// A group and one of its input partitions.
type Source = (Group, TopicPartition);

#[derive(Clone, Debug, Default)]
struct Progress {
    /// The inputs that a member has read.
    polled: Ranges,
    /// The inputs that have a committed output.
    done: Ranges,
    /// The group's committed offset, and the offset of its record in `__consumer_offsets`.
    committed: Option<(u64, u64)>,
}

/// The inputs and outputs of all applications.
#[derive(Clone, Debug, Default)]
pub(super) struct ExactlyOnce {
    sources: BTreeMap<Source, Progress>,
    /// The input of each output that has no fate yet.
    outputs: BTreeMap<ValueId, (Source, u64)>,
}

impl ExactlyOnce {
    pub(super) fn on_poll(&mut self, source: Source, from: u64, to: u64) {
        self.sources.entry(source).or_default().polled.add(from, to);
    }

    pub(super) fn on_output(&mut self, source: Source, offset: u64, output: ValueId) {
        self.outputs.insert(output, (source, offset));
    }

    /// Records a committed offset whose record is at offset `at`.
    pub(super) fn on_committed(&mut self, source: &Source, offset: u64, at: u64) {
        if let Some(progress) = self.sources.get_mut(source).filter(|it| it.committed.is_none_or(|known| known.1 <= at))
        {
            progress.committed = Some((offset, at));
        }
    }

    pub(super) fn on_resolution(&mut self, output: ValueId, outcome: Outcome, findings: &mut Findings<'_, '_>) {
        let Some((source, offset)) = self.outputs.remove(&output).filter(|_| outcome == Outcome::Commit) else {
            return;
        };
        let done = &mut self.sources.entry(source.clone()).or_default().done;
        findings.check(Invariant::TxnExactlyOnce, !done.contains(offset), |_| {
            let (group, partition) = source;
            let what =
                format!("group {group} processed offset {offset} of {partition} twice: both outputs are committed");
            (what, format!("the second output is {output}"))
        });
        done.add(offset, offset + 1);
    }

    /// Checks for lost inputs at the end of a run. An input whose output still waits for its marker is not lost.
    pub(super) fn finish(&self, findings: &mut Findings<'_, '_>) {
        let ledger = findings.ledger;
        let undecided =
            ledger.partitions().flat_map(|partition| ledger.undecided(partition)).flat_map(|it| &*it.values);
        let waiting: BTreeSet<_> = undecided.filter_map(|output| self.outputs.get(output)).collect();
        for (source, Progress { polled, done, committed }) in &self.sources {
            let Some((end, _)) = *committed else { continue };
            let is_lost = |offset: &u64| !done.contains(*offset) && !waiting.contains(&(source.clone(), *offset));
            let lost: Vec<u64> = polled.iter().take_while(|offset| *offset < end).filter(is_lost).collect();
            findings.check(Invariant::TxnExactlyOnce, lost.is_empty(), |_| {
                let (group, partition) = source;
                let what = format!(
                    "group {group} committed offset {end} of {partition}, but offset {} has no committed output",
                    lost[0]
                );
                (what, format!("inputs of this partition without an output: {}", lost.len()))
            });
        }
    }
}
