//! The segments of one log, as far as they decide its offsets.

use std::collections::BTreeMap;
use std::ops::Range;

use faultline_gateway::codec::log::LogBatch;
use faultline_jvm::FileChange;
use faultline_types::ranges::Ranges;

use super::paths::{File, LogFile, Stage};

/// The segments of a log, by their base offsets.
#[derive(Clone, Debug, Default)]
pub(in crate::whole::tap) struct Segments {
    live: BTreeMap<u64, Segment>,
    cleaned: Option<Cleaned>,
}

#[derive(Clone, Debug, Default)]
struct Segment {
    /// The position and the offset after each batch.
    ends: Vec<(u64, u64)>,
    /// Whether a power loss has left a part of a batch.
    is_torn: bool,
}

/// The cleaner's replacement for one or more segments.
#[derive(Clone, Debug)]
struct Cleaned {
    base_offset: u64,
    segment: Segment,
    kept: Ranges,
    is_swapping: bool,
}

/// The effect of a change on a log's records, apart from a new start or end.
#[derive(Debug)]
pub(in crate::whole::tap) enum Effect<'a> {
    None,
    Appended(Vec<LogBatch<'a>>),
    /// Compaction has removed the records at these offsets, if they were still there.
    Compacted(Ranges),
}

impl Segment {
    fn size(&self) -> u64 {
        self.ends.last().map_or(0, |(position, _)| *position)
    }

    fn end(&self, base_offset: u64) -> u64 {
        self.ends.last().map_or(base_offset, |(_, offset)| *offset)
    }

    fn cut(&mut self, position: u64) {
        let former = self.size();
        self.ends.retain(|(end, _)| *end <= position);
        self.is_torn = self.size() < position && position < former;
    }

    /// Adds the batches of a write. Kafka writes whole batches, and only at the end.
    fn write<'a>(&mut self, mut position: u64, bytes: &'a [u8]) -> Option<Vec<LogBatch<'a>>> {
        let batches = LogBatch::all(bytes)?;
        let is_whole = batches.iter().map(|batch| batch.size).sum::<usize>() == bytes.len();
        if position != self.size() || !is_whole {
            return None;
        }
        for batch in &batches {
            position += batch.size as u64;
            self.ends.push((position, batch.next_offset));
        }
        Some(batches)
    }
}

impl Segments {
    /// Applies the change of a segment's file. Returns `None` if it is in an unknown format.
    pub(in crate::whole::tap) fn apply<'a>(
        &mut self,
        base_offset: u64,
        stage: Stage,
        change: &'a FileChange,
    ) -> Option<Effect<'a>> {
        match (stage, change) {
            (Stage::Live, FileChange::Created) => _ = self.live.insert(base_offset, Segment::default()),
            // A preallocated segment begins with its new length.
            (Stage::Live, FileChange::Cut(position)) => self.live.entry(base_offset).or_default().cut(*position),
            (Stage::Live, FileChange::Written(position, bytes)) => {
                return self.live.entry(base_offset).or_default().write(*position, bytes).map(Effect::Appended);
            }
            (Stage::Cleaned, FileChange::Created) => self.cleaned = Some(Cleaned::new(base_offset)),
            (Stage::Cleaned, FileChange::Written(position, bytes)) => {
                let is_same = |it: &Cleaned| it.base_offset == base_offset && *position > 0;
                let cleaned = self.cleaned.take().filter(is_same).unwrap_or_else(|| Cleaned::new(base_offset));
                self.cleaned.insert(cleaned).write(*position, bytes)?;
            }
            (_, FileChange::Renamed(to)) => {
                if let Some(File::Replica { file, .. } | File::Metadata(file)) = File::parse(to)
                    && let LogFile::Segment(_, next) = file
                {
                    return Some(self.rename(base_offset, stage, next));
                }
            }
            _ => {}
        }
        Some(Effect::None)
    }

    /// Follows `LocalLog.replaceSegments`. Readers get the cleaned segment in place of the first old one at once, and
    /// in place of each other one when that is deleted.
    fn rename(&mut self, base_offset: u64, from: Stage, to: Stage) -> Effect<'static> {
        match (from, to) {
            (Stage::Cleaned, Stage::Swap) => {
                self.cleaned.take_if(|cleaned| cleaned.base_offset != base_offset);
                self.cleaned.get_or_insert_with(|| Cleaned::new(base_offset)).is_swapping = true;
                return Effect::Compacted(self.removed_from(base_offset));
            }
            (Stage::Live, Stage::Deleted) => {
                let removed = self.removed_from(base_offset);
                self.live.remove(&base_offset);
                return Effect::Compacted(removed);
            }
            (Stage::Swap, Stage::Live) => {
                if let Some(cleaned) = self.cleaned.take() {
                    self.live.insert(cleaned.base_offset, cleaned.segment);
                }
            }
            _ => {}
        }
        Effect::None
    }

    /// Returns the offsets of a segment that the current swap removes.
    fn removed_from(&self, base_offset: u64) -> Ranges {
        let mut removed = Ranges::default();
        if let Some((cleaned, old)) = self.swap().zip(self.live.get(&base_offset)) {
            for offset in cleaned.kept.gaps(base_offset, old.end(base_offset)) {
                removed.add(offset, offset + 1);
            }
        }
        removed
    }

    fn swap(&self) -> Option<&Cleaned> {
        self.cleaned.as_ref().filter(|cleaned| cleaned.is_swapping)
    }

    /// Returns the log's offsets; `None` while it has no segment.
    pub(in crate::whole::tap) fn offsets(&self) -> Option<Range<u64>> {
        let (last, segment) = self.live.last_key_value()?;
        let (&first, _) = self.live.first_key_value()?;
        // During a swap, the cleaned segment already stands for the deleted ones.
        let first = self.swap().map_or(first, |cleaned| cleaned.base_offset.min(first));
        Some(first..segment.end(*last))
    }

    /// Does what `LogLoader` does at a start: it completes a swap, and deletes all that follows a torn batch. Returns the
    /// offsets that this has compacted.
    pub(in crate::whole::tap) fn recover(&mut self) -> Ranges {
        let mut removed = Ranges::default();
        if let Some(cleaned) = self.swap() {
            let replaced = cleaned.base_offset..cleaned.segment.end(cleaned.base_offset);
            for base_offset in Vec::from_iter(self.live.range(replaced).map(|(offset, _)| *offset)) {
                removed.add_all(&self.removed_from(base_offset));
                self.live.remove(&base_offset);
            }
            self.rename(0, Stage::Swap, Stage::Live);
        }
        self.cleaned = None;

        if let Some((&torn, segment)) = self.live.iter_mut().find(|(_, segment)| segment.is_torn) {
            segment.is_torn = false;
            self.live.split_off(&(torn + 1));
        }
        removed
    }

    /// Iterates over the offsets of each segment from the one with this base offset on.
    pub(in crate::whole::tap) fn ranges_from(&self, base_offset: u64) -> impl Iterator<Item = Range<u64>> {
        self.live.range(base_offset..).map(|(base_offset, segment)| *base_offset..segment.end(*base_offset))
    }
}

impl Cleaned {
    fn new(base_offset: u64) -> Self {
        Self { base_offset, segment: Segment::default(), kept: Ranges::default(), is_swapping: false }
    }

    fn write(&mut self, position: u64, bytes: &[u8]) -> Option<()> {
        for batch in self.segment.write(position, bytes)? {
            for offset in batch.map_with_offsets(|offset, _| Some(offset))? {
                self.kept.add(offset, offset + 1);
            }
        }
        Some(())
    }
}
