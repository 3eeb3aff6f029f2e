//! The files beside a log's records: two indexes and a snapshot of its producers. They are small, so that they matter by the blocks
//! that they take, and only where a disk is full.

/// What the first write into a page of a mapped file needs room for, however small the blocks are (`ext4_page_mkwrite`).
const PAGE: u64 = 4_096;
/// Bytes of an entry of `OffsetIndex` and of `TimeIndex`.
const ENTRY_BYTES: [u64; 2] = [8, 12];
/// `log.index.interval.bytes`: both indexes get an entry for so many bytes of records.
const INTERVAL: u64 = 4_096;

/// What a log without records takes: its directory, and all that its indexes may give back later.
pub(super) fn new_log_bytes(block: u64) -> u64 {
    block + ENTRY_BYTES.len() as u64 * PAGE.saturating_sub(block)
}

/// See the module.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct SmallFiles {
    /// What the snapshot of producers takes; 0 where there is none.
    snapshot: u64,
    /// What the ends of the index files have given back: the next entry needs whole pages again.
    trimmed: u64,
    /// Bytes of the segment then.
    trimmed_at: u64,
}

impl SmallFiles {
    /// What a snapshot needs: a block, where none is to be replaced.
    pub(super) fn snapshot_room(self, block: u64) -> u64 {
        if self.snapshot == 0 { block } else { 0 }
    }

    /// A snapshot was written that needed this `room`.
    pub(super) fn snapshot_taken(&mut self, room: u64) {
        self.snapshot += room;
    }

    /// What the indexes need for all entries of a segment that they are to be rebuilt for.
    pub(super) fn index_room(self) -> u64 {
        self.trimmed
    }

    /// What they need for an append behind `segment` bytes: nothing up to the next entry.
    pub(super) fn index_room_at(self, segment: u64) -> u64 {
        if self.trimmed > 0 && segment > self.trimmed_at + INTERVAL { self.trimmed } else { 0 }
    }

    /// The indexes have their pages.
    pub(super) fn index_written(&mut self) {
        self.trimmed = 0;
    }

    /// `AbstractIndex.trimToValidSize`: the files end with their last entry. Returns the bytes given back, which are none where
    /// blocks are as large as pages.
    pub(super) fn trim_indexes(&mut self, segment: u64, block: u64) -> u64 {
        let entries = segment / INTERVAL;
        let spare = |entry: u64| {
            let bytes = entries * entry;
            bytes.next_multiple_of(PAGE).saturating_sub(bytes.next_multiple_of(block))
        };
        let freed = ENTRY_BYTES.map(spare).iter().sum::<u64>().saturating_sub(self.trimmed);
        self.trimmed += freed;
        self.trimmed_at = segment;
        freed
    }

    /// The snapshot is deleted. Returns what it took.
    pub(super) fn delete_snapshot(&mut self) -> u64 {
        std::mem::take(&mut self.snapshot)
    }
}

#[test]
fn indexes_give_back_what_blocks_are_smaller_than_pages() {
    let check = |segment: u64, block: u64, expected: u64| {
        let mut files = SmallFiles::default();
        assert_eq!(files.trim_indexes(segment, block), expected, "{segment} bytes in blocks of {block}");
        assert_eq!(files.trim_indexes(segment, block), 0, "once");
        assert_eq!(files.index_room(), expected);
    };
    check(0, 1_024, 0);
    check(100 * INTERVAL, 1_024, 3_072 + 2_048); // 800 and 1,200 bytes.
    check(100 * INTERVAL, 4_096, 0);
    check(100 * INTERVAL, 65_536, 0);
}

#[test]
fn a_trimmed_index_needs_its_pages_with_the_next_entry() {
    let mut files = SmallFiles::default();
    files.trim_indexes(10_000, 1_024);
    assert_eq!(files.index_room_at(10_000 + INTERVAL), 0);
    assert_eq!(files.index_room_at(10_001 + INTERVAL), 6_144);
    files.index_written();
    assert_eq!(files.index_room_at(100_000), 0);
}
