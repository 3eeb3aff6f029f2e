//! A log's auxiliary files: two indexes and a producer snapshot. They are small, so they matter only for the blocks
//! that they occupy on a full disk.

/// Space needed by the first write to a page of a mapped file, whatever the block size (`ext4_page_mkwrite`).
const PAGE: u64 = 4_096;
/// Bytes of an entry of `OffsetIndex` and of `TimeIndex`.
const ENTRY_BYTES: [u64; 2] = [8, 12];
/// `log.index.interval.bytes`: bytes of records per entry in each index.
const INTERVAL: u64 = 4_096;

/// Returns the disk space of an empty log: its directory, plus the space that trimming its indexes can free later.
pub(super) fn new_log_bytes(block: u64) -> u64 {
    block + ENTRY_BYTES.len() as u64 * PAGE.saturating_sub(block)
}

/// Disk space accounting for one log's indexes and producer snapshot.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct SmallFiles {
    /// Size of the producer snapshot; 0 if there is none.
    snapshot: u64,
    /// Bytes freed by trimming the indexes. The next entry needs whole pages again.
    trimmed: u64,
    /// Size of the segment when the indexes were trimmed.
    trimmed_at: u64,
}

impl SmallFiles {
    /// Returns the space that a snapshot needs: one block, unless it replaces an existing snapshot.
    pub(super) fn snapshot_room(self, block: u64) -> u64 {
        if self.snapshot == 0 { block } else { 0 }
    }

    /// Records a snapshot that used `room` additional bytes.
    pub(super) fn snapshot_taken(&mut self, room: u64) {
        self.snapshot += room;
    }

    /// Returns the space needed to rebuild a segment's indexes.
    pub(super) fn index_room(self) -> u64 {
        self.trimmed
    }

    /// Returns the index space needed to append to a segment of `segment` bytes; 0 until the next entry is due.
    pub(super) fn index_room_at(self, segment: u64) -> u64 {
        if self.trimmed > 0 && segment > self.trimmed_at + INTERVAL { self.trimmed } else { 0 }
    }

    /// Records that the indexes occupy whole pages again.
    pub(super) fn index_written(&mut self) {
        self.trimmed = 0;
    }

    /// Trims the index files to their last entry (`AbstractIndex.trimToValidSize`). Returns the bytes freed, which is 0
    /// if blocks are as large as pages.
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

    /// Deletes the snapshot and returns its size.
    pub(super) fn delete_snapshot(&mut self) -> u64 {
        std::mem::take(&mut self.snapshot)
    }
}

#[test]
fn trimming_indexes_frees_space_if_blocks_are_smaller_than_pages() {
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
