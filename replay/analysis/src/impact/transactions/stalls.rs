//! Stalls of the last stable offset (LSO), as the partition leaders report it.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, TopicPartition};
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::blocker::{Blocker, Blockers, Situation};
use super::results::{Ending, LsoStall};
use super::{moment, usual_duration};
use crate::checks::ledger::Ledger;
use crate::impact::STALL;
use crate::impact::cause::Symptom;
use crate::impact::parts::{CauseParts, TypedCause};
use crate::impact::state::State;
use crate::timeline::about;

/// A period in which the LSO stayed at one offset below the high watermark.
#[derive(Clone, Debug)]
struct Hold {
    offset: u64,
    /// Index of the transaction in the ledger.
    txn: usize,
    from: Instant,
    /// Moment from which it counts as a stall.
    overdue: Instant,
    /// Its end. A new leader that reports the same offset continues the hold.
    until: Option<Instant>,
    blockers: Blockers,
}

/// Follows the LSO of every partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Stalls {
    /// The transaction that wrote each partition from an offset on.
    writers: ChunkedMap<TopicPartition, ChunkedMap<u64, usize>>,
    latest: ChunkedMap<TopicPartition, Hold>,
    past: Vec<(TopicPartition, Hold)>,
}

/// A stall with its main blocker and the index of its transaction.
pub(super) struct Stall {
    pub(super) measured: LsoStall,
    pub(super) txn: usize,
    blocker: Blocker,
    aftermath: Option<CauseParts>,
}

impl Stalls {
    pub(super) fn observe(&mut self, seen: &Observed, state: &State, ledger: &Ledger) {
        let leads = |partition| state.partitions.get(partition).is_some_and(|it| it.leader == Some(seen.process));
        match &seen.what {
            Observation::LeaderBegin { partition, .. } if leads(partition) => self.release(*partition, seen.at),
            Observation::Transaction { event } => match &**event {
                TxnEvent::Logged { partition, batch } if leads(partition) => {
                    let Some(txn) = ledger.index_of_batch(batch) else { return };
                    let writers = self.writers.entry(*partition).or_default();
                    writers.split_off(&batch.base_offset);
                    if writers.last_key_value().is_none_or(|(_, last)| *last != txn) {
                        writers.insert(batch.base_offset, txn);
                    }
                }
                TxnEvent::Unstable { partition, first_offset } if leads(partition) => {
                    self.release(*partition, seen.at);
                    if let Some(offset) = first_offset {
                        self.hold(*partition, *offset, state, ledger);
                    }
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn release(&mut self, partition: TopicPartition, now: Instant) {
        if let Some(hold) = self.latest.get_mut(&partition) {
            hold.until.get_or_insert(now);
        }
    }

    fn hold(&mut self, partition: TopicPartition, offset: u64, state: &State, ledger: &Ledger) {
        let writer = self.writers.get(&partition).and_then(|writers| writers.range(..=offset).next_back());
        let Some((_, &txn)) = writer else { return };
        if let Some(hold) = self.latest.get_mut(&partition).filter(|it| (it.offset, it.txn) == (offset, txn)) {
            hold.until = None;
            return;
        }
        let from = state.now.max(state.start);
        let overdue = from + usual_duration(ledger.all()[txn].producer, state) + STALL;
        let hold = Hold { offset, txn, from, overdue, until: None, blockers: Blockers::default() };
        let earlier = self.latest.insert(partition, hold).filter(|it| !it.blockers.is_empty());
        self.past.extend(earlier.map(|hold| (partition, hold)));
    }

    /// Returns the index of the transaction that holds a partition's LSO, if a reader at `position` has reached it.
    pub(super) fn holder(&self, partition: TopicPartition, position: u64) -> Option<usize> {
        self.latest.get(&partition).filter(|it| it.until.is_none() && it.offset <= position).map(|it| it.txn)
    }

    pub(super) fn sample(&mut self, situation: &Situation<'_>) {
        let state = situation.state;
        let now = situation.state.now;
        for (partition, hold) in self.latest.iter_mut().filter(|(_, hold)| hold.until.is_none()) {
            if state.operations.metadata.is_deleted(partition.topic) {
                hold.until = Some(now);
            } else if now + STALL / 2 >= hold.overdue {
                hold.blockers.add(situation.of_partition(&situation.ledger.all()[hold.txn], *partition), now);
            }
        }
    }

    /// Returns the stalls of a run that ends `now`, by start time.
    pub(super) fn finish(self, now: Instant, cluster: ClusterId, ledger: &Ledger, state: &State) -> Vec<Stall> {
        let stall = |(partition, hold): (TopicPartition, Hold)| {
            let txn = &ledger.all()[hold.txn];
            let until = hold.until.unwrap_or(now);
            let blocker = hold.blockers.main(state).filter(|_| until >= hold.overdue)?;
            let decision = txn.decision.filter(|it| hold.until.is_some() && it.at <= until);
            let measured = LsoStall {
                cluster,
                partition,
                offset: hold.offset,
                transactional_id: txn.id.clone(),
                producer: txn.producer,
                from: hold.from,
                until,
                usual: hold.overdue - (hold.from + STALL),
                resumed: hold.until.is_some(),
                ended_by: decision.filter(|_| blocker != Blocker::Hanging).map(Ending::of),
                cause: blocker.id(),
            };
            Some(Stall { measured, txn: hold.txn, blocker, aftermath: hold.blockers.aftermath(txn.producer, state) })
        };
        let mut stalls: Vec<Stall> = self.past.into_iter().chain(self.latest).filter_map(stall).collect();
        stalls.sort_by_key(|stall| (stall.measured.from, stall.measured.partition));
        stalls
    }
}

impl Stall {
    pub(super) fn cause(&self, explains: Symptom, state: &State, ledger: &Ledger) -> TypedCause {
        let stall = &self.measured;
        let txn = &ledger.all()[self.txn];
        let end = match (stall.ended_by.zip(txn.decision), stall.resumed) {
            (Some((Ending::Timeout, decision)), _) => format!(
                " The coordinator aborted it at {} (transaction.timeout.ms={}).",
                moment(decision.at, state),
                decision.timeout.as_ms()
            ),
            (Some((ending, decision)), _) => format!(" At {} it was {}.", moment(decision.at, state), ending.phrase()),
            (None, true) => String::new(),
            (None, false) => " It was still open at the end of the run.".to_owned(),
        };
        let text = format!(
            "The transaction that {} began at {} held the last stable offset of {} at {} for {}, because",
            state.name(txn.producer),
            moment(txn.began, state),
            state.topics.partition(stall.partition),
            stall.offset,
            about(stall.duration()),
        );
        let mut parts = self.blocker.parts(txn.producer, state).after(&text);
        if let Some(aftermath) = &self.aftermath {
            parts.add(aftermath.clone());
        }
        parts.condition += &end;
        let fix = self.blocker.fix_of_stall(stall.partition, stall.offset, state);
        let duration = if explains == Symptom::Violation { Span::ZERO } else { stall.duration() };
        TypedCause { fix, duration, ..TypedCause::new(stall.cause, explains, stall.from, parts) }
    }
}
