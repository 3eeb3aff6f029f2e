//! Follows each record that the application has to process.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{Topic, TopicPartition, ValueId};
use faultline_types::time::Span;

use crate::ledger::Ledger;
use crate::ledger::logs::State;
use crate::plan::{Input, Settings};
use crate::supervisor::Incarnation;

/// Fewer records in two outputs may be there by coincidence.
const MIN_JOINT_RECORDS: usize = 5;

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

impl Trace {
    /// Returns whether `read_committed` consumers of an output topic get a result.
    pub(crate) fn has_result_in(&self, topic: Topic) -> bool {
        self.results.iter().any(|(of, _, state)| *of == topic && matches!(state, State::Visible(_)))
    }
}

/// The records of the input topic and of the other topics that a group reads, in the order of their logs.
#[derive(Debug)]
pub(crate) struct Progress(pub(crate) Vec<Trace>);

impl Progress {
    /// Follows the records, of which the built-in feed's were `created` at the given times. If a partition was first fetched
    /// before `free_start`, the records before that position are left out.
    pub(crate) fn measure(
        settings: &Settings,
        ledger: &Ledger,
        incarnations: &[Incarnation],
        created: &[Span],
        free_start: Span,
    ) -> Self {
        let inputs = settings.input.as_ref().map_or(&[][..], |input| &input.topics);
        let with_commits: BTreeSet<Topic> = ledger.committed.keys().map(|partition| partition.topic).collect();
        let others =
            with_commits.iter().copied().filter(|it| !inputs.contains(it) && is_in_use(*it, ledger, incarnations));
        let mut traces = Vec::new();
        for partition in inputs.iter().copied().chain(others).flat_map(|topic| ledger.logs.partitions(topic)) {
            let is_input = inputs.contains(&partition.topic);
            let start = ledger.processes.values().filter_map(|it| it.starts.get(&partition)).min_by_key(|it| it.at);
            let first = start.filter(|start| !is_input || start.at < free_start).map_or(0, |start| start.offset);
            let committed = match with_commits.contains(&partition.topic) {
                true => ledger.committed(partition).unwrap_or(0),
                false => u64::MAX,
            };
            let mut own = Vec::new();
            for entry in ledger.logs.read(partition).into_iter().filter(|entry| entry.offset >= first) {
                let State::Visible(since) = entry.state else { continue };
                let number = ledger.inputs.get(&entry.value).map(|fed| fed.number);
                // The feed's records without an id, such as a table's, need no result.
                if is_input
                    && number.is_none()
                    && !ledger.inputs.is_empty()
                    && !ledger.writes.contains_key(&entry.value)
                {
                    continue;
                }
                let created = number.and_then(|number| created.get(number).copied()).unwrap_or(since);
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
            progress.compare(input, ledger, free_start);
        }
        if free_start == Span::ZERO {
            let skipped = progress.0.iter_mut().filter(|it| it.number.is_some());
            skipped.filter(|it| ledger.is_skipped_by_a_group(it.partition, it.offset)).for_each(|it| it.done = None);
        }
        progress
    }

    /// Looks for the input records in the outputs. A record may have one result in each.
    fn compare(&mut self, input: &Input, ledger: &Ledger, free_start: Span) {
        let outputs = &input.output_topics;
        let mut results: BTreeMap<usize, Vec<_>> = BTreeMap::new();
        for partition in outputs.iter().flat_map(|topic| ledger.logs.partitions(*topic)) {
            for entry in ledger.logs.read(partition) {
                for number in ledger.writes.get(&entry.value).into_iter().flat_map(|write| &write.numbers) {
                    results.entry(*number).or_default().push((partition.topic, entry.value, entry.state));
                }
            }
        }
        // After an unclean election the input itself may have duplicates.
        // A join has the same id in several topics, and one result for all.
        let mut copies: BTreeMap<usize, BTreeMap<Topic, u64>> = BTreeMap::new();
        self.0.retain(|trace| {
            let Some(number) = trace.number else { return true };
            let by_topic = copies.entry(number).or_default();
            let is_first = by_topic.is_empty();
            *by_topic.entry(trace.partition.topic).or_default() += 1;
            is_first
        });
        // The partitions in which all joint topics have begun, or should have.
        let mut started = BTreeSet::new();
        for trace in &mut self.0 {
            let Some(number) = trace.number else { continue };
            trace.results = results.remove(&number).unwrap_or_default();
            let lines = ledger.lines.get(&number).filter(|(_, count)| *count > 0);
            let visible = || {
                trace.results.iter().filter_map(
                    |(topic, _, state)| if let State::Visible(at) = state { Some((*topic, *at)) } else { None },
                )
            };
            let first_in = |topic: &Topic| visible().filter(|(of, _)| of == topic).map(|(_, at)| at).min();
            let in_all = input.joint_topics.iter().map(first_in).collect::<Option<Vec<_>>>();
            if in_all.is_some() || trace.created >= free_start {
                started.insert(trace.partition);
            }
            let counts_alone = |it: &&Topic| !input.joint_topics.contains(it) || !started.contains(&trace.partition);
            let alone = outputs.iter().filter(counts_alone).filter_map(first_in).chain(lines.map(|(at, _)| *at));
            let done = alone.chain(in_all.and_then(|times| times.into_iter().max())).min();
            // The output shows the work of one group. That of any other shows only in its commits.
            let is_shared = ledger.committed.get(&trace.partition).is_some_and(|groups| groups.len() > 1);
            let is_awaited =
                is_shared && ledger.slowest_group(trace.partition).is_some_and(|(_, offset)| offset <= trace.offset);
            let counts = outputs.iter().map(|topic| visible().filter(|(of, _)| of == topic).count() as u64);
            let most = counts.chain(lines.map(|(_, count)| *count)).max().unwrap_or(0);
            trace.duplicates = most.saturating_sub(copies[&number].values().product());
            trace.done = done.filter(|_| !is_awaited);
        }
    }

    /// Returns the output topics that get a result for the same records, if there are several.
    pub(crate) fn joint_topics(&self, outputs: &[Topic]) -> Vec<Topic> {
        let with = |one: &Topic| Vec::from_iter(outputs.iter().copied().filter(|other| self.are_joint(*one, *other)));
        outputs.iter().map(with).filter(|topics| topics.len() > 1).max_by_key(Vec::len).unwrap_or_default()
    }

    /// Compares two outputs, but for the ends of each partition: one may begin late, or lack its last batch.
    fn are_joint(&self, one: Topic, other: Topic) -> bool {
        let is_in_both = |trace: &Trace| trace.has_result_in(one) && trace.has_result_in(other);
        let agrees = |trace: &Trace| trace.has_result_in(one) == trace.has_result_in(other);
        let partition_agrees = |traces: &[Trace]| {
            let ends = traces.iter().position(is_in_both).zip(traces.iter().rposition(is_in_both));
            ends.map_or(traces, |(first, last)| &traces[first..=last]).iter().all(agrees)
        };
        self.0.iter().filter(|trace| is_in_both(trace)).count() >= MIN_JOINT_RECORDS
            && self.0.chunk_by(|a, b| a.partition == b.partition).all(partition_agrees)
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
    let mut fetched =
        ledger.latest.values().filter_map(|index| ledger.processes.get(index)).flat_map(|it| it.fetches.keys());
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

#[test]
fn outputs_are_joint_despite_a_late_start_or_dead_letters_but_not_if_one_is_filtered() {
    // Each word lists the outputs that have a record's result.
    for (records, expected) in [
        ("01 01 01 01 01", &[0, 1][..]),
        ("0 0 01 01 2 01 01 01 0", &[0, 1]),
        ("01 01 0 01 01 01", &[]),
        ("0 1 0 1 0 1 0 1 0 1", &[]),
    ] {
        let result = |digit: u8| (Topic((digit - b'0').into()), ValueId(0), State::Visible(Span::ZERO));
        let trace = |(number, word): (usize, &str)| Trace {
            number: Some(number),
            partition: TopicPartition::default(),
            offset: number as u64,
            created: Span::ZERO,
            done: None,
            duplicates: 0,
            results: word.bytes().map(result).collect(),
        };
        let joint = Progress(records.split(' ').enumerate().map(trace).collect()).joint_topics(&[0, 1, 2].map(Topic));
        assert_eq!(Vec::from_iter(joint.iter().map(|topic| topic.0)), expected, "{records}");
    }
}
