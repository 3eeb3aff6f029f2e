//! Wall-clock time, for rates, `--for` and `--budget`. Never used inside a run.
#![expect(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "wall-clock time is not part of a simulated run"
)]

use std::time::{Duration, Instant};

/// Wall-clock time since a command started or resumed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stopwatch(Instant);

impl Stopwatch {
    /// Starts measuring.
    pub(crate) fn start() -> Self {
        Self(Instant::now())
    }

    /// Returns the time since the start.
    pub(crate) fn elapsed(self) -> Duration {
        self.0.elapsed()
    }
}
