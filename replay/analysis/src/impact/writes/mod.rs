//! Write stalls per producer and partition.

mod real;

use std::collections::BTreeMap;

use faultline_scenario::Scenario;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use self::real::RealProducers;
use super::by_client::ByClient;
use super::{STALL, WriteStall, batching};

/// Follows every producer's wait for every partition.
#[derive(Clone, Debug, Default)]
pub(crate) struct Writes {
    start: Instant,
    waits: ByClient<ProcessId, Wait>,
    stalls: Vec<WriteStall>,
    /// Producers that are blocked in `send()`, and so can write to none of their partitions.
    blocked: ChunkedSet<ProcessId>,
    /// Producers that write only what they have read. After a failed send they may have nothing more for a partition.
    transforms: ChunkedSet<ProcessId>,
    /// Whether the workload has ended.
    stopped: bool,
    /// Set if the producers are real.
    real: Option<RealProducers>,
    /// Each modelled producer's `linger.ms`.
    lingers: ChunkedMap<ProcessId, Span>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Wait {
    /// Number of records whose send has not completed.
    pending: u64,
    /// Start of the wait. A failed send does not end it: the producer still cannot write.
    since: Option<Instant>,
    /// Whether the wait is due only to the producer being blocked in `send()`.
    held_up: bool,
}

impl Wait {
    fn hold_up(&mut self, now: Instant) {
        if self.since.is_none() {
            (self.since, self.held_up) = (Some(now), true);
        }
    }
}

impl Writes {
    /// Creates a tracker that ignores the time before `start`.
    pub(crate) fn new(start: Instant) -> Self {
        Self { start, ..Self::default() }
    }

    /// Creates a tracker for a run of `scenario`.
    pub(crate) fn for_scenario(scenario: &Scenario) -> Self {
        let real = scenario.has_real_clients().then(RealProducers::default);
        let lingers = batching::lingers(&scenario.deployment());
        Self { real, lingers, ..Self::new(Instant::ZERO + scenario.phases.warm_up) }
    }

    /// Returns a tracker for the same partitions, whose stalls were measured elsewhere.
    pub(super) fn with_stalls(&self, stalls: Vec<WriteStall>) -> Self {
        let mut waits = self.waits.clone();
        waits.iter_mut().for_each(|(_, wait)| *wait = Wait::default());
        Self { waits, stalls, ..Self::new(self.start) }
    }

    pub(crate) fn observe(&mut self, seen: &Observed) {
        self.real.iter_mut().for_each(|real| real.observe(seen, &mut self.waits, &mut self.stalls));
        let producer = seen.process;
        let now = seen.at.max(self.start);
        match seen.what {
            _ if self.stopped => {}
            Observation::Send { partition, .. } => {
                let wait = self.waits.get_or_default((producer, partition));
                wait.pending += 1;
                wait.since.get_or_insert(now);
                wait.held_up = false;
            }
            Observation::SendOk { partition, .. } => {
                let wait = self.waits.get_or_default((producer, partition));
                wait.pending = wait.pending.saturating_sub(1);
                let since = std::mem::replace(&mut wait.since, (wait.pending > 0).then_some(now));
                if self.blocked.contains(&producer) {
                    wait.hold_up(now);
                }
                self.stalls.extend(stall((producer, partition), since, now, true));
            }
            Observation::SendBlocked { .. } => {
                self.blocked.insert(producer);
                self.waits.of(producer).for_each(|wait| wait.hold_up(now));
            }
            // After a timeout the producer still cannot write.
            Observation::SendUnblocked { timed_out: true } => _ = self.blocked.remove(&producer),
            Observation::SendUnblocked { timed_out: false } => {
                self.blocked.remove(&producer);
                for (key, wait) in self.waits.iter_mut().filter(|(key, wait)| key.0 == producer && wait.held_up) {
                    wait.held_up = false;
                    self.stalls.extend(stall(key, wait.since.take(), now, true));
                }
            }
            Observation::SendFail { partition, .. } | Observation::SendUnknown { partition, .. } => {
                let wait = self.waits.get_or_default((producer, partition));
                wait.pending = wait.pending.saturating_sub(1);
                if wait.pending == 0 && self.transforms.contains(&producer) {
                    self.stalls.extend(stall((producer, partition), wait.since.take(), now, false));
                }
            }
            Observation::Subscribe { .. } if self.real.is_none() => _ = self.transforms.insert(producer),
            // A producer that is not running waits for nothing. Its downtime is reported separately.
            Observation::Pause => self.interrupt(now, |process| process == producer),
            Observation::Down { .. } => {
                self.interrupt(now, |process| process == producer);
                self.waits.of(producer).for_each(|wait| *wait = Wait::default());
                self.blocked.remove(&producer);
            }
            Observation::Resume => {
                self.waits.of(producer).for_each(|wait| wait.since = (wait.pending > 0).then_some(now));
            }
            Observation::LastRead => {
                self.interrupt(now, |_| true);
                self.stopped = true;
            }
            _ => {}
        }
    }

    fn interrupt(&mut self, now: Instant, applies: impl Fn(ProcessId) -> bool) {
        for (key, wait) in self.waits.iter_mut().filter(|((producer, _), _)| applies(*producer)) {
            self.stalls.extend(stall(key, wait.since.take(), now, false));
        }
    }

    /// Returns the ongoing waits as (producer, partition, start). Omits waits that are due only to a blocked `send()`.
    /// The start is in the future while a batch lingers.
    pub(crate) fn open(&self) -> impl Iterator<Item = (ProcessId, TopicPartition, Instant)> {
        let own = self.waits.iter().filter(|(_, wait)| !wait.held_up);
        own.filter_map(|((producer, partition), wait)| {
            let linger = self.lingers.get(&producer).copied().unwrap_or_default();
            Some((producer, partition, batching::stall_start(wait.since?, linger)))
        })
    }

    /// Returns whether a modelled producer's last send to a partition has failed, and it has no other record for it.
    pub(super) fn has_given_up(&self, producer: ProcessId, partition: TopicPartition) -> bool {
        let wait = self.waits.get((producer, partition));
        self.real.is_none() && wait.is_some_and(|wait| wait.pending == 0 && wait.since.is_some())
    }

    /// Number of partitions that were written to.
    pub(crate) fn partitions(&self) -> usize {
        self.waits.iter().map(|((_, partition), _)| partition).collect::<ChunkedSet<_>>().len()
    }

    /// Returns all stalls of a run that ends at `now`, sorted by start time. Their causes are not filled in.
    pub(crate) fn finish(mut self, now: Instant) -> Vec<WriteStall> {
        self.interrupt(now, |_| true);
        self.stalls.retain_mut(|stall| {
            let linger = self.lingers.get(&stall.producer).copied().unwrap_or_default();
            let is_late = stall.duration() >= STALL + linger;
            stall.from = batching::stall_start(stall.from, linger);
            is_late
        });
        self.stalls.sort_by_key(|stall| (stall.from, stall.producer, stall.partition));
        self.stalls
    }
}

fn stall(
    (producer, partition): (ProcessId, TopicPartition),
    since: Option<Instant>,
    until: Instant,
    resumed: bool,
) -> Option<WriteStall> {
    let from = since.filter(|since| until >= *since + STALL)?;
    Some(WriteStall { producer, partition, from, until, resumed, causes: Vec::new() })
}

/// The worst stall of one producer, with the number of partitions that stalled for a similar time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stalled {
    /// Start of the earliest stall among those partitions.
    pub from: Instant,
    /// Partitions that stalled for at least half of `longest`.
    pub partitions: usize,
    /// The longest stall.
    pub longest: Span,
}

/// Summarises stalls per producer. Both the verdict and the timeline use this summary.
pub fn by_producer(stalls: &[WriteStall]) -> BTreeMap<ProcessId, Stalled> {
    let mut own: ChunkedMap<ProcessId, Vec<&WriteStall>> = ChunkedMap::new();
    stalls.iter().for_each(|stall| own.entry(stall.producer).or_default().push(stall));
    let summarise = |(producer, mut stalls): (ProcessId, Vec<&WriteStall>)| {
        let longest = stalls.iter().map(|stall| stall.duration()).max()?;
        stalls.retain(|stall| stall.duration() * 2 >= longest);
        let partitions = stalls.iter().map(|stall| stall.partition).collect::<ChunkedSet<_>>().len();
        Some((producer, Stalled { from: stalls.iter().map(|stall| stall.from).min()?, partitions, longest }))
    };
    own.into_iter().filter_map(summarise).collect()
}

#[cfg(test)]
mod tests {
    use faultline_types::id::ValueId;
    use faultline_types::kafka::config::Acks;
    use faultline_types::kafka::protocol::ErrorCode;

    use super::*;

    const PARTITION: TopicPartition = TopicPartition { topic: faultline_types::id::Topic(0), partition: 0 };
    const VALUE: ValueId = ValueId(0);
    const SEND: Observation =
        Observation::Send { partition: PARTITION, value: VALUE, acks: Acks::All, idempotent: true, max_in_flight: 5 };
    const OK: Observation =
        Observation::SendOk { partition: PARTITION, value: VALUE, offset: None, acks: Acks::All, latency: Span::ZERO };
    const FAIL: Observation =
        Observation::SendUnknown { partition: PARTITION, value: VALUE, error: ErrorCode::RequestTimedOut };

    /// Returns (producer, start, end, resumed) for each stall in a run of 100 s whose warm-up lasts 5 s.
    fn stalls(history: &[(u64, u16, Observation)]) -> Vec<(u16, u64, u64, bool)> {
        let at = |second| Instant::ZERO + Span::from_secs(second);
        let mut writes = Writes::new(at(5));
        for (second, process, what) in history.iter().cloned() {
            writes.observe(&Observed { at: at(second), process: ProcessId(process), incarnation: 1, what });
        }
        let brief = |it: WriteStall| (it.producer.0, it.from.as_ms() / 1_000, it.until.as_ms() / 1_000, it.resumed);
        writes.finish(at(100)).into_iter().map(brief).collect()
    }

    #[test]
    fn an_acknowledgement_to_another_producer_ends_no_stall() {
        assert_eq!(stalls(&[(10, 1, SEND), (20, 2, SEND), (20, 2, OK), (50, 1, OK)]), [(1, 10, 50, true)]);
    }

    #[test]
    fn a_failed_send_ends_no_stall() {
        assert_eq!(stalls(&[(10, 1, SEND), (20, 1, FAIL), (30, 1, SEND), (31, 1, OK)]), [(1, 10, 31, true)]);
    }

    #[test]
    fn a_transform_with_nothing_left_to_send_is_not_stalled() {
        let subscribe = Observation::Subscribe { group: faultline_types::id::Group("g".into()), topics: [].into() };
        assert_eq!(stalls(&[(1, 1, subscribe), (10, 1, SEND), (20, 1, FAIL)]), [(1, 10, 20, false)]);
    }

    #[test]
    fn a_pending_record_keeps_waiting_after_an_earlier_one_is_acknowledged() {
        assert_eq!(stalls(&[(10, 1, SEND), (10, 1, SEND), (10, 1, OK)]), [(1, 10, 100, false)]);
    }

    #[test]
    fn a_blocked_send_stalls_partitions_without_pending_records_until_one_succeeds() {
        let blocked = || Observation::SendBlocked { for_memory: false };
        let returned = |timed_out| Observation::SendUnblocked { timed_out };
        let history = [
            (9, 1, SEND),
            (9, 1, OK),
            (10, 1, blocked()),
            (70, 1, returned(true)),
            (70, 1, blocked()),
            (80, 1, returned(false)),
        ];
        assert_eq!(stalls(&history), [(1, 10, 80, true)]);
    }

    #[test]
    fn the_warm_up_a_pause_and_the_final_read_do_not_count() {
        let history =
            [(1, 1, SEND), (8, 1, Observation::Pause), (40, 1, Observation::Resume), (60, 0, Observation::LastRead)];
        assert_eq!(stalls(&history), [(1, 5, 8, false), (1, 40, 60, false)]);
    }
}
