//! Translates turmoil's latency and failure settings into the kernel's links.

use std::time::Duration;

use faultline_engine::net::netem::Ppm;
use faultline_engine::net::topology::LinkProfile;

use crate::report::span;

/// The settings of a link, in turmoil's terms.
#[derive(Clone, Copy, Debug)]
pub(super) struct Profile {
    pub(super) min: Duration,
    pub(super) max: Duration,
    /// Rate of turmoil's exponential distribution over the range from `min` to `max`.
    pub(super) curve: f64,
    pub(super) fail_rate: f64,
    pub(super) repair_rate: f64,
}

impl Default for Profile {
    fn default() -> Self {
        Self { min: Duration::ZERO, max: Duration::from_millis(100), curve: 5.0, fail_rate: 0.0, repair_rate: 1.0 }
    }
}

impl Profile {
    /// Returns a link with uniform jitter and independent loss, and with the same means as turmoil's link.
    pub(super) fn link(&self) -> LinkProfile {
        let jitter = span(self.max.saturating_sub(self.min).div_f64(self.curve.max(2.0)));
        // turmoil's link is a Markov chain of two states. This is the share of packets that find it failed.
        let failed = self.fail_rate / (self.fail_rate + (1.0 - self.fail_rate) * self.repair_rate);
        let loss = Ppm((failed.clamp(0.0, 1.0) * 1e6) as u32);
        LinkProfile { delay: span(self.min) + jitter, jitter, loss, ..LinkProfile::default() }
    }
}
