//! One node's replicated log (`KafkaMetadataLog`): batches with their leader epochs, and the part that survives a power
//! loss.

mod snapshots;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::time::Instant;

use crate::kafka::kraft::records::Batch;
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::kraft::voters::Voters;
use crate::kafka::protocol::EpochEnd;
use crate::write_times::WriteTimes;

/// Batches per chunk. Clones share chunks until they write to them.
const CHUNK: usize = 64;

#[derive(Clone, Debug)]
struct Entry {
    batch: Arc<Batch>,
    /// Digest of the log up to the batch's end.
    digest: u64,
}

/// The start offset of an epoch (`LeaderEpochFileCache`).
#[derive(Clone, Copy, Debug, Hash)]
struct EpochStart {
    epoch: i32,
    start: u64,
}

/// Contiguous batches, starting at offset 0 or at the end of a snapshot.
#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    chunks: Vec<Arc<Vec<Entry>>>,
    len: usize,
    /// The log start offset. The oldest snapshot covers the records below it.
    start: u64,
    end: u64,
    /// Digest of the records before the first batch.
    base: u64,
    /// Total size of all batches.
    bytes: u64,
    /// Snapshots, oldest first.
    snapshots: Vec<Arc<Snapshot>>,
    epochs: Vec<EpochStart>,
    /// The voter sets in the log, with their offsets (`VoterSetHistory`).
    voters: Vec<(u64, Voters)>,
    /// Records below this offset are flushed.
    synced: u64,
    /// Incremented on truncation, so that an earlier flush does not cover batches appended since.
    generation: u64,
    write_times: WriteTimes,
}

impl Log {
    /// Returns the offset of the first readable record.
    pub(super) fn start(&self) -> u64 {
        self.start
    }

    /// Returns the offset after the last record.
    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// Returns the epoch of the last batch, or of a leadership that began after it (`lastFetchedEpoch`); 0 if the log
    /// is empty.
    pub(super) fn last_epoch(&self) -> i32 {
        self.epochs.last().map_or(0, |last| last.epoch)
    }

    pub(super) fn has_unsynced(&self) -> bool {
        self.synced < self.end
    }

    /// Returns the end offset and generation that a flush started now would cover.
    pub(super) fn mark(&self) -> (u64, u64) {
        (self.end, self.generation)
    }

    /// Records the completion of the flush that began at `mark`.
    pub(super) fn mark_synced(&mut self, (end, generation): (u64, u64)) {
        if generation == self.generation {
            self.synced = self.synced.max(end.min(self.end));
        }
    }

    /// Records the time of the next append.
    pub(super) fn note_write(&mut self, now: Instant) {
        self.write_times.note(now, self.end);
    }

    /// Records that the kernel has written back what was appended before `before`.
    pub(super) fn write_back(&mut self, before: Instant) {
        self.write_times.write_back(before, self.end);
    }

    /// Returns the latest voter set in the log, committed or not.
    pub(super) fn voters(&self) -> Option<&(u64, Voters)> {
        self.voters.last()
    }

    /// Returns the digest of the whole log.
    pub(super) fn digest(&self) -> u64 {
        self.len.checked_sub(1).map_or(self.base, |last| self.entry(last).digest)
    }

    /// `initializeLeaderEpoch`: starts an epoch at the log end offset.
    pub(super) fn begin_epoch(&mut self, epoch: i32) {
        self.assign(epoch, self.end);
    }

    /// Appends a batch that begins at the log's end.
    ///
    /// # Panics
    /// If it begins elsewhere.
    pub(super) fn append(&mut self, batch: Arc<Batch>) {
        assert_eq!(batch.base_offset, self.end, "a log has no holes");
        self.assign(batch.epoch, batch.base_offset);
        self.end = batch.next_offset();
        self.bytes += u64::from(batch.size());
        self.voters.extend(batch.voters().map(|(offset, voters)| (offset, voters.clone())));
        let mut digest = Fingerprint::from_value(self.digest());
        digest.fold(batch.epoch as u64);
        digest.fold(batch.content());
        if self.len.is_multiple_of(CHUNK) {
            self.chunks.push(Arc::new(Vec::with_capacity(CHUNK)));
        }
        let tail = self.chunks.last_mut().expect("a chunk is added when the last one is full");
        Arc::make_mut(tail).push(Entry { batch, digest: digest.value() });
        self.len += 1;
        self.assert_consistent();
    }

    /// Reads batches starting with the one that contains `from`: up to `max_bytes`, but at least one batch.
    pub(super) fn read(&self, from: u64, max_bytes: u32) -> Vec<Arc<Batch>> {
        let mut left = max_bytes;
        let mut batches = Vec::new();
        for index in self.index_of(from)..self.len {
            let batch = &self.entry(index).batch;
            if batch.size() > left && !batches.is_empty() {
                break;
            }
            left = left.saturating_sub(batch.size());
            batches.push(Arc::clone(batch));
        }
        batches
    }

    /// Returns the batch that contains `offset`, if it ends at or before `end`.
    pub(super) fn batch_at(&self, offset: u64, end: u64) -> Option<&Arc<Batch>> {
        let index = self.index_of(offset);
        (index < self.len).then(|| &self.entry(index).batch).filter(|batch| batch.next_offset() <= end)
    }

    /// Checks whether a log that ends at `offset` in `epoch` diverges from this one (`validateOffsetAndEpoch`). If so,
    /// returns the largest local epoch not above `epoch`, and its end offset.
    pub(super) fn divergence(&self, offset: u64, epoch: i32) -> Option<EpochEnd> {
        if offset == 0 && epoch == 0 {
            return None;
        }
        let end = self.end_of_epoch(epoch);
        (end.epoch != epoch || end.end_offset < offset).then_some(end)
    }

    /// `endOffsetForEpoch`.
    fn end_of_epoch(&self, epoch: i32) -> EpochEnd {
        let above = self.epochs.partition_point(|start| start.epoch <= epoch);
        let end_offset = self.epochs.get(above).map_or(self.end, |next| next.start);
        match above.checked_sub(1) {
            Some(floor) => EpochEnd { epoch: self.epochs[floor].epoch, end_offset },
            // An epoch older than all known ones ends where the first known one starts, and the fetcher truncates
            // there.
            None => match self.epochs.first() {
                Some(first) => EpochEnd { epoch, end_offset: first.start },
                None => EpochEnd { epoch: 0, end_offset },
            },
        }
    }

    /// Returns the offset up to which this log matches the leader's log, given the diverging epoch that the leader
    /// reported (`truncateToEndOffset`).
    pub(super) fn common_end(&self, leader: EpochEnd) -> u64 {
        let own = self.end_of_epoch(leader.epoch);
        if own.epoch == leader.epoch { leader.end_offset.min(own.end_offset) } else { own.end_offset }
    }

    /// Truncates the log to `to`, or to the start of the batch that contains it. Returns the bytes removed.
    pub(super) fn truncate(&mut self, to: u64) -> u64 {
        let keep = self.index_of(to);
        let bytes: u64 = (keep..self.len).map(|index| u64::from(self.entry(index).batch.size())).sum();
        self.bytes -= bytes;
        if keep < self.len {
            self.end = self.entry(keep).batch.base_offset;
            self.generation += 1;
        }
        self.synced = self.synced.min(self.end);
        self.write_times.truncate(self.end);
        while self.epochs.last().is_some_and(|last| last.start >= self.end) {
            self.epochs.pop();
        }
        while self.voters.last().is_some_and(|(offset, _)| *offset >= self.end) {
            self.voters.pop();
        }
        self.chunks.truncate(keep.div_ceil(CHUNK));
        if !keep.is_multiple_of(CHUNK)
            && let Some(tail) = self.chunks.last_mut()
        {
            Arc::make_mut(tail).truncate(keep % CHUNK);
        }
        self.len = keep;
        self.assert_consistent();
        bytes
    }

    /// Applies a power loss. `survivors` maps the number of batches that are only in the page cache to the number that
    /// survive. Returns the bytes lost.
    pub(super) fn lose_page_cache(&mut self, survivors: impl FnOnce(u64) -> u64) -> u64 {
        let first = self.index_of(self.synced.max(self.write_times.written_back()));
        let is_flushed = self.index_of(self.synced) == self.len;
        let keep = if is_flushed { self.len } else { first + survivors((self.len - first) as u64) as usize };
        let cut_at = if keep < self.len { self.entry(keep).batch.base_offset } else { self.end };
        let lost = self.truncate(cut_at);
        self.synced = self.end;
        self.recover();
        lost
    }

    /// Reloads the log after a crash without data loss. Epochs without records are forgotten.
    pub(super) fn reload(&mut self) {
        self.truncate(self.end);
    }

    /// Asserts that the offsets and the indexes agree with the batches.
    fn assert_consistent(&self) {
        assert!(self.synced <= self.end, "only written records are flushed");
        assert_eq!(self.chunks.len(), self.len.div_ceil(CHUNK), "no chunk is empty");
        if let Some(last) = self.len.checked_sub(1) {
            assert_eq!(self.entry(last).batch.next_offset(), self.end, "the log ends with its last batch");
        }
        // A new leader's epoch starts at the end of the log, before it has a record.
        assert!(self.epochs.last().is_none_or(|last| last.start <= self.end), "every epoch starts within the log");
        assert!(self.voters().is_none_or(|(offset, _)| *offset < self.end), "a truncated voter set is forgotten");
    }

    fn assign(&mut self, epoch: i32, start: u64) {
        if self.epochs.last().is_some_and(|last| last.epoch == epoch) {
            return;
        }
        while self.epochs.last().is_some_and(|last| last.epoch >= epoch || last.start >= start) {
            self.epochs.pop();
        }
        self.epochs.push(EpochStart { epoch, start });
    }

    fn entry(&self, index: usize) -> &Entry {
        &self.chunks[index / CHUNK][index % CHUNK]
    }

    /// Returns the index of the batch that contains `offset`, or the batch count if `offset` is at or past the end.
    fn index_of(&self, offset: u64) -> usize {
        if offset >= self.end || self.len == 0 {
            return self.len;
        }
        // Nearly every read is of the last batch.
        if self.entry(self.len - 1).batch.base_offset <= offset {
            return self.len - 1;
        }
        let chunk = self.chunks.partition_point(|chunk| chunk[0].batch.base_offset <= offset).saturating_sub(1);
        chunk * CHUNK + self.chunks[chunk].partition_point(|entry| entry.batch.next_offset() <= offset)
    }
}

impl Hash for Log {
    /// Hashes the digest in place of the batches.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.len, self.end, self.synced, self.generation).hash(state);
        self.digest().hash(state);
        self.epochs.hash(state);
        self.start.hash(state);
        self.snapshots.hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::kraft::records::Record;

    /// Builds a log of single-record batches with the given epochs.
    fn log(epochs: impl IntoIterator<Item = i32>) -> Log {
        let mut log = Log::default();
        for epoch in epochs {
            log.append(Arc::new(Batch::new(log.end(), epoch, vec![Record::NoOp])));
        }
        log
    }

    #[test]
    fn a_truncated_log_equals_one_that_was_never_longer() {
        for keep in [0, 1, 63, 64, 65, 128, 199] {
            let mut cut = log((0..200).map(|n| 1 + n / 100));
            cut.truncate(keep as u64);
            cut.generation = 0;
            assert_eq!(Fingerprint::of(&cut), Fingerprint::of(&log((0..keep).map(|n| 1 + n / 100))), "{keep} batches");
        }
    }

    #[test]
    fn a_diverging_follower_truncates_to_a_prefix_of_the_leaders_log() {
        let leader = log([2, 2, 3, 5, 5]);
        let parting = [vec![2; 4], vec![2, 2, 4, 4, 4], vec![2, 2, 3, 3, 3], vec![4], vec![2, 2, 3, 5, 5, 5], vec![1]];
        for follower in parting {
            let mut own = log(follower.clone());
            let mut rounds = 0;
            while let Some(end) = leader.divergence(own.end(), own.last_epoch()) {
                own.truncate(own.common_end(end));
                rounds += 1;
                assert!(rounds < 5, "{follower:?} does not converge");
            }
            assert!(rounds > 0, "{follower:?} diverges from the leader");
            let mut whole = leader.clone();
            whole.truncate(own.end());
            assert_eq!(own.digest(), whole.digest(), "{follower:?}");
        }
        assert!(leader.divergence(0, 0).is_none() && leader.divergence(3, 3).is_none());
    }

    #[test]
    fn power_loss_keeps_a_prefix_from_the_flushed_part_on() {
        for survivors in 0..=3 {
            let mut log = log([1, 1, 1, 1, 1]);
            log.mark_synced((2, 0));
            log.lose_page_cache(|_| survivors);
            assert_eq!((log.end(), log.has_unsynced()), (2 + survivors, false));
        }
    }
}
