//! Snapshots of the metadata log, which replace records with the state they produce.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::config::QuorumConfig;
use super::image::Image;
use super::records::Batch;
use super::voters::Voters;
use crate::kafka::protocol::EpochEnd;
use crate::time::Instant;

/// The state produced by all records below an offset.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// The snapshot id: the epoch of the last record, and the offset after it.
    pub id: EpochEnd,
    /// The cluster's metadata.
    pub image: Image,
    /// The voter set and the offset of its record.
    pub voters: Option<(u64, Voters)>,
    /// Digest of the records.
    pub digest: u64,
    /// Time of the last record. The model approximates it by the time of the snapshot, since a quorum is never idle for
    /// long.
    pub at: Instant,
}

impl Snapshot {
    /// Returns the bootstrap snapshot that `kafka-storage.sh format` writes for a dynamic quorum, which holds only the
    /// voters. It is never sent to another node.
    pub fn of_format() -> Self {
        let id = EpochEnd { epoch: 0, end_offset: 0 };
        Self { id, image: Image::default(), voters: None, digest: 0, at: Instant::ZERO }
    }

    /// Returns the size in bytes, on disk and on the wire.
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
    /// Hashes the digest in place of the records and the image.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.id, self.digest).hash(state);
    }
}

/// Decides when a node writes its next snapshot (`SnapshotGenerator`).
#[derive(Clone, Debug, Hash)]
pub struct SnapshotGenerator {
    config: Arc<QuorumConfig>,
    /// Bytes committed since the last snapshot.
    bytes: u64,
    since: Instant,
    /// Whether the node has caught up with the high watermark since it started. Batches before that do not trigger a
    /// snapshot.
    is_loaded: bool,
}

impl SnapshotGenerator {
    /// Creates the generator of a node that has just started.
    pub fn new(config: Arc<QuorumConfig>) -> Self {
        Self { config, bytes: 0, since: Instant::ZERO, is_loaded: false }
    }

    /// Records a committed batch and returns whether a snapshot is due.
    pub fn on_commit(&mut self, batch: &Batch, high_watermark: u64, now: Instant) -> bool {
        if !self.is_loaded {
            self.is_loaded = batch.next_offset() >= high_watermark;
            self.reset_counters(now);
            return false;
        }
        self.bytes += u64::from(batch.size());
        let is_late = self.config.snapshot_interval().is_some_and(|interval| now.since(self.since) >= interval);
        let is_due = is_late || self.bytes >= self.config.snapshot_bytes;
        if is_due {
            self.reset_counters(now);
        }
        is_due
    }

    /// Resets the counters after a snapshot was written or loaded.
    pub fn reset_counters(&mut self, now: Instant) {
        (self.bytes, self.since) = (0, now);
    }

    /// Former name of [`Self::reset_counters`].
    #[doc(hidden)]
    pub fn begin_anew(&mut self, now: Instant) {
        self.reset_counters(now);
    }
}

/// Size of a snapshot's header, footer and feature records.
const HEADER: u32 = 300;
