//! Follows each record that the application has to process.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{Topic, TopicPartition, ValueId};
use faultline_types::time::Span;

use crate::ledger::Ledger;
use crate::ledger::logs::State;
use crate::plan::Settings;
use crate::supervisor::Incarnation;

/// One record on its way through the application.
#[derive(Clone, Debug)]
pub(crate) struct Trace {
    /// Its number, if the feed wrote it.
    pub(crate) number: Option<usize>,
    pub(crate) partition: TopicPartition,
    pub(crate) offset: u64,
    pub(crate) created: Span,
    /// The time at which its result became readable. Without an output: the time at which it was fetched, once it has
    /// been committed too.
    pub(crate) done: Option<Span>,
    /// Number of extra results.
    pub(crate) duplicates: u64,
    /// Its results in the output topics.
    pub(crate) results: Vec<(Topic, ValueId, State)>,
}

/// The records of the input topic and of the other topics that a group reads, in the order of their logs.
#[derive(Debug)]
pub(crate) struct Progress(pub(crate) Vec<Trace>);

impl Progress {
    /// Follows the records, of which the feed's were `created` at the given times. If a partition was first fetched
    /// before `free_start`, the records before that position are left out.
    pub(crate) fn measure(
        settings: &Settings,
        ledger: &Ledger,
        incarnations: &[Incarnation],
        created: &[Span],
        free_start: Span,
    ) -> Self {
        let input = settings.input.as_ref().map(|input| input.topic);
        let with_commits: BTreeSet<Topic> = ledger.committed.keys().map(|partition| partition.topic).collect();
        let others =
            with_commits.iter().copied().filter(|it| Some(*it) != input && is_in_use(*it, ledger, incarnations));
        let mut traces = Vec::new();
        for partition in input.into_iter().chain(others).flat_map(|topic| ledger.logs.partitions(topic)) {
            let is_input = Some(partition.topic) == input;
            let start = ledger.processes.values().filter_map(|it| it.starts.get(&partition)).min_by_key(|it| it.at);
            let first = start.filter(|start| !is_input || start.at < free_start).map_or(0, |start| start.offset);
            let committed = match with_commits.contains(&partition.topic) {
                true => ledger.committed(partition).unwrap_or(0),
                false => u64::MAX,
            };
            let mut own = Vec::new();
            for entry in ledger.logs.read(partition).into_iter().filter(|entry| entry.offset >= first) {
                let State::Visible(since) = entry.state else { continue };
                let number = ledger.inputs.get(&entry.value).copied();
                let created = number.map_or(since, |number| created[number]);
                own.push(Trace {
                    number,
                    partition,
                    offset: entry.offset,
                    created,
                    done: None,
                    duplicates: 0,
                    results: Vec::new(),
                });
            }
            for delivery in ledger.deliveries.get(&partition).into_iter().flatten() {
                let from = own.partition_point(|trace| trace.offset < delivery.offsets.start);
                for trace in own[from..].iter_mut().take_while(|it| it.offset < delivery.offsets.end.min(committed)) {
                    trace.done.get_or_insert(delivery.at);
                }
            }
            traces.append(&mut own);
        }
        let mut progress = Self(traces);
        if let Some(input) = settings.input.as_ref().filter(|_| settings.has_output()) {
            progress.compare(&input.output_topics, ledger);
        }
        progress
    }

    /// Looks for the input records in the outputs. A record may have one result in each.
    fn compare(&mut self, outputs: &[Topic], ledger: &Ledger) {
        let mut results: BTreeMap<usize, Vec<_>> = BTreeMap::new();
        for partition in outputs.iter().flat_map(|topic| ledger.logs.partitions(*topic)) {
            for entry in ledger.logs.read(partition) {
                for number in ledger.writes.get(&entry.value).into_iter().flat_map(|write| &write.numbers) {
                    results.entry(*number).or_default().push((partition.topic, entry.value, entry.state));
                }
            }
        }
        // After an unclean election the input itself may have duplicates.
        let mut copies: BTreeMap<usize, u64> = BTreeMap::new();
        self.0
            .retain(|trace| trace.number.is_none_or(|it| *copies.entry(it).and_modify(|n| *n += 1).or_insert(1) == 1));
        for trace in &mut self.0 {
            let Some(number) = trace.number else { continue };
            trace.results = results.remove(&number).unwrap_or_default();
            let lines = ledger.lines.get(&number).filter(|(_, count)| *count > 0);
            let visible = || {
                trace.results.iter().filter_map(
                    |(topic, _, state)| if let State::Visible(at) = state { Some((*topic, *at)) } else { None },
                )
            };
            trace.done = visible().map(|(_, at)| at).chain(lines.map(|(at, _)| *at)).min();
            let counts = outputs.iter().map(|topic| visible().filter(|(of, _)| of == topic).count() as u64);
            let most = counts.chain(lines.map(|(_, count)| *count)).max().unwrap_or(0);
            trace.duplicates = most.saturating_sub(copies[&number]);
        }
    }

    /// Returns the records from before `cutoff` that have not been processed. Input records take precedence, so that
    /// none is counted again in an intermediate topic. With an output, only they count.
    pub(crate) fn missing(&self, cutoff: Span, has_output: bool) -> Vec<&Trace> {
        let missing = self.0.iter().filter(|trace| trace.done.is_none() && trace.created <= cutoff);
        let (of_input, others): (Vec<_>, Vec<_>) = missing.partition(|trace| trace.number.is_some());
        if has_output || !of_input.is_empty() { of_input } else { others }
    }

    /// Returns the longest time after `since` for which a partition's oldest waiting record stayed the same. Unlike
    /// latency, it leaves out the time that working off a backlog takes.
    pub(crate) fn longest_stall(&self, since: Span) -> Span {
        let mut frontiers = BTreeMap::new();
        let has_input = self.0.iter().any(|trace| trace.number.is_some());
        let stall = |trace: &Trace| {
            let frontier = frontiers.entry(trace.partition).or_insert(since);
            let stall = trace.done?.saturating_sub(trace.created.max(*frontier));
            *frontier = trace.done?.max(*frontier);
            Some(stall)
        };
        self.0.iter().filter(|trace| trace.number.is_some() == has_input).filter_map(stall).max().unwrap_or_default()
    }
}

/// Returns whether a topic is still read or written. A process may use topics of its own, which its successor does not
/// know.
fn is_in_use(topic: Topic, ledger: &Ledger, incarnations: &[Incarnation]) -> bool {
    let latest: BTreeMap<usize, usize> =
        incarnations.iter().enumerate().map(|(index, it)| (it.instance, index)).collect();
    let mut fetched = latest.values().filter_map(|index| ledger.processes.get(index)).flat_map(|it| it.fetches.keys());
    let last_write = ledger.acknowledgements.get(&topic).and_then(|times| times.last().copied());
    fetched.any(|partition| partition.topic == topic) || last_write > incarnations.last().map(|it| it.started)
}

#[test]
fn a_stall_excludes_the_start_and_the_time_to_work_off_the_backlog() {
    let trace = |(offset, done): (u64, u64)| Trace {
        number: Some(offset as usize),
        partition: TopicPartition::default(),
        offset,
        created: Span::from_secs(offset),
        done: Some(Span::from_secs(done)),
        duplicates: 0,
        results: Vec::new(),
    };
    let progress = Progress([(0, 50), (60, 60), (61, 91), (62, 101), (63, 111)].map(trace).into());
    assert_eq!(progress.longest_stall(Span::from_secs(55)), Span::from_secs(30));
}
