//! The delay of automatic restarts, and the limit on their rate.

use faultline_types::supervisor::{Platform, Timers};
use faultline_types::time::{Instant, Span};

/// Uptime after which the kubelet forgets a back-off (`HasExpiredFunc` in `kubelet.go`).
const STABLE_UPTIME: Span = Span::from_secs(600);

/// The starts of a node since a person or an operator last started it.
#[derive(Clone, Debug, Default)]
pub(super) struct Restarts {
    last_delay: Option<Span>,
    /// The beginning of the start limit's interval, and the starts in it.
    window: Option<(Instant, u32)>,
}

impl Restarts {
    /// Returns the delay after an exit; `None` if the node is not restarted.
    pub(super) fn delay(&mut self, timers: &Timers, uptime: Span) -> Option<Span> {
        let back_off = timers.back_off?;
        let is_kubelet = timers.platform != Platform::Systemd;
        let delay = match self.last_delay {
            // The kubelet's first restart is immediate (`doBackOff`).
            None if is_kubelet => Span::ZERO,
            Some(_) if is_kubelet && uptime > STABLE_UPTIME => Span::ZERO,
            None => back_off.initial,
            Some(last) => (last * 2).max(back_off.initial).min(back_off.max),
        };
        self.last_delay = Some(delay);
        Some(delay)
    }

    /// Counts a start, and returns whether the start limit allows it.
    pub(super) fn admit(&mut self, timers: &Timers, now: Instant) -> bool {
        let Some(limit) = timers.start_limit else { return true };
        self.window.take_if(|(began, _)| now - *began > limit.interval);
        let (_, starts) = self.window.get_or_insert((now, 0));
        *starts += 1;
        *starts <= limit.burst
    }
}
