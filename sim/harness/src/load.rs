//! Measures the load of the whole machine, including other programs. Timeouts and stalls mean little while it is overloaded.

use faultline_types::time::Span;
use sysinfo::System;

/// Percentage of the time in which some task waits for a processor, from which the machine is overloaded. With one busy
/// task per core and a few light ones, it is about half of this.
const MAX_PRESSURE: f64 = 85.0;
/// The same as a load average per core, where the pressure is unknown.
const MAX_LOAD: f64 = 3.0;
const SAMPLE: Span = Span::from_secs(1);
/// A pause of the simulation that can make a client's shortest common timeouts expire.
const NOTABLE_PAUSE: Span = Span::from_secs(2);
/// A shorter overload, as when applications start, changes no time by much.
const NOTABLE_OVERLOAD: Span = Span::from_secs(15);

pub(crate) fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Returns whether tasks have mostly been waiting for a processor in the last 10 s.
pub(crate) fn is_overloaded() -> bool {
    // In a container, the first file also counts the time for which its quota is used up.
    let files = ["/sys/fs/cgroup/cpu.pressure", "/proc/pressure/cpu"];
    match files.into_iter().find_map(|path| pressure(&std::fs::read_to_string(path).ok()?)) {
        Some(percent) => percent >= MAX_PRESSURE,
        None => System::load_average().one >= MAX_LOAD * cores() as f64,
    }
}

/// Parses Linux's pressure stall information.
fn pressure(text: &str) -> Option<f64> {
    text.strip_prefix("some avg10=")?.split(' ').next()?.parse().ok()
}

/// The overload during one run.
#[derive(Debug, Default)]
pub(crate) struct Overload {
    longest_pause: Span,
    total: Span,
    sampled: Span,
}

impl Overload {
    /// Records a tick that came late by `delay`.
    pub(crate) fn on_tick(&mut self, now: Span, delay: Span) {
        self.longest_pause = self.longest_pause.max(delay);
        if now >= self.sampled + SAMPLE {
            if is_overloaded() {
                self.total += now - self.sampled;
            }
            self.sampled = now;
        }
    }

    /// Returns its length, if it may have affected the application.
    pub(crate) fn notable(&self) -> Option<Span> {
        (self.longest_pause >= NOTABLE_PAUSE || self.total >= NOTABLE_OVERLOAD)
            .then(|| self.total.max(self.longest_pause))
    }
}

#[test]
fn the_pressure_is_that_of_the_last_ten_seconds() {
    assert_eq!(pressure("some avg10=87.50 avg60=81.82 avg300=42.03 total=257339384\nfull avg10=0.00"), Some(87.5));
    assert_eq!(pressure(""), None);
}
