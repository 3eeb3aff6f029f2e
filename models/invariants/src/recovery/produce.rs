//! L-PRODUCE: every partition accepts writes. The workload sends to each partition at a known interval, and the
//! condition is unmet after three intervals without an acknowledgement. The invariant does not apply if the interval
//! exceeds the length of the run.
//!
//! The condition is also unmet for a producer whose send failed or timed out, until the partition acknowledges another
//! record from that producer. Successful sends of other producers do not change that.
//!
//! A partition that was added during the run, or that gets records at no fixed interval, counts only while it has a
//! send after its last acknowledgement.

use std::collections::BTreeMap;

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::config::ProcessKind;
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; Vanlightly/kafka-tlaplus, EventuallyWriteIsAcceptedOrRejected";

/// The time of each partition's last acknowledgement.
#[derive(Clone, Debug)]
pub(crate) struct Produce {
    acknowledged: Vec<Option<Instant>>,
    /// Per partition, the time of the first send after the last acknowledgement.
    waiting: Vec<Option<Instant>>,
    /// Per partition, the time of the first send and the number of sends.
    sent: Vec<Option<(Instant, u64)>>,
    /// Producers that have had no acknowledgement from a partition since a failed send, each with the time of its next
    /// send to that partition.
    failing: BTreeMap<(ProcessId, usize), Option<Instant>>,
    /// The time at which the producers stopped. No acknowledgements are expected after it.
    stopped: Option<Instant>,
}

impl Produce {
    pub(crate) fn new(partitions: usize) -> Self {
        Self {
            acknowledged: vec![None; partitions],
            waiting: vec![None; partitions],
            sent: vec![None; partitions],
            failing: BTreeMap::new(),
            stopped: None,
        }
    }

    pub(crate) fn add_partition(&mut self) {
        self.acknowledged.push(None);
        self.waiting.push(None);
        self.sent.push(None);
    }

    /// Returns the time of the first send to a partition, and the number of sends.
    pub(crate) fn sent(&self, partition: usize) -> Option<(Instant, u64)> {
        self.sent[partition]
    }

    pub(crate) fn on_send(&mut self, producer: ProcessId, partition: usize, at: Instant) {
        self.waiting[partition].get_or_insert(at);
        self.sent[partition].get_or_insert((at, 0)).1 += 1;
        if let Some(since) = self.failing.get_mut(&(producer, partition)) {
            since.get_or_insert(at);
        }
    }

    pub(crate) fn on_ack(&mut self, producer: ProcessId, partition: usize, at: Instant) {
        (self.acknowledged[partition], self.waiting[partition]) = (Some(at), None);
        self.failing.remove(&(producer, partition));
    }

    pub(crate) fn on_unacknowledged(&mut self, producer: ProcessId, partition: usize) {
        self.failing.entry((producer, partition)).or_default();
    }

    pub(crate) fn on_down(&mut self, process: ProcessId) {
        self.failing.retain(|(producer, _), _| *producer != process);
    }

    pub(crate) fn producers_stop(&mut self, at: Instant) {
        self.stopped = Some(at);
    }

    /// Returns the longest-pending condition. It began with the last acknowledgement.
    pub(crate) fn oldest(&self, views: Views<'_>) -> Option<(Instant, String)> {
        let limit = views.roster.config.produce_interval? * INTERVALS;
        if views.roster.are_all_lost(ProcessKind::Producer) {
            return None;
        }
        let now = self.stopped.map_or(views.at, |stopped| stopped.min(views.at));
        let is_late = |last: Instant| last + limit < now;
        let is_regular = |partition: usize| {
            !views.roster.is_added(partition)
                && views.roster.config.is_written_regularly(views.roster.name(partition).topic)
        };
        // The workload does not write to internal topics.
        let probed =
            |partition: &usize| !views.roster.name(*partition).topic.is_internal() && views.store.is_live(*partition);
        let late = (0..self.acknowledged.len()).filter(probed).filter_map(|partition| {
            let last = match is_regular(partition) {
                true => self.acknowledged[partition].unwrap_or(Instant::ZERO),
                false => self.waiting[partition]?,
            };
            is_late(last).then_some((last, partition))
        });
        // A transform writes to a partition only while it is assigned the matching input.
        let is_transform = |id: ProcessId| {
            views.roster.config.processes.get(usize::from(id.0)).is_some_and(|it| it.kind == ProcessKind::Consumer)
        };
        let failing = self.failing.iter().filter(|((producer, _), _)| !is_transform(*producer));
        let failing = failing.filter_map(|((producer, partition), since)| {
            let since =
                since.filter(|since| is_late(*since) && probed(partition) && !views.roster.is_lost(*producer))?;
            Some((since, *partition, views.roster.process_name(*producer)))
        });
        let waits = late.min().map(|(since, partition)| (since, partition, "producers are waiting".to_owned()));
        let waits = waits.into_iter().chain(failing.map(|(since, at, who)| (since, at, format!("{who} is waiting"))));
        let (since, partition, who) = waits.min()?;
        let name = views.roster.name(partition);
        let state = views.partition_state(partition);
        Some((since, format!("{who} for an acknowledgement from {name}: {state}")))
    }
}

const INTERVALS: u64 = 3; // One send may hit a leader change, and a batch may linger.
