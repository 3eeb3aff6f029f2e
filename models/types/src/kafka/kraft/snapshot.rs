//! Snapshots of the metadata log: what its records come to, in place of the records.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::config::QuorumConfig;
use super::image::Image;
use super::records::Batch;
use super::voters::Voters;
use crate::kafka::protocol::EpochEnd;
use crate::time::Instant;

/// What all records below some offset come to.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// Its name: the epoch of the last record, and the offset after it.
    pub id: EpochEnd,
    /// The cluster's metadata.
    pub image: Image,
    /// Who votes, with the offset of the record that says so.
    pub voters: Option<(u64, Voters)>,
    /// Digest of the records.
    pub digest: u64,
    /// When the last record was written; here when the snapshot was, since a quorum never rests for long.
    pub at: Instant,
}

impl Snapshot {
    /// What `kafka-storage.sh format` leaves where voters can change: nothing but who they are. It is never sent to anybody.
    pub fn of_format() -> Self {
        let id = EpochEnd { epoch: 0, end_offset: 0 };
        Self { id, image: Image::default(), voters: None, digest: 0, at: Instant::ZERO }
    }

    /// Bytes, on the disk and on the wire.
    pub fn size(&self) -> u32 {
        HEADER + self.image.size()
    }
}

impl PartialEq for Snapshot {
    fn eq(&self, other: &Self) -> bool {
        (self.id, self.digest) == (other.id, other.digest)
    }
}

impl Eq for Snapshot {}

impl Hash for Snapshot {
    /// The digest stands for the records, and they for what they come to.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.id, self.digest).hash(state);
    }
}

/// When a node writes its next snapshot (`SnapshotGenerator`).
#[derive(Clone, Debug, Hash)]
pub struct SnapshotGenerator {
    config: Arc<QuorumConfig>,
    /// Since the last one.
    bytes: u64,
    since: Instant,
    /// Whether the node knows what was committed when it started. Nothing counts before.
    is_loaded: bool,
}

impl SnapshotGenerator {
    /// That of a node which has just started.
    pub fn new(config: Arc<QuorumConfig>) -> Self {
        Self { config, bytes: 0, since: Instant::ZERO, is_loaded: false }
    }

    /// The node has taken a batch, of all that is committed below `high_watermark`. Returns whether it is to write a snapshot now.
    pub fn on_commit(&mut self, batch: &Batch, high_watermark: u64, now: Instant) -> bool {
        if !self.is_loaded {
            self.is_loaded = batch.next_offset() >= high_watermark;
            self.begin_anew(now);
            return false;
        }
        self.bytes += u64::from(batch.size());
        let is_late = self.config.snapshot_interval().is_some_and(|interval| now.since(self.since) >= interval);
        let is_due = is_late || self.bytes >= self.config.snapshot_bytes;
        if is_due {
            self.begin_anew(now);
        }
        is_due
    }

    /// The node has written a snapshot, or has read one.
    pub fn begin_anew(&mut self, now: Instant) {
        (self.bytes, self.since) = (0, now);
    }
}

/// The records that begin and end a snapshot, with those of the features.
const HEADER: u32 = 300;
