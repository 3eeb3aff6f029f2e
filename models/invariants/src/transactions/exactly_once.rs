//! T-EXACTLY-ONCE: in a consume-transform-produce application, no input has two committed outputs, and every input
//! below the group's committed offset has one.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, ProducerId, TopicPartition, ValueId};
use faultline_types::kafka::transaction::Outcome;
use faultline_types::ranges::Ranges;

use super::ledger::Ledger;
use super::losses::NEXT;
use super::{Findings, Scope};
use crate::check_log::{Invariant, Permit};
use crate::views::Views;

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
    /// The inputs that retention or compaction had removed when the committed offset passed them.
    removed: Ranges,
    /// The inputs whose outputs or offsets an allowed loss may have taken.
    excused: ChunkedMap<Permit, Ranges>,
}

impl Progress {
    /// Returns the reason, if any, that allows an input to have no output or two.
    fn permit(&self, name: TopicPartition, offset: u64, views: Views<'_>) -> Option<Permit> {
        // An offset that was lost or deleted in the input partition is used again for another record.
        let reused = |partition: usize| match views.store.is_live(partition) {
            true => views.preconditions.loss(partition).and(views.preconditions.log(partition, offset)),
            false => (offset < views.logs.committed(partition).highest()).then_some(Permit::TopicDeletedInTransaction),
        };
        let excused = self.excused.iter().find(|(_, inputs)| inputs.contains(offset)).map(|(permit, _)| *permit);
        excused.or_else(|| views.roster.incarnations(name).find_map(reused))
    }
}

/// The inputs and outputs of all applications.
#[derive(Clone, Debug, Default)]
pub(super) struct ExactlyOnce {
    sources: ChunkedMap<Source, Progress>,
    /// The input of each output that has no fate yet.
    outputs: ChunkedMap<ValueId, (Source, u64)>,
}

impl ExactlyOnce {
    pub(super) fn on_poll(&mut self, source: Source, from: u64, to: u64) {
        self.sources.entry(source).or_default().polled.add(from, to);
    }

    /// Records an output, and the allowed loss that covers its transaction.
    pub(super) fn on_output(&mut self, source: Source, offset: u64, output: ValueId, loss: Option<Permit>) {
        if let Some(permit) = loss {
            self.sources.entry(source.clone()).or_default().excused.entry(permit).or_default().add(offset, offset + 1);
        }
        self.outputs.insert(output, (source, offset));
    }

    /// Handles an allowed loss by one of a group's producers. It does not excuse the inputs that were lost before.
    pub(super) fn on_loss(&mut self, group: &Group, permit: Permit, ledger: &Ledger) {
        let lost = self.lost(ledger);
        for (source, progress) in self.sources.iter_mut().filter(|((own, _), _)| own == group) {
            let excused = progress.excused.entry(permit).or_default();
            for offset in progress.polled.iter().filter(|offset| lost[source].binary_search(offset).is_err()) {
                excused.add(offset, offset + 1);
            }
        }
    }

    /// Records a committed offset whose record is at offset `at`.
    pub(super) fn on_committed(&mut self, source: &Source, offset: u64, at: u64, views: Views<'_>) {
        let Some(progress) = self.sources.get_mut(source) else { return };
        let (previous, previous_at) = progress.committed.unwrap_or_default();
        if at < previous_at {
            return;
        }
        progress.committed = Some((offset, at));
        // A member that has aborted or restarted cannot read these again, and a fetch returns a range with their gaps.
        let Some(partition) = views.roster.incarnations(source.1).find(|it| views.store.is_live(*it)) else { return };
        let log = views.logs.committed(partition);
        for input in progress.done.gaps(previous, offset) {
            if log.value(input).is_some_and(|value| log.is_deleted(value, Some(input))) {
                progress.removed.add(input, input + 1);
            }
        }
    }

    pub(super) fn on_resolution(
        &mut self,
        output: ValueId,
        producer: ProducerId,
        outcome: Outcome,
        findings: &mut Findings<'_, '_>,
    ) {
        let Some((source, offset)) = self.outputs.remove(&output).filter(|_| outcome == Outcome::Commit) else {
            return;
        };
        let progress = self.sources.entry(source.clone()).or_default();
        let is_first = !progress.done.contains(offset);
        let permit = || {
            let views = findings.views;
            // A position that retention has overtaken is reset to the start of a replica that may have deleted less.
            let mut logs = views.roster.incarnations(source.1).map(|partition| views.logs.committed(partition));
            let expired = logs.any(|log| log.is_below_start(offset)).then_some(Permit::TopicDeletedInTransaction);
            progress.permit(source.1, offset, views).or(findings.permit(Scope::Producer(producer, NEXT))).or(expired)
        };
        let scope = Scope::Excused(if is_first { None } else { permit() });
        findings.check(Invariant::TxnExactlyOnce, scope, is_first, |_| {
            let (group, partition) = source;
            let what =
                format!("group {group} processed offset {offset} of {partition} twice: both outputs are committed");
            (what, format!("the second output is {output}"))
        });
        progress.done.add(offset, offset + 1);
    }

    /// Returns the inputs below each committed offset that have no output. One whose output waits for its marker has
    /// one.
    fn lost(&self, ledger: &Ledger) -> ChunkedMap<Source, Vec<u64>> {
        let undecided =
            ledger.partitions().flat_map(|partition| ledger.undecided(partition)).flat_map(|it| &*it.values);
        let waiting: ChunkedSet<_> = undecided.filter_map(|output| self.outputs.get(output)).collect();
        let of_source = |(source, Progress { polled, done, removed, committed, .. }): (&Source, &Progress)| {
            let end = committed.map_or(0, |(end, _)| end);
            let is_lost = |offset: &u64| {
                !done.contains(*offset) && !removed.contains(*offset) && !waiting.contains(&(source.clone(), *offset))
            };
            (source.clone(), polled.iter().take_while(|offset| *offset < end).filter(is_lost).collect())
        };
        self.sources.iter().map(of_source).collect()
    }

    /// Checks for lost inputs at the end of a run. `excuse` returns the allowed loss of a record's transaction.
    pub(super) fn finish(&self, excuse: impl Fn(ValueId) -> Option<Permit>, findings: &mut Findings<'_, '_>) {
        let views = findings.views;
        let missing: ChunkedMap<_, _> =
            self.outputs.iter().map(|(output, (source, at))| ((source, *at), *output)).collect();
        for (source, lost) in &self.lost(findings.ledger) {
            let progress = &self.sources[source];
            let Some((end, _)) = progress.committed else { continue };
            let (group, partition) = source;
            // An input whose commit marker was lost is aborted by a later marker, so it cannot be read again.
            let of_input = |offset| excuse(views.logs.committed(views.roster.partition(*partition)?).value(offset)?);
            let permit = |offset| {
                progress
                    .permit(*partition, offset, views)
                    .or_else(|| excuse(*missing.get(&(source, offset))?))
                    .or_else(|| of_input(offset))
            };
            // An input without an excuse comes first.
            let (permit, offset) = lost.iter().map(|offset| (permit(*offset), *offset)).min().unwrap_or_default();
            findings.check(Invariant::TxnExactlyOnce, Scope::Excused(permit), lost.is_empty(), |_| {
                let what = format!(
                    "group {group} committed offset {end} of {partition}, but offset {offset} has no committed output"
                );
                (what, format!("inputs of this partition without an output: {}", lost.len()))
            });
        }
    }
}
