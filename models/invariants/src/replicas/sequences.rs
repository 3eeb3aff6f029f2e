//! I-NO-DUPLICATES, I-ORDER and I-EPOCH-ORDER: in a partition's committed log, an idempotent producer's batches have no
//! gaps or duplicates, and its epoch never decreases. J-ACK-STABLE checks that acknowledged records are present.

use std::ops::Range;

use faultline_types::id::{ProducerId, ValueId};
use faultline_types::kafka::protocol::ProducerMark;
use faultline_types::shared_vec::SharedVec;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;
use crate::views::epoch_logs::Batch;

pub(crate) const SOURCE: &str = "KIP-98, KIP-360; KAFKA-3197, KAFKA-5494";

/// Each producer's epoch and next sequence number in each partition's committed log.
#[derive(Clone, Debug)]
pub(crate) struct Sequences {
    partitions: SharedVec<Vec<Producer>>,
}

#[derive(Clone, Copy, Debug)]
struct Producer {
    id: ProducerId,
    epoch: u16,
    next_sequence: u32,
    /// The offset of its last batch.
    last_offset: u64,
}

impl Sequences {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { partitions: SharedVec::new(partitions) }
    }

    pub(crate) fn add_partition(&mut self) {
        self.partitions.push(Vec::new());
    }

    /// Checks the newly committed batches in `range` of `broker`'s log. Returns a record of each producer whose batch
    /// was out of sequence while the log had other records, but none of its own.
    pub(crate) fn on_commit(
        &mut self,
        partition: usize,
        broker: usize,
        range: Range<u64>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) -> Vec<ValueId> {
        let mut unknown = Vec::new();
        let producers = &mut self.partitions[partition];
        let replica = views.logs.replica(broker, partition);
        views.epoch_logs.walk(partition, replica, range.start, range.end, |batch| {
            let Some(mark) = batch.producer else { return };
            [Invariant::ExactlyOnce, Invariant::Order, Invariant::EpochOrder].iter().for_each(|invariant| check_log.record_checks(*invariant, 1));
            let last_offset = producers.iter().find(|it| it.id == mark.id).map(|it| it.last_offset);
            let is_first = last_offset.is_none();
            // An empty log can tell that earlier batches are missing (KAFKA-15591).
            let is_unknown = is_first && mark.base_sequence != 0 && batch.base_offset > 0;
            if is_unknown {
                unknown.extend(replica.value(batch.base_offset));
            }
            // A producer continues its sequence from a deleted topic in the topic's next incarnation.
            if is_first && views.roster.predecessor(partition).is_some() {
                producers.push(Producer { id: mark.id, epoch: mark.epoch, next_sequence: mark.base_sequence, last_offset: 0 });
            }
            let Some((invariant, expected)) = take(producers, mark, batch) else { return };
            // A replica that has fetched the log only after retention deleted a producer's batches does not know it.
            let is_expired = last_offset.is_some_and(|offset| views.logs.committed(partition).is_below_start(offset));
            if is_expired {
                unknown.extend(replica.value(batch.base_offset));
            }
            // A batch that fills an earlier gap looks like a duplicate; search the log to distinguish them.
            let invariant = if invariant == Invariant::ExactlyOnce && !has_earlier_copy(partition, broker, batch, mark, views) {
                Invariant::Order
            } else {
                invariant
            };
            // A producer whose batches were all lost may return much later, and is then accepted with any sequence.
            let forgotten =
                views.preconditions.loss(partition).filter(|_| invariant == Invariant::Order && expected == 0);
            let permit = views.preconditions.log(partition, batch.base_offset).or(forgotten);
            let permit = permit.or((is_unknown || is_expired).then_some(Permit::UnknownProducer));
            check_log.record_violation(invariant, permit, views.at, views.process, || {
                let ProducerMark { id, epoch, base_sequence } = mark;
                let what = format!(
                    "offset {} of {} holds sequence {base_sequence} of producer {id} in epoch {epoch}, expected {expected}",
                    batch.base_offset,
                    views.roster.name(partition)
                );
                (what, views.partition_state(partition))
            });
        });
        unknown
    }

    /// Rebuilds the state after `broker`'s log up to `to` replaced the committed log.
    pub(crate) fn on_rebase(&mut self, partition: usize, broker: usize, to: u64, views: Views<'_>) {
        let producers = &mut self.partitions[partition];
        producers.clear();
        views.epoch_logs.walk(partition, views.logs.replica(broker, partition), 0, to, |batch| {
            if let Some(mark) = batch.producer {
                take(producers, mark, batch);
            }
        });
    }
}

/// Advances the producer past this batch. On a violation, returns the invariant and the expected sequence number.
fn take(producers: &mut Vec<Producer>, mark: ProducerMark, batch: &Batch) -> Option<(Invariant, u32)> {
    let next_sequence = mark.base_sequence.wrapping_add(batch.records) & LAST_SEQUENCE;
    let advanced = Producer { id: mark.id, epoch: mark.epoch, next_sequence, last_offset: batch.base_offset };
    let Some(known) = producers.iter_mut().find(|it| it.id == mark.id) else {
        producers.push(advanced);
        return (mark.base_sequence != 0).then_some((Invariant::Order, 0));
    };
    if mark.epoch < known.epoch {
        return Some((Invariant::EpochOrder, known.next_sequence));
    }
    let expected = if mark.epoch == known.epoch { known.next_sequence } else { 0 };
    if mark.base_sequence != expected && mark.epoch == known.epoch && is_behind(mark.base_sequence, expected) {
        return Some((Invariant::ExactlyOnce, expected));
    }
    *known = advanced;
    (mark.base_sequence != expected).then_some((Invariant::Order, expected))
}

/// Returns whether `sequence` precedes `expected`, allowing for wrap-around.
fn is_behind(sequence: u32, expected: u32) -> bool {
    expected.wrapping_sub(sequence) & LAST_SEQUENCE < LAST_SEQUENCE / 2
}

/// Returns whether an earlier batch of the same log contains this batch's first sequence number.
fn has_earlier_copy(partition: usize, broker: usize, batch: &Batch, mark: ProducerMark, views: Views<'_>) -> bool {
    let mut found = false;
    views.epoch_logs.walk(partition, views.logs.replica(broker, partition), 0, batch.base_offset, |other| {
        found |= other.producer.is_some_and(|other| (other.id, other.epoch) == (mark.id, mark.epoch))
            && other.producer.is_some_and(|first| {
                let within = mark.base_sequence.wrapping_sub(first.base_sequence) & LAST_SEQUENCE;
                within < other.records
            });
    });
    found
}

/// Sequences wrap after this one (`Integer.MAX_VALUE`).
const LAST_SEQUENCE: u32 = i32::MAX as u32;
