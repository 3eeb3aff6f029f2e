//! L-PRODUCE: every partition accepts writes. The workload sends to each partition at a known interval, and the
//! condition is unmet after three intervals without an acknowledgement. If the interval is long, a single send that is
//! overdue makes it unmet sooner.
//!
//! The condition is also unmet for a producer whose send failed or timed out, until the partition acknowledges another
//! record from that producer. Successful sends of other producers do not change that.
//!
//! A partition that was added during the run, or that gets records at no fixed interval, counts only while it has a
//! send after its last acknowledgement.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use crate::config::ProcessKind;
use crate::recovery::conditions::{Conditions, Subject};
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
    failing: ChunkedMap<(ProcessId, usize), Option<Instant>>,
    /// Per partition, the time and producer of the first send since any send last had a result.
    pending: Vec<Option<(Instant, ProcessId)>>,
    /// Time after which such a send is overdue, if known.
    pub(crate) send_limit: Option<Span>,
    /// Per partition, the processes that have sent to it.
    writers: Vec<Vec<ProcessId>>,
    /// The last time that each producer was blocked in `send()`.
    blocked: ChunkedMap<ProcessId, Instant>,
    /// The time at which the producers stopped. No acknowledgements are expected after it.
    stopped: Option<Instant>,
    /// The applications that have stopped after a fatal error.
    failed: Vec<ProcessId>,
    /// Whether clients have been sent to another cluster. A producer that is down may then be running there.
    is_redirected: bool,
}

impl Produce {
    pub(crate) fn new(partitions: usize) -> Self {
        Self {
            acknowledged: vec![None; partitions],
            waiting: vec![None; partitions],
            sent: vec![None; partitions],
            failing: ChunkedMap::new(),
            pending: vec![None; partitions],
            send_limit: None,
            writers: vec![Vec::new(); partitions],
            blocked: ChunkedMap::new(),
            stopped: None,
            failed: Vec::new(),
            is_redirected: false,
        }
    }

    pub(crate) fn add_partition(&mut self) {
        self.acknowledged.push(None);
        self.waiting.push(None);
        self.sent.push(None);
        self.pending.push(None);
        self.writers.push(Vec::new());
    }

    /// Returns the time of the first send to a partition, and the number of sends.
    pub(crate) fn sent(&self, partition: usize) -> Option<(Instant, u64)> {
        self.sent[partition]
    }

    /// Returns the processes that have sent to a partition.
    pub(crate) fn writers(&self, partition: usize) -> &[ProcessId] {
        &self.writers[partition]
    }

    /// Returns whether a producer's writes to a partition are only held up: since `since`, the partition has
    /// acknowledged a record or the producer has been blocked in `send()`.
    pub(crate) fn is_held_up(&self, producer: ProcessId, partition: usize, since: Instant) -> bool {
        self.waiting[partition].is_none()
            || self.acknowledged[partition].max(self.blocked.get(&producer).copied()) > Some(since)
    }

    /// Returns whether a send to the partition awaits its result.
    pub(crate) fn is_pending(&self, partition: usize) -> bool {
        self.pending[partition].is_some()
    }

    pub(crate) fn on_blocked(&mut self, producer: ProcessId, at: Instant) {
        self.blocked.insert(producer, at);
    }

    pub(crate) fn on_send(&mut self, producer: ProcessId, partition: usize, at: Instant) {
        if !self.writers[partition].contains(&producer) {
            self.writers[partition].push(producer);
        }
        self.waiting[partition].get_or_insert(at);
        self.pending[partition].get_or_insert((at, producer));
        self.sent[partition].get_or_insert((at, 0)).1 += 1;
        if let Some(since) = self.failing.get_mut(&(producer, partition)) {
            since.get_or_insert(at);
        }
    }

    pub(crate) fn on_ack(&mut self, producer: ProcessId, partition: usize, at: Instant) {
        (self.acknowledged[partition], self.waiting[partition]) = (Some(at), None);
        self.pending[partition] = None;
        self.failing.remove(&(producer, partition));
    }

    pub(crate) fn on_unacknowledged(&mut self, producer: ProcessId, partition: usize) {
        self.pending[partition] = None;
        self.failing.entry((producer, partition)).or_default();
    }

    /// Handles a consumer that retention has overtaken. A transform may then have no input with which to repeat the sends
    /// that failed before `quiet`, the start of the recovery phase.
    pub(crate) fn on_input_deleted(&mut self, consumer: ProcessId, quiet: Option<Instant>) {
        for (partition, waiting) in self.waiting.iter_mut().enumerate() {
            if self.pending[partition].is_none() && self.writers[partition].contains(&consumer) {
                waiting.take_if(|since| quiet.is_none_or(|quiet| *since < quiet));
            }
        }
    }

    pub(crate) fn on_down(&mut self, process: ProcessId) {
        for pending in &mut self.pending {
            pending.take_if(|(_, producer)| *producer == process);
        }
        self.failing.retain(|(producer, _), _| *producer != process);
        self.failed.retain(|producer| *producer != process);
    }

    /// Handles an application that has stopped after a fatal error. It no longer waits for its failed sends to succeed.
    pub(crate) fn on_fatal_error(&mut self, process: ProcessId) {
        self.on_down(process);
        self.failed.push(process);
    }

    pub(crate) fn on_redirect(&mut self) {
        self.is_redirected = true;
    }

    pub(crate) fn producers_stop(&mut self, at: Instant) {
        self.stopped = Some(at);
    }

    /// Reports the partitions and producers that wait for an acknowledgement.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for (since, partition, producer) in self.late(views) {
            unmet.add(since, Subject::Writes(partition, producer), || {
                let name = views.roster.name(partition);
                let writers = &self.writers[partition];
                if !writers.is_empty() && writers.iter().all(|writer| self.failed.contains(writer)) {
                    let names = Vec::from_iter(writers.iter().map(|id| views.roster.process_name(*id)));
                    return format!("{} stopped after a fatal error, so nothing writes to {name}", names.join(" and "));
                }
                let who =
                    producer.map_or("producers are".to_owned(), |it| format!("{} is", views.roster.process_name(it)));
                format!("{who} waiting for an acknowledgement from {name}: {}", views.partition_state(partition))
            });
        }
    }

    /// Returns the start and partition of each overdue wait, and its producer if it concerns only one.
    pub(crate) fn late(&self, views: Views<'_>) -> Vec<(Instant, usize, Option<ProcessId>)> {
        let roster = &views.roster;
        let Some(interval) = roster.config.produce_interval.filter(|_| !roster.are_all_lost(ProcessKind::Producer))
        else {
            return Vec::new();
        };
        let now = self.stopped.map_or(views.at, |stopped| stopped.min(views.at));
        let partitions = self.writers.iter().enumerate().filter_map(|(partition, writers)| {
            let is_regular =
                !roster.is_added(partition) && roster.config.is_written_regularly(roster.name(partition).topic);
            let last = if is_regular {
                self.acknowledged[partition].unwrap_or(Instant::ZERO)
            } else {
                self.waiting[partition]?
            };
            let has_writer = if self.is_redirected {
                writers.iter().any(|writer| !roster.is_lost(*writer) && views.processes.is_up(*writer))
            } else {
                writers.is_empty() || writers.iter().any(|writer| !roster.is_lost(*writer))
            };
            has_writer.then_some((last, partition, None))
        });
        // A transform writes to a partition only while it is assigned the matching input.
        let is_transform = |id: ProcessId| {
            roster.config.processes.get(usize::from(id.0)).is_some_and(|it| it.kind == ProcessKind::Consumer)
        };
        let failing =
            self.failing.iter().filter(|((producer, _), _)| !is_transform(*producer) && !roster.is_lost(*producer));
        let failing = failing.filter_map(|(&(producer, partition), &since)| Some((since?, partition, Some(producer))));
        // The workload does not write to internal topics.
        let is_probed =
            |partition: usize| !roster.name(partition).topic.is_internal() && views.store.is_live(partition);
        // Added partitions share the same rate, so each partition is written less often.
        let is_initial =
            |partition: &usize| !roster.is_added(*partition) && !roster.name(*partition).topic.is_internal();
        let initial = (0..self.writers.len()).filter(is_initial).count().max(1);
        let current = (0..self.writers.len()).filter(|partition| is_probed(*partition)).count().max(initial);
        let interval = interval.scaled(current as u64, initial as u64);
        let late = failing.chain(partitions).filter(|(since, ..)| *since + interval * INTERVALS < now);
        let overdue = self.pending.iter().enumerate().filter_map(|(partition, pending)| {
            let (since, producer) = (*pending)?;
            (since + self.send_limit? < now && !roster.is_lost(producer)).then_some((since, partition, Some(producer)))
        });
        late.chain(overdue).filter(|(_, partition, _)| is_probed(*partition)).collect()
    }
}

const INTERVALS: u64 = 3; // One send may hit a leader change, and a batch may linger.
