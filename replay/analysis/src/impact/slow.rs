//! Periods in which most of a producer's writes are slow. Late but steady acknowledgements make no long stall.

use std::cmp::Reverse;

use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::by_client::ByClient;
use super::{Recorder, STALL, batching};

/// A period in which most of a producer's records were not acknowledged within [`STALL`] beyond its `linger.ms`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlowWrites {
    /// The producer.
    pub producer: ProcessId,
    /// The partition, if only its records are counted.
    pub partition: Option<TopicPartition>,
    /// Length of the period, in whole seconds.
    pub duration: Span,
}

impl SlowWrites {
    /// Returns the longest period so far. Ties go to the first producer.
    pub fn longest(recorder: &Recorder) -> Option<Self> {
        Self::longest_among(
            recorder.promptness.by_producer.iter().map(|(producer, seconds)| (*producer, None, seconds)),
        )
    }

    /// Returns the longest period of any one partition, which the producer's other partitions may outnumber.
    pub fn longest_of_partition(recorder: &Recorder) -> Option<Self> {
        let series = recorder.promptness.by_partition.iter();
        Self::longest_among(series.map(|((producer, partition), seconds)| (producer, Some(partition), seconds)))
    }

    fn longest_among<'a>(
        series: impl Iterator<Item = (ProcessId, Option<TopicPartition>, &'a Vec<Second>)>,
    ) -> Option<Self> {
        let periods = series.map(|(producer, partition, seconds)| Self {
            producer,
            partition,
            duration: longest_period(seconds),
        });
        periods.min_by_key(|it| Reverse(it.duration)).filter(|it| it.duration > Span::ZERO)
    }
}

/// A real producer that sends nothing for this long, beyond its wait for the last record, is idle and not slow.
const IDLE: Span = Span::from_secs(5);

/// Counts each producer's records by the second in which they were sent.
#[derive(Clone, Debug)]
pub(super) struct Promptness {
    start: Instant,
    lingers: ChunkedMap<ProcessId, Span>,
    /// The latency of each real client's last acknowledgement.
    real_latencies: ChunkedMap<ProcessId, Span>,
    /// The seconds with a send, in order. Each record counts twice: for its producer as a whole, and for its partition.
    by_producer: ChunkedMap<ProcessId, Vec<Second>>,
    by_partition: ByClient<ProcessId, Vec<Second>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Second {
    /// Seconds since the start of the run.
    number: u32,
    sent: u32,
    prompt: u32,
    /// Whether the producer exited, was paused or was idle before the next second with a send.
    is_interrupted: bool,
}

impl Promptness {
    pub(super) fn new(deployment: &Deployment, start: Instant) -> Self {
        Self {
            start,
            lingers: batching::lingers(deployment),
            real_latencies: deployment
                .processes
                .iter()
                .filter(|it| it.kind == ProcessKind::Application)
                .map(|it| (it.id, Span::ZERO))
                .collect(),
            by_producer: ChunkedMap::new(),
            by_partition: ByClient::default(),
        }
    }

    fn series(&mut self, producer: ProcessId, partition: TopicPartition) -> [&mut Vec<Second>; 2] {
        [self.by_producer.entry(producer).or_default(), self.by_partition.get_or_default((producer, partition))]
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        let number = |at: Instant| (at.as_ms() / 1_000) as u32;
        match seen.what {
            Observation::Send { partition, .. } if seen.at >= self.start => {
                let idle_before =
                    self.real_latencies.get(&seen.process).map(|latency| number(seen.at - *latency - IDLE));
                for seconds in self.series(seen.process, partition) {
                    if let Some(last) = seconds.last_mut().filter(|last| Some(last.number) < idle_before) {
                        last.is_interrupted = true;
                    }
                    match seconds.last_mut() {
                        Some(last) if last.number >= number(seen.at) => last.sent += 1,
                        _ => seconds.push(Second { number: number(seen.at), sent: 1, ..Second::default() }),
                    }
                }
            }
            Observation::SendOk { partition, latency, .. } if seen.at >= self.start + latency => {
                let limit = STALL + self.lingers.get(&seen.process).copied().unwrap_or_default();
                self.real_latencies.entry(seen.process).and_modify(|last| *last = latency);
                let sent = number(seen.at - latency);
                for seconds in self.series(seen.process, partition) {
                    if let Some(second) = seconds.iter_mut().rfind(|second| second.number <= sent) {
                        second.prompt += u32::from(latency <= limit);
                    }
                }
            }
            Observation::Down { .. } | Observation::Pause => {
                let own = self.by_partition.of(seen.process).chain(self.by_producer.get_mut(&seen.process));
                for second in own.filter_map(|seconds| seconds.last_mut()) {
                    second.is_interrupted = true;
                }
            }
            _ => {}
        }
    }
}

impl Second {
    /// Returns the share of slow records minus that of prompt ones, in thousandths. Shares keep a burst from
    /// outweighing the seconds around it.
    fn excess(self) -> i64 {
        1_000 - 2_000 * i64::from(self.prompt.min(self.sent)) / i64::from(self.sent)
    }
}

/// Returns the longest period in which slow records are the majority of every prefix and suffix. A respite thus ends a
/// period only if it outweighs the slowness on one of its sides, and a single stall gets its own length.
fn longest_period(seconds: &[Second]) -> Span {
    // Ruzzo and Tompa's maximal scoring subsequences: the first second, and the running total before and after each.
    let mut periods: Vec<(u32, i64, i64)> = Vec::new();
    let mut total = 0;
    let mut longest = 0;
    for (index, second) in seconds.iter().enumerate() {
        let number = second.number;
        let mut first = number;
        let mut before = total;
        total += second.excess();
        if total > before {
            while let Some(&(earlier, low, high)) = periods.last() {
                if low < before {
                    if high >= total {
                        break;
                    }
                    (first, before) = (earlier, low);
                }
                periods.pop();
            }
            periods.push((first, before, total));
            longest = longest.max(number + 1 - first);
        }
        if second.is_interrupted && seconds.get(index + 1).is_none_or(|next| next.number > number + 1) {
            periods.clear();
        }
    }
    Span::from_secs(longest.into())
}

#[test]
fn a_period_spans_short_respites_but_no_downtime() {
    // One character a second: slow, prompt, idle, or slow and then stopped.
    for (history, expected) in [
        ("....", 0),
        ("..SSSS....", 4),
        ("SSS.SSS", 7),
        ("SSSS..S", 4),
        ("SSSSS....SS.SS.SS", 8),
        ("S  S", 4),
        ("SX  S", 2),
    ] {
        let second =
            |(number, kind)| Second { number, sent: 1, prompt: u32::from(kind == '.'), is_interrupted: kind == 'X' };
        let seconds = (0..).zip(history.chars()).filter(|(_, kind)| *kind != ' ').map(second);
        assert_eq!(longest_period(&seconds.collect::<Vec<_>>()), Span::from_secs(expected), "{history}");
    }
}
