//! The initial offset of a broker's periodic timers within their periods.
//!
//! A real broker has run for an unknown time when a fault occurs, so the fault falls anywhere between two ISR checks,
//! heartbeats or pings. In a simulation, faults start a fixed time after start-up. Without a random offset, every seed
//! would show the same detection time, such as 44 s for an ISR shrink that really takes 30 to 45 s.

use faultline_types::time::Span;

use crate::messages::Ctx;

/// The point of its period at which a timer starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum TimerPhase {
    /// Timers count from the start of the process, as they do after any restart.
    FromStart,
    /// Each timer starts at a random point of its period.
    Random,
}

impl TimerPhase {
    /// Returns the delay before a timer with this period first fires; `None` to keep Kafka's own initial delay.
    pub(crate) fn offset(self, ctx: &mut Ctx<'_>, period: Span) -> Option<Span> {
        (self == Self::Random).then(|| ctx.random.span(Span::ZERO, period))
    }
}
