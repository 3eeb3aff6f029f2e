//! The clock of the Raft thread's deadlines. Kafka reads the wall clock for them (`Time.milliseconds`), and the monotonic
//! one for sleeping and for delayed fetches.

use faultline_types::defect::{Defect, Defects};
use faultline_types::time::{Instant, Span};

use crate::kafka::wall_clock::WallClock;
use crate::messages::Ctx;

/// Longest sleep while the clock is behind a time that it has shown. Kafka's timers are then frozen, and the thread
/// wakes whenever their remaining time has passed, which is about a second with the default timeouts.
const MAX_SLEEP_WHILE_BEHIND: Span = Span::from_secs(1);

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Clock {
    is_wall: bool,
    pub(super) wall: WallClock,
    latest: Instant,
}

impl Clock {
    pub(super) fn new(defects: Defects) -> Self {
        Self { is_wall: defects.has(Defect::QuorumOnWallClock), wall: WallClock::default(), latest: Instant::ZERO }
    }

    pub(super) fn now(self, ctx: &Ctx<'_>) -> Instant {
        if self.is_wall { self.wall.now(ctx) } else { ctx.now }
    }

    /// Returns the monotonic time at which the thread checks a deadline.
    pub(super) fn wake_up_for(&mut self, ctx: &Ctx<'_>, deadline: Instant) -> Instant {
        let now = self.now(ctx);
        self.latest = self.latest.max(now);
        if deadline == Instant::MAX {
            return deadline;
        }
        let remaining = deadline.since(now);
        ctx.now + if now < self.latest { remaining.min(MAX_SLEEP_WHILE_BEHIND) } else { remaining }
    }
}
