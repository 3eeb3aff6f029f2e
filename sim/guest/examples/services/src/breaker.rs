//! A circuit breaker.

use std::time::Duration;

use faultline_guest as guest;
use tokio::time::Instant;

/// Number of consecutive failures that opens the breaker.
pub(crate) const FAILURE_THRESHOLD: u32 = 3;
/// Time from opening until the next trial request.
const COOLDOWN: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug)]
pub(crate) enum Breaker {
    /// Requests pass.
    Closed { failures: u32 },
    /// Requests are rejected.
    Open { until: Instant },
    /// One trial request is in flight, and the others are rejected.
    HalfOpen,
}

/// Permission for one request, whose result must go to [`Breaker::record`].
pub(crate) enum Permit {
    Regular,
    Trial,
}

impl Breaker {
    pub(crate) fn new() -> Self {
        Self::Closed { failures: 0 }
    }

    /// Returns `None` if the request is rejected.
    pub(crate) fn admit(&mut self) -> Option<Permit> {
        match *self {
            Self::Closed { .. } => Some(Permit::Regular),
            Self::Open { until } if until <= Instant::now() => {
                self.enter(Self::HalfOpen, "half_open");
                Some(Permit::Trial)
            }
            Self::Open { .. } | Self::HalfOpen => None,
        }
    }

    pub(crate) fn record(&mut self, permit: Permit, succeeded: bool) {
        match (permit, *self, succeeded) {
            // The request began before the breaker opened, so its result is out of date.
            (Permit::Regular, Self::Open { .. } | Self::HalfOpen, _) => {}
            (Permit::Regular, Self::Closed { .. }, true) => *self = Self::new(),
            (Permit::Regular, Self::Closed { failures }, false) if failures + 1 < FAILURE_THRESHOLD => {
                *self = Self::Closed { failures: failures + 1 };
            }
            (Permit::Trial, _, true) => self.enter(Self::new(), "closed"),
            (_, _, false) => self.enter(Self::Open { until: Instant::now() + COOLDOWN }, "open"),
        }
    }

    fn enter(&mut self, state: Self, name: &str) {
        *self = state;
        guest::event(format!("circuit breaker: {name}"));
        guest::count(&format!("breaker.{name}"));
    }
}
