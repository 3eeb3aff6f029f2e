//! Recovery time (RTO), derived from the write stalls and client downtime of a run's [`Impact`].
//!
//! The impact reports the worst producer. Service is restored earlier: as soon as every partition accepts writes from
//! some producer, in any cluster.

use std::collections::BTreeMap;

use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::Impact;

/// Writes must continue for this long to count as recovered.
const SUSTAINED: Span = Span::from_secs(30);

/// A period without writes is an outage only if it is longer than this.
const TOLERATED: Span = Span::from_secs(3);

/// Start and end of a period.
type Period = (Instant, Instant);

/// Periods in which no producer could write to a partition.
#[derive(Clone, Debug)]
pub struct Outages {
    /// One list per partition, in order of time.
    partitions: Vec<Vec<Period>>,
    /// Minimum time that writes must continue between two periods for the outage to count as ended.
    sustained: Span,
    end: Instant,
}

impl Outages {
    /// Finds the outages of a run that ended at `end`. `started` holds the first start time of each producer that ever
    /// ran. `pause` is the time between two sends of one producer to one partition.
    pub fn new(impact: &Impact, started: &BTreeMap<ProcessId, Instant>, pause: Span, end: Instant) -> Self {
        let down = impact.client_downtime.iter().filter(|period| started.contains_key(&period.client));
        let not_started = started.values().map(|at| (Instant::ZERO, *at));
        let absent: Vec<Period> = down.map(|period| (period.from, period.until)).chain(not_started).collect();
        let mut stalls: BTreeMap<TopicPartition, Vec<Period>> = BTreeMap::new();
        for stall in &impact.write_stalls {
            stalls.entry(stall.partition).or_default().push((stall.from, stall.until));
        }
        // The empty list stands for the partitions that never stalled.
        let partitions = stalls.into_values().chain([Vec::new()]);
        let partitions = partitions.map(|stalls| covered(stalls.iter().chain(&absent), started.len())).collect();
        // Add `pause`, because a stall becomes visible only at the producer's next send.
        Self { partitions, sustained: SUSTAINED + pause, end }
    }

    /// Returns the time from `since` until every partition has recovered; `None` if one never did.
    pub fn recovery_time(&self, since: Instant) -> Option<Span> {
        let recovered = |periods: &Vec<Period>| {
            let chain =
                |at: Instant, (from, until): &Period| if *from < at + self.sustained { at.max(*until) } else { at };
            periods.iter().fold(since, chain)
        };
        let last = self.partitions.iter().map(recovered).max()?;
        (last < self.end).then(|| last - since)
    }
}

/// Returns the periods longer than [`TOLERATED`] in which at least `count` of the given periods overlap.
fn covered<'a>(periods: impl Iterator<Item = &'a Period>, count: usize) -> Vec<Period> {
    let mut changes: BTreeMap<Instant, isize> = BTreeMap::new();
    for (from, until) in periods {
        *changes.entry(*from).or_default() += 1;
        *changes.entry(*until).or_default() -= 1;
    }
    let mut depth = 0;
    let mut found = Vec::<Period>::new();
    for ((from, change), until) in changes.iter().zip(changes.keys().skip(1)) {
        depth += change;
        match found.last_mut() {
            _ if depth.unsigned_abs() < count => {}
            Some((_, end)) if end == from => *end = *until,
            _ => found.push((*from, *until)),
        }
    }
    found.retain(|(from, until)| *until - *from > TOLERATED);
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: u64) -> Instant {
        Instant::ZERO + Span::from_secs(second)
    }

    fn periods(list: &[(u64, u64)]) -> Vec<Period> {
        list.iter().map(|(from, until)| (at(*from), at(*until))).collect()
    }

    #[test]
    fn a_partition_is_available_while_one_producer_can_write() {
        assert_eq!(covered(periods(&[(60, 180), (61, 90)]).iter(), 2), periods(&[(61, 90)]));
    }

    #[test]
    fn a_partition_has_recovered_once_writes_continue() {
        let rto = |list: &[(u64, u64)]| {
            let outages = Outages { partitions: vec![periods(list)], sustained: SUSTAINED, end: at(200) };
            outages.recovery_time(at(60)).map(|span| span.as_ms() / 1_000)
        };
        assert_eq!(rto(&[(0, 5)]), Some(0), "the disaster caused no outage");
        assert_eq!(rto(&[(60, 90)]), Some(30));
        assert_eq!(rto(&[(60, 70), (80, 90)]), Some(30), "ten seconds of writes are no recovery");
        assert_eq!(rto(&[(60, 70), (120, 150)]), Some(10), "a later outage is a separate incident");
        assert_eq!(rto(&[(60, 200)]), None);
        assert_eq!(rto(&[(60, 190), (195, 200)]), None);
    }
}
