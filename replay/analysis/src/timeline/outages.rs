//! Timeline events for the impact on clients.

use faultline_scenario::deployment::Deployment;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::time::{Instant, Span};

use super::about;
use super::builder::{Entry, OUTAGE};
use super::event::Event;
use crate::impact::{Impact, Stalled, Symptom, WriteStall, by_producer};

/// Offset resets less than this far apart form one event, because a consumer resets its partitions broker by broker.
const RESETS: Span = Span::from_secs(3);

/// Returns the events for each outage, which is a series of overlapping stalls. `stalls` must be sorted by start time.
/// `of` is the number of partitions that producers write to.
pub(super) fn entries(mut stalls: Vec<WriteStall>, of: usize) -> Vec<Entry> {
    stalls.retain(|stall| stall.duration() >= OUTAGE);
    let mut entries = Vec::new();
    let mut rest = &stalls[..];
    while let Some(first) = rest.first() {
        let mut until = first.until;
        let overlaps = |stall: &&WriteStall| {
            let overlaps = stall.from <= until;
            until = if overlaps { until.max(stall.until) } else { until };
            overlaps
        };
        let outage;
        (outage, rest) = rest.split_at(rest.iter().take_while(overlaps).count());
        entries.extend(stalled(outage, of));
        let resumed = outage.iter().filter(|stall| stall.until == until).all(|stall| stall.resumed);
        entries.push((until, until, Event::StallsEnded { resumed }));
    }
    entries
}

/// Returns one event for each set of producers that stalled on equally many partitions for about the same time.
fn stalled(outage: &[WriteStall], of: usize) -> Vec<Entry> {
    let mut alike: ChunkedMap<(usize, String), (Instant, Vec<ProcessId>, Span)> = ChunkedMap::new();
    for (producer, Stalled { from, partitions, longest }) in by_producer(outage) {
        let (at, all, most) = alike.entry((partitions, about(longest))).or_insert((from, Vec::new(), longest));
        (*at, *most) = ((*at).min(from), (*most).max(longest));
        all.push(producer);
    }
    let entry = |((partitions, _), (at, producers, longest))| {
        (at, at, Event::WritesStalled { producers, partitions, of, longest })
    };
    alike.into_iter().map(entry).collect()
}

/// Returns the events that can be derived only from the finished [`Impact`], each with its cluster.
pub(super) fn of_impact(impact: &Impact, deployment: &Deployment) -> Vec<(ClusterId, Instant, Event)> {
    let mut events = super::transactions::events(&impact.transactions);
    for period in &impact.no_producer {
        events.push((period.cluster, period.from, Event::NoProducer { duration: period.until - period.from }));
    }
    for stall in &impact.metadata_stalls {
        let event =
            Event::MetadataStalled { duration: stall.until - stall.from, failed_elections: stall.failed_elections };
        events.push((stall.cluster, stall.from, event));
    }
    let mut skips: Vec<_> = impact.skips.iter().collect();
    skips.sort_by_key(|skip| (skip.cluster, &skip.reader, skip.cause, skip.at));
    let is_same = |a: &&crate::impact::Skip, b: &&crate::impact::Skip| {
        (a.cluster, &a.reader, a.cause) == (b.cluster, &b.reader, b.cause) && b.at - a.at <= RESETS
    };
    for skips in skips.chunk_by(is_same) {
        let first = skips[0];
        let records = skips.iter().map(|skip| skip.records).sum();
        let partitions = skips.iter().map(|skip| skip.partition).collect::<ChunkedSet<_>>().len();
        let event =
            Event::RecordsSkipped { reader: first.reader.name(deployment), records, partitions, cause: first.cause };
        events.push((first.cluster, first.at, event));
    }
    let mut shown = ChunkedSet::new();
    // Duplicates are counted in the final logs, so their cause has no time to place it on the timeline.
    // Failed transactions have lines of their own.
    let has_moment =
        |explains| !matches!(explains, Symptom::Duplicates | Symptom::FailedTransactions | Symptom::FatalProducerError);
    for cause in impact
        .causes
        .iter()
        .filter(|it| has_moment(it.explains) && (it.duration == Span::ZERO || it.duration >= OUTAGE))
    {
        if shown.insert((cause.cluster, cause.id)) {
            events.push((cause.cluster, cause.at, Event::Cause { id: cause.id, text: cause.text.as_str().into() }));
        }
    }
    events
}

#[cfg(test)]
mod tests {
    use faultline_types::id::{Topic, TopicPartition};

    use super::super::builder::lines;
    use super::super::names::Names;
    use super::*;

    /// Returns the lines of a one-minute run with three partitions. Each stall is (producer, partition, start, optional
    /// end), with times in ms.
    fn text(stalls: &[(u16, u16, u64, Option<u64>)]) -> Vec<(u64, String)> {
        let at = |ms| Instant::ZERO + Span::from_ms(ms);
        let stall = |&(producer, partition, from, until): &(u16, u16, u64, Option<u64>)| WriteStall {
            producer: ProcessId(producer),
            partition: TopicPartition { topic: Topic(0), partition },
            from: at(from),
            until: at(until.unwrap_or(60_000)),
            resumed: until.is_some(),
            causes: Vec::new(),
        };
        let names = Names::new(["near", "far"].map(str::to_owned));
        lines(entries(stalls.iter().map(stall).collect(), 3), &names).map(|line| (line.at.as_ms(), line.text)).collect()
    }

    fn line(ms: u64, text: &str) -> (u64, String) {
        (ms, text.to_owned())
    }

    const RESUMED: &str = "all running producers can write to all partitions again";

    #[test]
    fn writes_have_not_resumed_while_another_partition_has_just_stalled() {
        let lines = text(&[(0, 0, 10_000, Some(29_000)), (0, 1, 28_500, Some(40_250))]);
        assert_eq!(
            lines,
            [line(10_000, "near cannot write to 2 of 3 partitions, for up to 19 s"), line(40_250, RESUMED)]
        );
    }

    #[test]
    fn outages_with_a_gap_between_them_are_separate() {
        let lines = text(&[
            (0, 0, 10_000, Some(20_000)),
            (0, 1, 21_000, None),
            (0, 0, 30_000, Some(35_000)),
            (0, 2, 59_000, None),
        ]);
        let expected = [
            line(10_000, "near cannot write to 1 of 3 partitions, for up to 10 s"),
            line(20_000, RESUMED),
            line(21_000, "near cannot write to 1 of 3 partitions, for up to 39 s"),
            line(60_000, "writes had not resumed when the producers stopped"),
        ];
        assert_eq!(lines, expected);
    }

    #[test]
    fn a_partition_that_stalls_only_briefly_is_not_counted_with_the_long_stall() {
        let lines = text(&[(0, 0, 10_000, Some(50_000)), (0, 1, 49_000, Some(53_000))]);
        assert_eq!(lines[0], line(10_000, "near cannot write to 1 of 3 partitions, for up to 40 s"));
    }

    #[test]
    fn producers_that_suffer_alike_share_a_line() {
        let lines = text(&[(0, 0, 10_000, Some(50_000)), (1, 1, 10_100, Some(50_000))]);
        assert_eq!(lines[0], line(10_000, "near, far cannot write to 1 of 3 partitions, for up to 40 s"));
    }
}
