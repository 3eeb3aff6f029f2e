//! The storage of a log's batches. Recent batches are kept as they were appended, shared with the other replicas. Older
//! ones are packed, and rebuilt when they are read.

use std::sync::Arc;

use faultline_types::fingerprint::{Fingerprint, IfSet};
use faultline_types::id::ValueId;
use faultline_types::kafka::transaction::{Outcome, TxnPart};
use faultline_types::packed::{Packed, Row};
use faultline_types::time::Instant;
use triomphe::Arc as Shared;

use super::producer_state::ProducerStates;
use crate::kafka::group::messages::CoordinatorRecord;
use crate::kafka::protocol::{ProducerMark, RecordBatch};

/// Batches per packed chunk.
const CHUNK: usize = 3 * DELETION_GROUP;
/// Batches that stay unpacked when a chunk is sealed, because readers are almost always at the tail.
const TAIL: usize = 8;
/// Batches are deleted from the front in groups of this size. It affects fingerprints, because the batches that remain
/// below the log start offset count as unflushed in a power loss.
const DELETION_GROUP: usize = 16;

/// A batch without its records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Header {
    pub(super) base_offset: u64,
    pub(super) records: usize,
    leader_epoch: i32,
    pub(super) producer: Option<ProducerMark>,
    pub(super) size: u32,
    pub(super) timestamp: Instant,
    pub(super) transaction: Option<TxnPart>,
}

impl Header {
    pub(super) fn of(batch: &RecordBatch) -> Self {
        let RecordBatch {
            base_offset, leader_epoch, producer, size, timestamp, transaction: IfSet(transaction), ..
        } = *batch;
        Self { base_offset, records: batch.values.len(), leader_epoch, producer, size, timestamp, transaction }
    }

    /// Returns the offset after the last record.
    pub(super) fn next_offset(&self) -> u64 {
        self.base_offset + self.records as u64
    }
}

impl Row for Header {
    type Columns = [u64; 9];

    fn to_columns(self) -> Self::Columns {
        let [id, epoch, sequence] = self.producer.to_columns();
        let records = self.records as u64;
        let leader_epoch = self.leader_epoch.cast_unsigned().into();
        let part = match self.transaction {
            None => 0,
            Some(TxnPart::Data) => 1,
            Some(TxnPart::Marker { outcome, coordinator_epoch }) => {
                u64::from(coordinator_epoch.cast_unsigned()) << 2 | 2 | u64::from(outcome == Outcome::Abort)
            }
        };
        [self.base_offset, records, leader_epoch, id, epoch, sequence, self.size.into(), self.timestamp.as_ns(), part]
    }

    fn from_columns(
        [base_offset, records, leader_epoch, id, epoch, sequence, size, time, part]: Self::Columns,
    ) -> Self {
        let outcome = if part & 1 == 0 { Outcome::Commit } else { Outcome::Abort };
        Self {
            base_offset,
            records: records as usize,
            leader_epoch: leader_epoch as i32,
            producer: Row::from_columns([id, epoch, sequence]),
            size: size as u32,
            timestamp: Instant::from_ns(time),
            transaction: match part {
                0 => None,
                1 => Some(TxnPart::Data),
                _ => Some(TxnPart::Marker { outcome, coordinator_epoch: (part >> 2) as i32 }),
            },
        }
    }
}

/// [`CHUNK`] consecutive batches.
#[derive(Debug)]
struct Chunk {
    base_offset: u64,
    headers: Packed<Header>,
    /// The records of all batches.
    values: Packed<ValueId>,
    /// The content of each batch; empty if none has any.
    contents: Box<[Option<Arc<[CoordinatorRecord]>>]>,
    /// Digest of the log up to the chunk's end.
    digest: Fingerprint,
}

impl Chunk {
    /// Packs batches that follow a log with digest `before`.
    fn new(batches: &[Arc<RecordBatch>], before: Fingerprint) -> Self {
        let headers: Vec<_> = batches.iter().map(|batch| Header::of(batch)).collect();
        let values: Vec<_> = batches.iter().flat_map(|batch| batch.values.iter().copied()).collect();
        let contents = match batches.iter().any(|batch| batch.content.is_some()) {
            true => batches.iter().map(|batch| batch.content.clone()).collect(),
            false => Box::default(),
        };
        Self {
            base_offset: headers[0].base_offset,
            headers: Packed::new(&headers),
            values: Packed::new(&values),
            contents,
            digest: batches.iter().fold(before, |digest, batch| extend(digest, batch)),
        }
    }

    /// Rebuilds the batches from the one at index `from`, each only when it is needed.
    fn batches(&self, from: usize) -> impl Iterator<Item = Arc<RecordBatch>> {
        let values = self.values.to_vec();
        self.headers.to_vec().into_iter().enumerate().skip(from).map(move |(index, header)| {
            let Header { base_offset, records, leader_epoch, producer, size, timestamp, transaction } = header;
            let values = values[(base_offset - self.base_offset) as usize..][..records].into();
            let content = self.contents.get(index).cloned().flatten();
            Arc::new(RecordBatch {
                base_offset,
                leader_epoch,
                producer,
                values,
                content,
                size,
                timestamp,
                transaction: IfSet(transaction),
            })
        })
    }
}

/// Digest and producer state of the chunks that were freed from the front of the log.
#[derive(Clone, Debug, Default)]
struct Base {
    digest: Fingerprint,
    producers: ProducerStates,
    /// Offset below which batches no longer count for the producer state.
    forgotten_below: u64,
}

impl Base {
    fn replay(&mut self, headers: impl IntoIterator<Item = Header>) {
        for header in headers {
            if header.next_offset() > self.forgotten_below {
                self.producers.update(header);
            }
        }
    }
}

/// Contiguous batches. Clones share the sealed chunks. An index is valid until [`Batches::delete_below`] is called.
#[derive(Clone, Debug, Default)]
pub(super) struct Batches {
    base: Shared<Base>,
    sealed: Shared<Vec<Shared<Chunk>>>,
    /// Number of batches in `sealed`, kept here so that access to the tail does not follow that pointer.
    sealed_len: usize,
    open: Vec<Arc<RecordBatch>>,
    /// Index of the first batch that is not deleted. Earlier ones are freed in whole packed chunks.
    first: usize,
}

impl Batches {
    /// Returns the index after the last batch.
    pub(super) fn end(&self) -> usize {
        self.sealed_len + self.open.len()
    }

    /// Appends a batch.
    pub(super) fn push(&mut self, batch: Arc<RecordBatch>) {
        if self.open.len() >= TAIL + CHUNK {
            self.seal();
        }
        self.open.push(batch);
    }

    /// Packs the open batches, except for the tail.
    #[cold]
    fn seal(&mut self) {
        let chunk = Chunk::new(&self.open[..CHUNK], self.sealed_digest());
        Shared::make_mut(&mut self.sealed).push(Shared::new(chunk));
        self.sealed_len += CHUNK;
        self.open.drain(..CHUNK);
    }

    /// Returns the header of the batch at `index`, which must exist.
    pub(super) fn header(&self, index: usize) -> Header {
        match index.checked_sub(self.sealed_len) {
            Some(index) => Header::of(&self.open[index]),
            None => self.sealed[index / CHUNK].headers.get(index % CHUNK),
        }
    }

    /// Passes the batches from `index` onwards to `visit`, until it returns false.
    pub(super) fn visit_from(&self, index: usize, mut visit: impl FnMut(&Arc<RecordBatch>) -> bool) {
        for position in index / CHUNK..self.sealed_len / CHUNK {
            if !self.sealed[position].batches(index.saturating_sub(position * CHUNK)).all(|batch| visit(&batch)) {
                return;
            }
        }
        (index.saturating_sub(self.sealed_len)..self.open.len()).all(|index| visit(&self.open[index]));
    }

    /// Returns the index of the first batch that ends after `offset`, or [`Batches::end`] if there is none.
    pub(super) fn index_of(&self, offset: u64) -> usize {
        let ends_before = |batch: &Arc<RecordBatch>| batch.next_offset() <= offset;
        let begins_before = |index: usize| self.open[index].base_offset <= offset;
        // Readers are almost always at the tail, which is still in the CPU cache, so check it before any search.
        let index = if let Some(index) = (0..self.open.len()).rev().take(TAIL).find(|index| begins_before(*index)) {
            self.sealed_len + index + usize::from(ends_before(&self.open[index]))
        } else if !self.open.is_empty() && (self.sealed_len == 0 || begins_before(0)) {
            self.sealed_len + self.open.partition_point(ends_before)
        } else {
            let position = self.sealed.partition_point(|chunk| chunk.base_offset <= offset).saturating_sub(1);
            let within = |chunk: &Shared<Chunk>| chunk.headers.partition_point(|header| header.next_offset() <= offset);
            position * CHUNK + self.sealed.get(position).map_or(0, within)
        };
        index.max(self.first)
    }

    /// Removes the batches from `index` onwards.
    pub(super) fn truncate(&mut self, index: usize) {
        if let Some(chunk) = self.sealed.get(index / CHUNK) {
            self.open = chunk.batches(0).take(index % CHUNK).collect();
            Shared::make_mut(&mut self.sealed).truncate(index / CHUNK);
            self.sealed_len = index - index % CHUNK;
        }
        self.open.truncate(index - self.sealed_len);
    }

    /// Deletes the batches below `offset`, in whole groups only. Older batches in the group that contains `offset`
    /// remain but are never read.
    pub(super) fn delete_below(&mut self, offset: u64) {
        self.first = self.index_of(offset) / DELETION_GROUP * DELETION_GROUP;
        let chunks = self.sealed_len.min(self.first) / CHUNK;
        if chunks == 0 {
            return;
        }
        self.first -= chunks * CHUNK;
        self.sealed_len -= chunks * CHUNK;
        let base = Shared::make_mut(&mut self.base);
        for chunk in Shared::make_mut(&mut self.sealed).drain(..chunks) {
            base.replay(chunk.headers.to_vec());
            base.digest = chunk.digest;
        }
    }

    /// Returns the digest of all batches, including deleted ones.
    pub(super) fn digest(&self) -> Fingerprint {
        self.open.iter().fold(self.sealed_digest(), |digest, batch| extend(digest, batch))
    }

    /// Rebuilds the producer state from all batches that are not forgotten, including deleted ones.
    pub(super) fn producers(&self) -> ProducerStates {
        let mut base = Base::clone(&self.base);
        base.replay(self.sealed.iter().flat_map(|chunk| chunk.headers.to_vec()));
        base.replay(self.open.iter().map(|batch| Header::of(batch)));
        base.producers
    }

    /// Leaves the batches below `offset`, and those that are already freed, out of [`Batches::producers`].
    pub(super) fn forget_producers_below(&mut self, offset: u64) {
        let base = Shared::make_mut(&mut self.base);
        base.producers = ProducerStates::default();
        base.forgotten_below = offset;
    }

    fn sealed_digest(&self) -> Fingerprint {
        self.sealed.last().map_or(self.base.digest, |chunk| chunk.digest)
    }
}

fn extend(mut digest: Fingerprint, batch: &RecordBatch) -> Fingerprint {
    digest.fold(batch.base_offset);
    digest.fold((batch.leader_epoch as u32 as u64) << 32 | u64::from(batch.size));
    if let Some(mark) = batch.producer {
        digest.fold(mark.id.0);
        digest.fold(u64::from(mark.epoch) << 32 | u64::from(mark.base_sequence));
    }
    batch.values.iter().for_each(|value| digest.fold(value.0));
    digest
}

#[cfg(test)]
mod tests {
    use faultline_types::id::ProducerId;
    use faultline_types::random::{Purpose, Random};

    use super::*;

    fn random_batch(random: &mut Random, base_offset: u64) -> Arc<RecordBatch> {
        let mark = ProducerMark {
            id: ProducerId(random.below(3)),
            epoch: random.below(2) as u16,
            base_sequence: random.word() as u32,
        };
        Arc::new(RecordBatch {
            base_offset,
            leader_epoch: random.below(4) as i32 - 1,
            producer: random.chance(3, 4).then_some(mark),
            values: (0..random.within(1, 3)).map(|_| ValueId(random.word())).collect(),
            content: random.chance(1, 100).then(Arc::default),
            size: random.word() as u32,
            timestamp: Instant::from_ns(random.word()),
            transaction: IfSet(*random.pick(&[
                None,
                Some(TxnPart::Data),
                Some(TxnPart::Marker { outcome: Outcome::Commit, coordinator_epoch: 0 }),
                Some(TxnPart::Marker { outcome: Outcome::Abort, coordinator_epoch: 7 }),
            ])),
        })
    }

    #[test]
    fn batches_behave_like_a_vector() {
        let mut random = Random::new(1, Purpose::Process, 0);
        // `all` also holds the deleted batches, which are the first `deleted`.
        let mut batches = Batches::default();
        let mut all = Vec::<Arc<RecordBatch>>::new();
        let mut deleted = 0;
        for _ in 0..300 {
            let end = |all: &[Arc<RecordBatch>]| all.last().map_or(7, |batch| batch.next_offset());
            let offset = (end(&all) + 1).saturating_sub(random.below(500));
            let index = all.partition_point(|batch| batch.next_offset() <= offset).max(deleted);
            let mut read = Vec::new();
            batches.visit_from(batches.index_of(offset), |batch| {
                read.push(Arc::clone(batch));
                read.len() < 100
            });
            assert!(read.iter().eq(all[index..].iter().take(100)));
            match random.below(20) {
                0 => {
                    all.truncate(index);
                    batches.truncate(batches.index_of(offset));
                }
                1 => {
                    batches.delete_below(offset);
                    deleted = index - index % DELETION_GROUP;
                }
                _ => {
                    for _ in 0..random.below(60) {
                        let batch = random_batch(&mut random, end(&all));
                        batches.push(Arc::clone(&batch));
                        all.push(batch);
                    }
                }
            }
            let mut producers = ProducerStates::default();
            all.iter().for_each(|batch| producers.update(Header::of(batch)));
            assert_eq!(Fingerprint::of(&batches.producers()), Fingerprint::of(&producers));
            assert_eq!(
                batches.digest(),
                all.iter().fold(Fingerprint::default(), |digest, batch| extend(digest, batch))
            );
            assert_eq!(batches.end() - batches.index_of(0), all.len() - deleted);
        }
        assert!(batches.end() < all.len() / 2, "deleted chunks are freed");
    }
}
