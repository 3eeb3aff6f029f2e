//! The recovery of the metadata log at a controller's start, which can discard the log since Kafka 4.0.
//!
//! Recovery ends by writing and flushing a producer snapshot. `LogLoader.recoverLog` takes an `IOException` from that for
//! a corrupt segment, and empties the segment. The metadata log is recovered from its first segment at every start.

use faultline_types::defect::Defects;
use faultline_types::observation::Observation;
use faultline_types::process::DiskError;
use faultline_types::time::Span;

use super::Raft;
use crate::messages::Ctx;

/// The model does not flush the producer snapshot. A node's first fsync stands for that, if it ends so soon after the start.
const FIRST_SYNC: Span = Span::from_secs(3);

impl Raft {
    /// Discards the log if there is no room for the producer snapshot.
    pub(super) fn recover_log(&mut self, ctx: &mut Ctx<'_>) {
        // The set of bug flags is closed, so this bug follows the release. Only idealised Kafka has no flags.
        let has_bug = self.spec.rules.supported_version.major >= 4 && self.spec.defects != Defects::NONE;
        if !has_bug || !self.is_controller() || self.disk.log().end() == 0 {
            return;
        }

        let is_full = match ctx.disk.failing {
            Some(error) => error == DiskError::Full,
            // An earlier snapshot is deleted first, which makes room for the new one.
            None if self.disk.has_producer_snapshot => false,
            None => ctx.disk.used.saturating_add(ctx.disk.block) > ctx.disk.capacity,
        };
        self.disk.has_producer_snapshot = !is_full;
        if is_full {
            self.discard_log(ctx);
        } else {
            self.recovers_until = Some(ctx.now + FIRST_SYNC);
        }
    }

    /// Discards the log if the first fsync after the start has failed. A disk that also fails writes cannot truncate it.
    pub(super) fn on_first_sync(&mut self, ctx: &mut Ctx<'_>, result: Result<(), DiskError>) {
        let is_of_recovery = self.recovers_until.take().is_some_and(|until| ctx.now <= until);
        if is_of_recovery && result.is_err() && ctx.disk.failing.is_none() {
            self.discard_log(ctx);
        }
    }

    fn discard_log(&mut self, ctx: &mut Ctx<'_>) {
        let from = self.disk.log().end();
        self.disk.discard_log(ctx);
        let to = self.disk.log().end();
        if to < from {
            ctx.observe(Observation::QuorumLogDiscarded { from, to });
        }
    }
}
