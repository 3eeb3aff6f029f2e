//! L-FULLY-REPLICATED: every replica has all records that were committed a short while ago, including those
//! acknowledged with `acks=all`.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::{Instant, Span};

use crate::recovery::conditions::{Conditions, Subject};
use crate::views::records::Records;
use crate::views::{ObservedState, Views};

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus";

/// Time that an observer gets to copy a committed record. Commits do not wait for it.
const OBSERVER_DELAY: Span = Span::from_secs(3);

/// Each partition's `TrueHW` (the end of its committed log) at the last sample. Records committed since then may still
/// be in flight.
#[derive(Clone, Debug)]
pub(crate) struct FullyReplicated {
    committed: Vec<u64>,
    /// The same at two earlier samples that are at least [`OBSERVER_DELAY`] apart, the older first.
    earlier: [Vec<u64>; 2],
    /// The time of the newer one.
    earlier_at: Instant,
    /// The partitions with a replica that lagged at the last sample. The backlog is empty at a partition's first such
    /// sample, because most lags end by the next one.
    lagging: ChunkedMap<usize, Backlog>,
}

/// The times of acknowledgement of a partition's last records. Finding them takes a scan of all its records, which must
/// not be repeated at every sample of a long catch-up. Later acknowledgements change none of these times.
#[derive(Clone, Debug, Default)]
struct Backlog {
    /// The lowest offset that it covers.
    from: u64,
    /// Ascending offsets, each with the first acknowledgement of any record from there on.
    times: Arc<[(u64, Instant)]>,
}

impl Backlog {
    fn new(acknowledged: impl Iterator<Item = (u64, Instant)>, from: u64) -> Self {
        let mut times = Vec::from_iter(acknowledged.filter(|(offset, _)| *offset >= from));
        times.sort_unstable();
        let mut first = Instant::MAX;
        for (_, at) in times.iter_mut().rev() {
            first = first.min(*at);
            *at = first;
        }
        Self { from, times: times.into() }
    }

    fn scan(records: &Records, from: u64) -> Self {
        Self::new(records.acknowledged().filter_map(|(.., ack)| Some((ack.offset?, ack.at))), from)
    }

    /// Returns the time of the first acknowledgement of a record from `offset` on, if the backlog has one.
    fn acknowledged_from(&self, offset: u64) -> Option<Instant> {
        if offset < self.from {
            return None;
        }
        Some(self.times.get(self.times.partition_point(|(other, _)| *other < offset))?.1)
    }
}

impl FullyReplicated {
    pub(crate) fn new(partitions: usize) -> Self {
        let zeros = || vec![0; partitions];
        Self { committed: zeros(), earlier: [zeros(), zeros()], earlier_at: Instant::ZERO, lagging: ChunkedMap::new() }
    }

    pub(crate) fn add_partition(&mut self) {
        self.committed.push(0);
        self.earlier.iter_mut().for_each(|sample| sample.push(0));
    }

    /// Samples `TrueHW`. Call periodically, after `unmet`.
    pub(crate) fn look(&mut self, records: &SharedVec<Records>, views: Views<'_>) {
        let mut lagging = ChunkedMap::new();
        for partition in views.store.live_partitions().filter(|partition| self.committed[*partition] > 0) {
            let offsets = Vec::from_iter(self.missing(partition, views).map(|(_, offset)| offset));
            let Some(lowest) = offsets.iter().min() else { continue };
            let backlog = match self.lagging.get(&partition) {
                None => Backlog::default(),
                Some(known) if offsets.iter().all(|offset| known.acknowledged_from(*offset).is_some()) => known.clone(),
                Some(_) => Backlog::scan(&records[partition], *lowest),
            };
            lagging.insert(partition, backlog);
        }
        self.lagging = lagging;
        if views.at >= self.earlier_at + OBSERVER_DELAY {
            self.earlier.swap(0, 1);
            self.earlier[1].copy_from_slice(&self.committed);
            self.earlier_at = views.at;
        }
        for (partition, committed) in self.committed.iter_mut().enumerate() {
            *committed = views.logs.committed(partition).true_hw();
        }
    }

    /// Reports the replicas that lack records. Each counts from the acknowledgement of its first missing record, or
    /// from now if no missing record was acknowledged.
    pub(crate) fn unmet(&self, records: &SharedVec<Records>, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for partition in views.store.live_partitions().filter(|partition| self.committed[*partition] > 0) {
            for (broker, offset) in self.missing(partition, views) {
                let known = self.lagging.get(&partition).and_then(|backlog| backlog.acknowledged_from(offset));
                let since = known.or_else(|| Backlog::scan(&records[partition], offset).acknowledged_from(offset));
                let (id, process) = views.roster.brokers[broker];
                unmet.add(since.unwrap_or(views.at), Subject::Follower(partition, process), || {
                    let name = views.roster.name(partition);
                    let state = views.partition_state(partition);
                    format!("broker {id} lacks the records of {name} from offset {offset}: {state}")
                });
            }
        }
    }

    /// Returns the number of records that the replicas lack.
    pub(crate) fn backlog(&self, views: Views<'_>) -> u64 {
        let of = |partition| {
            self.missing(partition, views).map(move |(_, offset)| self.committed[partition].saturating_sub(offset))
        };
        views.store.live_partitions().filter(|partition| self.committed[*partition] > 0).flat_map(of).sum()
    }

    /// Returns the replicas that lack committed records, each with its first missing offset.
    fn missing<'a>(&'a self, partition: usize, views: Views<'a>) -> impl Iterator<Item = (usize, u64)> + 'a {
        let ObservedState { roster, store, logs, .. } = views.seen;
        let stored = store.partition(partition).map(|state| &state.isr[..]);
        let replicas = store.replicas(partition).or(stored).unwrap_or_default();
        let observers = roster.preset.observers(roster.name(partition).topic, replicas);
        let true_hw = logs.committed(partition).true_hw();
        replicas.iter().filter(move |id| !roster.is_replica_lost(partition, **id)).filter_map(move |id| {
            let sampled = if observers.contains(id) { &self.earlier[0] } else { &self.committed };
            let wanted = sampled[partition].min(true_hw);
            let broker = roster.broker_number(*id).filter(|b| roster.wanted(roster.brokers[*b].1))?;
            let leo = logs.replica(broker, partition).leo();
            // Where all replicas have the same other records, the committed ones are lost. R-NO-GLOBAL-LOSS reports that,
            // and nothing is left to replicate.
            let digest = |broker| logs.replica(broker, partition).digest(wanted);
            let is_unanimous =
                || replicas.iter().all(|id| roster.broker_number(*id).and_then(digest) == digest(broker));
            let lacks = leo < wanted || logs.agrees(broker, partition, wanted) == Some(false) && !is_unanimous();
            lacks.then(|| (broker, logs.divergence_offset(broker, partition).min(leo)))
        })
    }
}

#[test]
fn a_backlog_answers_like_a_scan_although_records_are_acknowledged_out_of_order() {
    let acknowledged =
        [(7, 5), (2, 1), (4, 9), (5, 3), (7, 8)].map(|(offset, at)| (offset, Instant::ZERO + Span::from_secs(at)));
    let backlog = Backlog::new(acknowledged.into_iter(), 3);
    for from in 3..10 {
        let scanned = acknowledged.iter().filter(|(offset, _)| *offset >= from).map(|(_, at)| *at).min();
        assert_eq!(backlog.acknowledged_from(from), scanned, "{from}");
    }
    assert_eq!(backlog.acknowledged_from(2), None);
}
