//! Writing and deleting snapshots, and transferring them from the leader to a node that needs one.

use std::sync::Arc;

use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use super::role::Role;
use super::{Raft, RaftEvent};
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::messages::{RaftAnswer, RaftResponse};
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::kraft::voters::Replica;
use crate::kafka::protocol::{EpochEnd, ErrorCode};
use crate::messages::Ctx;

impl Raft {
    /// Returns the high watermark known to this node.
    pub fn high_watermark(&self) -> u64 {
        self.high_watermark.unwrap_or(0)
    }

    /// Returns the log start offset; a snapshot covers the records below it.
    pub fn log_start(&self) -> u64 {
        self.disk.log().start()
    }

    /// Writes `image`, the state produced by all records below `end`, as a snapshot (`createSnapshot`).
    pub fn write_snapshot(&mut self, ctx: &mut Ctx<'_>, end: u64, image: &Image) {
        self.disk.write_snapshot(ctx, end, image);
    }

    /// Applies snapshot retention once a minute (`RaftMetadataLogCleanerManager`). Returns the time of the next run, or
    /// `Instant::MAX` if there is nothing to delete.
    pub(super) fn clean_log(&mut self, ctx: &mut Ctx<'_>) -> Instant {
        if self.cleans_at <= ctx.now {
            self.cleans_at = ctx.now + CLEANING_INTERVAL;
            self.disk.clean(ctx, &self.spec.config);
        }
        if self.disk.log().has_older_snapshots() { self.cleans_at } else { Instant::MAX }
    }

    /// `handleFetchSnapshotRequest`. Kafka transfers snapshots over 8 MiB in chunks; the model sends them whole.
    pub(super) fn answer_snapshot(&mut self, now: Instant, replica: Replica, epoch: i32, id: EpochEnd) -> RaftResponse {
        let error = self.validate_leader_request(epoch);
        if error != ErrorCode::None {
            return self.response(error, RaftAnswer::Heard);
        }
        let snapshot = self.disk.log().snapshot(id).cloned();
        if let Role::Leader(leading) = &mut self.role
            && snapshot.is_some()
        {
            leading.on_fetch(replica, now);
        }
        self.response(ErrorCode::None, RaftAnswer::Snapshot(snapshot))
    }

    /// Handles a fetch response that announces a snapshot instead of records.
    pub(super) fn on_snapshot_required(&mut self, ctx: &mut Ctx<'_>, id: EpochEnd) {
        if let Role::Follower { snapshot, .. } = &mut self.role {
            *snapshot = Some(id);
        }
        self.reset_fetch_timeout(ctx);
    }

    /// `handleFetchSnapshotResponse`. If the leader has deleted the snapshot meanwhile, it has a newer one.
    pub(super) fn on_snapshot(&mut self, ctx: &mut Ctx<'_>, answer: Option<Arc<Snapshot>>) {
        let Role::Follower { snapshot: awaited, .. } = &mut self.role else { return };
        let awaited = awaited.take();
        self.reset_fetch_timeout(ctx);
        if let Some(snapshot) = answer.filter(|snapshot| Some(snapshot.id) == awaited)
            && self.disk.take_snapshot(ctx, snapshot).is_err()
        {
            ctx.exit(super::DISK_FAILED);
        }
    }

    /// Handles the replacement of the log by a snapshot from the leader. `from` is the previous log end offset.
    /// Everything in the snapshot is committed.
    pub(super) fn on_snapshot_stored(&mut self, ctx: &mut Ctx<'_>, from: u64) {
        let Some(snapshot) = self.disk.log().latest_snapshot() else { return };
        let EpochEnd { epoch, end_offset: end } = snapshot.id;
        let digest = snapshot.digest;
        ctx.observe(Observation::MetadataSnapshotLoaded { from, end, epoch, digest });
        self.raise_high_watermark(ctx, Some(end));
    }

    /// Delivers the latest snapshot to a state machine that is empty or behind the log start offset
    /// (`updateListenersProgress`).
    pub(super) fn deliver_snapshot(&mut self) {
        if self.delivered == 0 || self.delivered < self.disk.log().start() {
            let Some(snapshot) = self.disk.log().latest_snapshot() else { return };
            self.delivered = snapshot.id.end_offset;
            self.events.push_back(RaftEvent::Snapshot(Arc::clone(snapshot)));
        }
    }
}

const CLEANING_INTERVAL: Span = Span::from_secs(60);
