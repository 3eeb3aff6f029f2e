//! When partitions leave writes without an answer, and when all of them answer again.

use std::collections::BTreeMap;

use models::id::TopicPartition;
use models::observation::{Observation, Observed};
use models::time::{Instant, Span};

use super::timeline::{Line, OUTAGE};
use crate::verdict::sends::Waiting;

/// A healthy cluster answers sooner than this.
const ANSWERED: Span = Span::from_secs(1);

/// Collects the outages of a run.
#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    /// Of each partition that is written to.
    waiting: BTreeMap<TopicPartition, Waiting>,
    silences: Vec<Silence>,
    /// When faults began.
    struck: Vec<Instant>,
    /// When producers stopped waiting.
    stopped: Option<Instant>,
}

/// A partition has acknowledged nothing for [`OUTAGE`] or longer.
#[derive(Clone, Copy, Debug)]
struct Silence {
    partition: TopicPartition,
    from: Instant,
    /// `None` if it lasted to the end.
    until: Option<Instant>,
}

/// Silences that overlap.
#[derive(Clone, Debug)]
struct Outage {
    /// Each with the beginning of its first silence.
    partitions: BTreeMap<TopicPartition, Instant>,
    from: Instant,
    until: Option<Instant>,
}

impl Outages {
    /// Takes an observation.
    pub(super) fn observe(&mut self, seen: &Observed) {
        match seen.what {
            _ if self.stopped.is_some() => {}
            Observation::FaultBegin { .. } => self.struck.push(seen.at),
            Observation::LastRead => self.stopped = Some(seen.at),
            Observation::Send { partition, .. } => self.waiting.entry(partition).or_default().sent(seen.at),
            Observation::SendOk { partition, .. } => {
                let waiting = self.waiting.entry(partition).or_default();
                if let Some(from) = waiting.since().filter(|from| seen.at.since(*from) >= OUTAGE) {
                    self.silences.push(Silence { partition, from, until: Some(seen.at) });
                }
                waiting.ends(seen.at);
            }
            _ => {}
        }
    }

    /// Two lines for each outage of a run that ends `now`.
    pub(super) fn finish(self, now: Instant) -> Vec<Line> {
        let end = self.stopped.unwrap_or(now);
        let lasting = self.waiting.iter().filter_map(|(partition, waiting)| {
            let from = waiting.since().filter(|from| end.since(*from) >= OUTAGE)?;
            Some(Silence { partition: *partition, from, until: None })
        });
        let line = |at, text| Line { at, until: at, topic: "clients", text };
        let tell = |outage: Outage| {
            // What was under way when a fault began is left without an answer by it.
            let caused = |struck: &&Instant| **struck > outage.from && struck.since(outage.from) < ANSWERED;
            let began = *self.struck.iter().find(caused).unwrap_or(&outage.from);
            let later = outage.partitions.values().filter(|from| from.since(outage.from) >= OUTAGE).count();
            let (count, of) = (outage.partitions.len() - later, self.waiting.len());
            let more = if later == 0 { String::new() } else { format!(", later to {later} more") };
            let first = format!("from here on writes to {count} of {of} partitions are left without an answer{more}");
            let last = match outage.until {
                Some(back) => line(back, format!("every partition takes writes again, after {}", back - began)),
                None => line(end, format!("writes have not come back everywhere, after {}", end - began)),
            };
            [line(began, first), last]
        };
        merged(self.silences.iter().copied().chain(lasting).collect()).into_iter().flat_map(tell).collect()
    }
}

/// The outages that `silences` make up, in the order of time.
fn merged(mut silences: Vec<Silence>) -> Vec<Outage> {
    silences.sort_by_key(|silence| silence.from);
    let mut outages: Vec<Outage> = Vec::new();
    for Silence { partition, from, until } in silences {
        match outages.last_mut().filter(|open| open.until.is_none_or(|back| from <= back)) {
            Some(open) => {
                open.partitions.entry(partition).or_insert(from);
                open.until = open.until.zip(until).map(|(one, other)| one.max(other));
            }
            None => outages.push(Outage { partitions: BTreeMap::from([(partition, from)]), from, until }),
        }
    }
    outages
}

#[cfg(test)]
mod tests {
    use models::id::Topic;

    use super::*;

    /// The lines of a run of a minute with three partitions, in which one is silent from, and until, these ms.
    fn told(silences: &[(u16, u64, Option<u64>)]) -> Vec<(u64, String)> {
        let at = |ms| Instant::ZERO + Span::from_ms(ms);
        let id = |partition| TopicPartition { topic: Topic(0), partition };
        let mut outages =
            Outages { waiting: (0..3).map(|n| (id(n), Waiting::default())).collect(), ..Outages::default() };
        for (partition, from, until) in silences.iter().map(|(n, from, until)| (id(*n), at(*from), until.map(at))) {
            match until {
                Some(_) => outages.silences.push(Silence { partition, from, until }),
                None => outages.waiting.entry(partition).or_default().sent(from),
            }
        }
        outages.finish(at(60_000)).into_iter().map(|line| (line.at.since(Instant::ZERO).as_ms(), line.text)).collect()
    }

    fn begins(ms: u64, more: &str) -> (u64, String) {
        (ms, format!("from here on writes to 1 of 3 partitions are left without an answer{more}"))
    }

    #[test]
    fn writes_are_not_back_while_another_partition_has_just_fallen_silent() {
        let back = (40_250, "every partition takes writes again, after 30.250 s".to_owned());
        assert_eq!(
            told(&[(0, 10_000, Some(29_000)), (1, 28_500, Some(40_250))]),
            [begins(10_000, ", later to 1 more"), back]
        );
    }

    #[test]
    fn outages_with_a_time_between_them_are_told_apart() {
        let back = (20_000, "every partition takes writes again, after 10.000 s".to_owned());
        let never = (60_000, "writes have not come back everywhere, after 39.000 s".to_owned());
        let lines = told(&[(0, 10_000, Some(20_000)), (1, 21_000, None), (0, 30_000, Some(35_000)), (2, 59_000, None)]);
        assert_eq!(lines, [begins(10_000, ""), back, begins(21_000, ", later to 1 more"), never]);
    }
}
