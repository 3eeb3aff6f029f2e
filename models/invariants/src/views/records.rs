//! The clients' view of the records: the outcome of each send, and the value at each offset.

use faultline_types::id::{ProcessId, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::packed::Row;
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::Instant;
use smallvec::SmallVec;
use std::ops::Range;

use crate::config::Roster;
use crate::views::sparse::Sparse;

/// The history of one value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Value {
    /// Whether an application passed it to a producer.
    pub(crate) sent: bool,
    /// Whether that producer was idempotent.
    pub(crate) idempotent: bool,
    /// Whether the producer allows only one request in flight.
    pub(crate) one_in_flight: bool,
    /// Whether the send definitely failed.
    pub(crate) failed: bool,
    /// The time at which the send completed, with any outcome.
    pub(crate) resolved: Option<Instant>,
    /// Time of the send. It may be forgotten once the send is resolved.
    pub(crate) sent_at: Instant,
    /// End offset of the records acknowledged with `acks=all` at the time of the send.
    pub(crate) floor: u64,
    /// The producer process and its incarnation.
    pub(crate) sender: Option<(ProcessId, u32)>,
    /// The acknowledgement, if there was one.
    pub(crate) ack: Option<Ack>,
    /// The latest leader epoch in which it was acknowledged.
    pub(crate) acked_in: Option<i32>,
    /// Whether any poll returned it.
    pub(crate) read: bool,
    /// The offset at which it was last seen.
    pub(crate) seen: Option<u64>,
}

/// Times and offsets are stored relative to each other, because they are usually equal or close.
impl Row for Value {
    type Columns = [u64; 11];

    fn to_columns(self) -> Self::Columns {
        let Self {
            sent,
            idempotent,
            one_in_flight,
            failed,
            resolved,
            sent_at,
            floor,
            sender,
            ack,
            acked_in,
            read,
            seen,
        } = self;
        let ack_offset = ack.and_then(|ack| ack.offset);
        let flags = [
            sent,
            idempotent,
            one_in_flight,
            failed,
            read,
            resolved.is_some(),
            sender.is_some(),
            ack_offset.is_some(),
            acked_in.is_some(),
            seen.is_some(),
        ];
        let time = resolved.unwrap_or(sent_at).as_ns();
        let offset = ack_offset.or(seen).unwrap_or(floor);
        let (process, incarnation) = sender.unwrap_or_default();
        [
            flags.iter().rfold(0, |bits, flag| bits << 1 | u64::from(*flag)),
            time,
            offset,
            offset.wrapping_sub(floor),
            seen.map_or(0, |seen| seen.wrapping_sub(offset)),
            process.0.into(),
            incarnation.into(),
            acked_in.map_or(0, |epoch| epoch.cast_unsigned().into()),
            ack.map_or(0, |ack| ack.acks.to_columns()[0] + 1),
            ack.map_or(0, |ack| ack.at.as_ns().wrapping_sub(time)),
            ack.map_or(0, |ack| (ack.by.0 ^ process.0).into()),
        ]
    }

    fn from_columns(columns: Self::Columns) -> Self {
        let [flags, time, offset, above_floor, seen, process, incarnation, acked_in, acks, ack_delay, by] = columns;
        let [sent, idempotent, one_in_flight, failed, read, is_resolved, has_sender, has_offset, has_epoch, is_seen] =
            std::array::from_fn(|bit| flags >> bit & 1 == 1);
        let ack = acks.checked_sub(1).map(|acks| Ack {
            at: Instant::from_ns(time.wrapping_add(ack_delay)),
            by: ProcessId((by ^ process) as u16),
            offset: has_offset.then_some(offset),
            acks: Acks::from_columns([acks]),
        });
        Self {
            sent,
            idempotent,
            one_in_flight,
            failed,
            resolved: is_resolved.then_some(Instant::from_ns(time)),
            sent_at: Instant::from_ns(time),
            floor: offset.wrapping_sub(above_floor),
            sender: has_sender.then_some((ProcessId(process as u16), incarnation as u32)),
            ack,
            acked_in: has_epoch.then_some(acked_in as i32),
            read,
            seen: is_seen.then_some(offset.wrapping_add(seen)),
        }
    }
}

/// Details of a send.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sent {
    pub(crate) at: Instant,
    /// The producer process and its incarnation.
    pub(crate) sender: (ProcessId, u32),
    pub(crate) idempotent: bool,
    pub(crate) one_in_flight: bool,
}

/// An acknowledgement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ack {
    pub(crate) at: Instant,
    pub(crate) by: ProcessId,
    pub(crate) offset: Option<u64>,
    pub(crate) acks: Acks,
}

/// The value seen at an offset, and how it was seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ObservedValue {
    pub(crate) value: ValueId,
    pub(crate) by: Evidence,
}

/// The value last seen at an offset, if any.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Slot(Option<ObservedValue>);

impl Row for Slot {
    type Columns = [u64; 3];

    fn to_columns(self) -> Self::Columns {
        let Some(ObservedValue { value, by }) = self.0 else { return [0; 3] };
        let [producer, counter] = value.to_columns();
        [producer, counter, by as u64 + 1]
    }

    fn from_columns([producer, counter, by]: Self::Columns) -> Self {
        let by = [None, Some(Evidence::Leader), Some(Evidence::Isr), Some(Evidence::Poll)][by as usize];
        Self(by.map(|by| ObservedValue { value: ValueId::from_columns([producer, counter]), by }))
    }
}

/// The evidence that a value is at an offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Evidence {
    /// An `acks=1` acknowledgement.
    Leader,
    /// An `acks=all` acknowledgement.
    Isr,
    /// A poll, so it was below a high watermark.
    Poll,
}

impl Evidence {
    /// Describes the evidence for a message.
    pub(crate) fn words(self) -> &'static str {
        match self {
            Self::Leader => "an acks=1 acknowledgement",
            Self::Isr => "an acks=all acknowledgement",
            Self::Poll => "a read",
        }
    }
}

/// The result of recording a value at an offset.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Placement {
    /// The value previously seen at that offset.
    pub(crate) before: Option<ObservedValue>,
    /// Another offset that still holds the same value.
    pub(crate) elsewhere: Option<u64>,
    /// The value's history.
    pub(crate) value: Value,
}

/// The records of a partition.
#[derive(Clone, Debug, Default)]
pub(crate) struct Records {
    /// Sparse, because a partition gets only some of a producer's value ids.
    values: Sparse<Value>,
    by_offset: Sparse<Slot>,
    /// End offset of the furthest poll.
    pub(crate) read_to: u64,
    /// After a loss of committed records, the end offset of the furthest poll from the log that replaced them.
    pub(crate) reread_to: Option<u64>,
    /// The offsets that consumers had passed when their records were lost.
    passed_before_loss: Vec<Range<u64>>,
    /// End offset of the records acknowledged with `acks=all`.
    acked_to: u64,
    /// The latest end offset reported to a consumer, and when.
    pub(crate) end: Option<(u64, Instant)>,
    readers: SmallVec<[Reader; 3]>,
}

/// A consumer of a partition.
#[derive(Clone, Debug)]
struct Reader {
    process: ProcessId,
    /// Its position.
    offset: u64,
    /// Whether it reached the position by polling rather than by a reset.
    by_poll: bool,
    /// Offset ranges that its configuration made it skip. `None` if it continues from its group's offset.
    skipped: Option<Vec<(u64, u64)>>,
    /// End offset of its furthest poll.
    furthest: u64,
}

impl Records {
    /// Records a send.
    pub(crate) fn on_send(&mut self, value: ValueId, sent: Sent) {
        let entry = self.values.entry(value.0);
        (entry.sent, entry.idempotent, entry.one_in_flight) = (true, sent.idempotent, sent.one_in_flight);
        (entry.sender, entry.sent_at, entry.floor) = (Some(sent.sender), sent.at, self.acked_to);
    }

    /// Returns the history of a value that was sent to this partition.
    pub(crate) fn history(&self, value: ValueId) -> Option<Value> {
        Some(self.values.get(value.0)).filter(|entry| entry.sent)
    }

    /// Takes over a send that began in another incarnation of the partition, where it has this `history`.
    pub(crate) fn adopt(&mut self, value: ValueId, history: Value) {
        *self.values.entry(value.0) = Value { floor: 0, ack: None, acked_in: None, read: false, seen: None, ..history };
    }

    /// Records an unacknowledged send. It definitely failed if `failed` is true, and is indeterminate otherwise.
    /// Returns whether the value has been read.
    pub(crate) fn on_unacknowledged(&mut self, value: ValueId, at: Instant, failed: bool) -> bool {
        let entry = self.values.entry(value.0);
        entry.resolved.get_or_insert(at);
        entry.failed = failed;
        entry.read
    }

    /// Records that the leader of `epoch` acknowledged a value. Once the producer has its acknowledgement, a later one
    /// is for a duplicate that arrived late, and does not count.
    pub(crate) fn on_acknowledged(&mut self, value: ValueId, epoch: i32) {
        let entry = self.values.entry(value.0);
        if entry.ack.is_none() {
            entry.acked_in = entry.acked_in.max(Some(epoch));
        }
    }

    /// Records an acknowledgement at the producer. Returns the value's history.
    pub(crate) fn on_ack(&mut self, value: ValueId, ack: Ack) -> Value {
        if let Some(offset) = ack.offset.filter(|_| ack.acks == Acks::All) {
            self.acked_to = self.acked_to.max(offset + 1);
        }
        let entry = self.values.entry(value.0);
        entry.ack.get_or_insert(ack);
        entry.resolved.get_or_insert(ack.at);
        *entry
    }

    /// Returns the end offset of the records acknowledged with `acks=all`.
    pub(crate) fn acked_to(&self) -> u64 {
        self.acked_to
    }

    /// Records that `value` was seen at `offset`.
    pub(crate) fn place(&mut self, value: ValueId, offset: u64, by: Evidence) -> Placement {
        let Slot(by_offset) = self.by_offset.entry(offset);
        let before = *by_offset;
        if before.is_none_or(|before| before.value != value || before.by == Evidence::Leader) {
            *by_offset = Some(ObservedValue { value, by });
        }
        let entry = self.values.entry(value.0);
        let seen = entry.seen.replace(offset);
        entry.read |= by == Evidence::Poll;
        let record = *entry;
        let elsewhere = seen.filter(|seen| *seen != offset && self.is_at(value, *seen));
        Placement { before, elsewhere, value: record }
    }

    /// Moves a consumer to `offset`, by a poll or a reset. Returns its previous position (only if a poll had put it
    /// there) and the end offset of its furthest earlier poll.
    pub(crate) fn move_to(&mut self, consumer: ProcessId, offset: u64, by_poll: bool) -> (Option<u64>, u64) {
        let reader = self.reader(consumer);
        let before = reader.by_poll.then_some(reader.offset);
        let furthest = reader.furthest;
        (reader.offset, reader.by_poll) = (offset, by_poll);
        if by_poll {
            reader.furthest = furthest.max(offset);
        }
        (before, furthest)
    }

    /// Records a configured reset of a consumer's position. The consumer need not read the offsets `from..to`.
    pub(crate) fn reset(&mut self, consumer: ProcessId, from: u64, to: u64) {
        self.move_to(consumer, to, false);
        let skipped = self.reader(consumer).skipped.get_or_insert_default();
        if from < to {
            skipped.push((from, to));
        }
    }

    /// Clears a consumer's position for a new assignment.
    pub(crate) fn assign(&mut self, consumer: ProcessId) {
        let reader = self.reader(consumer);
        *reader = Reader { furthest: reader.furthest, ..Reader::new(consumer) };
    }

    /// Returns whether every consumer with a known start position skipped this offset.
    pub(crate) fn is_skipped(&self, offset: u64) -> bool {
        let mut reported_skips = self.readers.iter().filter_map(|reader| reader.skipped.as_ref()).peekable();
        reported_skips.peek().is_some()
            && reported_skips.all(|spans| spans.iter().any(|(from, to)| (*from..*to).contains(&offset)))
    }

    fn reader(&mut self, consumer: ProcessId) -> &mut Reader {
        let index = self.readers.iter().position(|reader| reader.process == consumer).unwrap_or_else(|| {
            self.readers.push(Reader::new(consumer));
            self.readers.len() - 1
        });
        &mut self.readers[index]
    }

    /// Returns the latest end offset and when it was reported, if some consumer has read up to it.
    pub(crate) fn caught_up(&self) -> Option<(u64, Instant)> {
        self.end.filter(|(end, _)| self.readers.iter().any(|reader| reader.offset >= *end))
    }

    /// Records that the committed log has lost its records from offset `from` on.
    pub(crate) fn on_loss(&mut self, from: u64) {
        self.reread_to = Some(self.reread_to.unwrap_or(self.read_to).min(from));
        self.passed_before_loss.extend((from < self.read_to).then_some(from..self.read_to));
    }

    /// Returns whether the partition is read by one of the `blind` consumers, which do not detect truncation, and
    /// `offset` had been passed before a loss. G-NO-SILENT-SKIP checks the other consumers.
    pub(crate) fn is_missed_after_loss(&self, offset: u64, blind: &[ProcessId]) -> bool {
        self.readers.iter().any(|reader| blind.contains(&reader.process))
            && self.passed_before_loss.iter().any(|range| range.contains(&offset))
    }

    /// Returns whether consumers have passed `offset` only in a log that was lost, if at all. They may yet go back.
    pub(crate) fn awaits_reread(&self, offset: u64) -> bool {
        self.reread_to.is_some_and(|reread_to| reread_to <= offset)
    }

    /// Returns whether `value` is the one last seen at `offset`.
    pub(crate) fn is_at(&self, value: ValueId, offset: u64) -> bool {
        self.by_offset.get(offset).0.is_some_and(|by_offset| by_offset.value == value)
    }

    /// Returns a copy that is faster to read several times.
    pub(crate) fn unpacked(&self) -> Self {
        let mut copy = self.clone();
        copy.values.unpack();
        copy.by_offset.unpack();
        copy
    }

    /// Values that were sent, in order of their ids.
    pub(crate) fn sent(&self) -> impl Iterator<Item = (ValueId, Value)> {
        self.values.iter().filter(|(_, value)| value.sent).map(|(id, value)| (ValueId(id), value))
    }

    /// Acknowledged values, in order of their ids.
    pub(crate) fn acknowledged(&self) -> impl Iterator<Item = (ValueId, Value, Ack)> {
        self.values.iter().filter_map(|(id, value)| Some((ValueId(id), value, value.ack?)))
    }
}

impl Reader {
    fn new(process: ProcessId) -> Self {
        Self { process, offset: 0, by_poll: false, skipped: None, furthest: 0 }
    }
}

/// The records of all partitions.
pub(crate) fn of_all(roster: &Roster) -> SharedVec<Records> {
    SharedVec::new(roster.config.partitions.len())
}

#[cfg(test)]
mod tests {
    use faultline_types::random::{Purpose, Random};

    use super::*;

    #[test]
    fn packing_a_value_loses_only_the_send_time_of_a_resolved_send() {
        let mut random = Random::new(1, Purpose::Process, 0);
        for _ in 0..1_000 {
            let [sent, idempotent, one_in_flight, failed, read] = std::array::from_fn(|_| random.chance(1, 2));
            let [resolved, sender, ack, offset, acked_in, seen] =
                std::array::from_fn(|_| random.chance(1, 2).then(|| random.word()));
            let by = ProcessId(random.word() as u16);
            let acks = *random.pick(&[Acks::None, Acks::Leader, Acks::All]);
            let value = Value {
                sent,
                idempotent,
                one_in_flight,
                failed,
                resolved: resolved.map(Instant::from_ns),
                sent_at: Instant::from_ns(random.word()),
                floor: random.word(),
                sender: sender.map(|word| (ProcessId(word as u16), (word >> 32) as u32)),
                ack: ack.map(|at| Ack { at: Instant::from_ns(at), by, offset, acks }),
                acked_in: acked_in.map(|epoch| epoch as i32),
                read,
                seen,
            };
            let sent_at = value.resolved.unwrap_or(value.sent_at);
            assert_eq!(Value::from_columns(value.to_columns()), Value { sent_at, ..value });
        }
    }

    #[test]
    fn packing_a_slot_loses_nothing() {
        for by in [None, Some(Evidence::Leader), Some(Evidence::Isr), Some(Evidence::Poll)] {
            let slot = Slot(by.map(|by| ObservedValue { value: ValueId(3 << 40 | 7), by }));
            assert_eq!(Slot::from_columns(slot.to_columns()), slot);
        }
    }
}
