//! One pass of the cleaner over a log (`Cleaner.doClean`). It is atomic and takes no time.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::ProducerId;
use faultline_types::kafka::cleanup::{Cleaned, Key};
use faultline_types::kafka::transaction::{Outcome, TxnPart};
use faultline_types::ranges::Ranges;
use faultline_types::time::{Instant, Span};
use triomphe::Arc as Shared;

use super::{Compaction, Header, Log};
use crate::kafka::config::BrokerConfig;

impl Log {
    /// Cleans the log if it is dirty enough at the wall-clock time `wall`. Returns the offsets of the removed records,
    /// and the bytes freed.
    pub(in crate::kafka::replica) fn clean(
        &mut self,
        config: &BrokerConfig,
        defects: Defects,
        wall: Instant,
    ) -> Option<(Ranges, u64)> {
        let first_dirty = self.content.compaction.as_ref().map_or(0, |it| it.first_dirty).max(self.log_start);
        let stable = match defects.has(Defect::CleanAboveHw) {
            true => self.producers().transactions().first_unstable_offset(self.high_watermark).unwrap_or(u64::MAX),
            false => self.last_stable_offset(),
        };
        let end = self.content.segments.cleanable_end(first_dirty, stable, config, wall)?;
        let content = Shared::make_mut(&mut self.content);
        content.segments.merge_below(end, config.log_segment_bytes.into());
        content.compaction.get_or_insert_default().first_dirty = end;

        let pass = Pass { log: self, compaction: self.content.compaction.as_ref()?, config, defects, wall, end };
        let changes = pass.rewrite(&pass.offset_map(first_dirty));
        // The cleaner flushes its segments before it swaps them in.
        self.synced = self.synced.max(end);
        let before = self.size();
        self.apply(&changes, end);
        Some((changes.removed, before - self.size()))
    }

    /// Removes records, and replaces the empty batches and the horizons below `end`.
    fn apply(&mut self, changes: &Cleaned, end: u64) {
        let content = Shared::make_mut(&mut self.content);
        let mut cleaned = content.compaction.get_or_insert_default().cleaned.clone();
        cleaned.removed.add_all(&changes.removed);
        // A batch that DeleteRecords has hidden keeps its size until its segment is deleted.
        let is_untouched = |base: &u64| !(self.log_start..end).contains(base);
        cleaned.empty.retain(is_untouched);
        cleaned.empty.extend(&changes.empty);
        cleaned.horizons.retain(|base, _| is_untouched(base));
        cleaned.horizons.extend(&changes.horizons);
        let mut segments = std::mem::take(&mut content.segments);
        for batch in content.remaining(self.log_start, end) {
            let freed = content.size(batch) - cleaned.size(batch.base_offset, batch.next_offset(), batch.size);
            segments.shrink(batch.base_offset, freed.into());
        }
        content.segments = segments;
        content.compaction.get_or_insert_default().cleaned = cleaned;
    }
}

/// The inputs of a pass, which cleans the log up to `end`.
struct Pass<'a> {
    log: &'a Log,
    compaction: &'a Compaction,
    config: &'a BrokerConfig,
    defects: Defects,
    wall: Instant,
    end: u64,
}

impl Pass<'_> {
    /// Iterates over the offsets of a batch's remaining records.
    fn records(&self, batch: Header) -> impl Iterator<Item = u64> {
        self.compaction.cleaned.removed.gaps(batch.base_offset, batch.next_offset())
    }

    /// Returns the last offset of each key in the dirty range, without aborted records (`Cleaner.buildOffsetMap`).
    fn offset_map(&self, first_dirty: u64) -> ChunkedMap<u64, u64> {
        let mut transactions = Transactions::new(self.log.aborted(first_dirty, self.end));
        let batches = self.log.content.remaining(first_dirty, self.end);
        let valid = batches.filter(|batch| !transactions.is_obsolete(*batch, self.records(*batch).next().is_none()));
        let mut latest = ChunkedMap::new();
        latest.extend(valid.flat_map(|it| self.records(it)).filter_map(|it| Some((self.compaction.key(it).id()?, it))));
        latest
    }

    /// Returns the records to remove, and the empty batches and horizons that remain (`Cleaner.cleanInto`).
    fn rewrite(&self, latest: &ChunkedMap<u64, u64>) -> Cleaned {
        let Self { log, compaction, config, defects, wall, end } = *self;
        let retention_ns = config.log_cleaner_delete_retention_ms.saturating_mul(1_000_000);
        let new_horizon = Instant::from_ns(wall.as_ns().saturating_add(retention_ns));
        let producer_expiration = Span::from_ms(config.producer_id_expiration_ms.into());
        let is_overwritten = |id: u64, offset: u64| latest.get(&id).is_some_and(|last| *last > offset);
        let mut transactions = Transactions::new(log.aborted(log.log_start, end));
        let mut segment = 0;
        let mut changes = Cleaned::default();
        for batch in log.content.remaining(log.log_start, end) {
            let previous = std::mem::replace(&mut segment, log.content.segments.index_of(batch.base_offset));
            if previous != segment && defects.has(Defect::MarkerRemovedEarly) {
                transactions.with_batches.clear();
            }
            let is_obsolete = transactions.is_obsolete(batch, self.records(batch).next().is_none());
            let horizon = compaction.cleaned.horizons.get(&batch.base_offset).copied();
            let has_expired = horizon.is_some_and(|horizon| horizon <= wall);
            let mut is_empty = true;
            for offset in self.records(batch) {
                let key = compaction.key(offset);
                let (goes_now, goes_at_horizon) = match batch.transaction {
                    Some(TxnPart::Marker { outcome, .. }) => {
                        let has_key = defects.has(Defect::MarkerCompactedByKey);
                        (has_key && is_overwritten((outcome == Outcome::Commit).into(), offset), is_obsolete)
                    }
                    _ if is_obsolete || key == Key::NULL => (true, false),
                    _ => (key.id().is_some_and(|id| is_overwritten(id, offset)), key.is_tombstone()),
                };
                if goes_now || goes_at_horizon && has_expired {
                    changes.removed.add(offset, offset + 1);
                    continue;
                }
                is_empty = false;
                changes
                    .horizons
                    .extend(horizon.or(goes_at_horizon.then_some(new_horizon)).map(|it| (batch.base_offset, it)));
            }
            // The last batch stays, so that readers reach the end of the range (KAFKA-17076).
            if is_empty && (batch.next_offset() == end || log.producers().rests_on(batch, wall, producer_expiration)) {
                changes.empty.insert(batch.base_offset);
            }
        }
        changes
    }
}

/// The transactions that are open at the cleaner's position (`CleanedTransactionMetadata`).
struct Transactions {
    /// The aborted transactions that have not begun yet, as producer and first offset. The next one is last.
    upcoming: Vec<(ProducerId, u64)>,
    aborted: ChunkedSet<ProducerId>,
    /// The producers of whose open transaction the pass has read a batch, even an empty one.
    with_batches: ChunkedSet<ProducerId>,
}

impl Transactions {
    fn new(mut upcoming: Vec<(ProducerId, u64)>) -> Self {
        upcoming.sort_unstable_by_key(|(_, first_offset)| std::cmp::Reverse(*first_offset));
        Self { upcoming, aborted: ChunkedSet::new(), with_batches: ChunkedSet::new() }
    }

    /// Reads the next batch. Returns whether it is aborted, or is the marker of a transaction that has no batch left.
    fn is_obsolete(&mut self, batch: Header, is_empty: bool) -> bool {
        let Some((part, mark)) = batch.transaction.zip(batch.producer) else { return false };
        while let Some((producer, _)) = self.upcoming.pop_if(|(_, first_offset)| *first_offset < batch.next_offset()) {
            self.aborted.insert(producer);
        }
        match part {
            TxnPart::Data => {
                self.with_batches.insert(mark.id);
                self.aborted.contains(&mark.id)
            }
            TxnPart::Marker { .. } if is_empty => true,
            TxnPart::Marker { .. } => {
                self.aborted.remove(&mark.id);
                !self.with_batches.remove(&mark.id)
            }
        }
    }
}
