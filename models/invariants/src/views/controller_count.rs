//! Time for which the sum of `ActiveControllerCount` over all brokers was 0, 1 or more, as an instantaneous scrape
//! would show it. A broker that is down has no gauge; a paused one keeps its last value.

use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

/// Time spent with each number of active controllers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ControllerTime {
    /// Time with no active controller.
    pub none: Span,
    /// Time with one.
    pub one: Span,
    /// Time with two or more.
    pub several: Span,
}

/// The sum of the gauges over time.
#[derive(Clone, Debug)]
pub struct ControllerCount {
    active: Vec<ProcessId>,
    /// Time is accounted for up to this instant.
    counted: Instant,
    /// End of the warm-up, which is not counted.
    start: Instant,
    quiet: Option<Instant>,
    whole: ControllerTime,
    since_quiet: ControllerTime,
}

impl ControllerCount {
    /// Creates a counter that starts at `start`.
    pub(crate) fn new(start: Instant) -> Self {
        let none = ControllerTime::default();
        Self { active: Vec::new(), counted: start, start, quiet: None, whole: none, since_quiet: none }
    }

    pub(crate) fn on_active(&mut self, process: ProcessId, active: bool, at: Instant) {
        self.count_to(at);
        self.active.retain(|other| *other != process);
        if active {
            self.active.push(process);
        }
    }

    pub(crate) fn recovery_begins(&mut self, at: Instant) {
        self.count_to(at);
        self.quiet.get_or_insert(at.max(self.start));
    }

    /// Returns the current number of active controllers.
    pub fn sum(&self) -> usize {
        self.active.len()
    }

    /// Returns two breakdowns of the time up to `now`: since the end of the warm-up, and since the end of the faults.
    pub fn times(&self, now: Instant) -> (ControllerTime, ControllerTime) {
        let mut counted = self.clone();
        counted.count_to(now);
        (counted.whole, counted.since_quiet)
    }

    fn count_to(&mut self, now: Instant) {
        let passed = now - self.counted;
        self.counted = self.counted.max(now);
        let quiet = self.quiet.map(|_| &mut self.since_quiet);
        for times in std::iter::once(&mut self.whole).chain(quiet) {
            *match self.active.len() {
                0 => &mut times.none,
                1 => &mut times.one,
                _ => &mut times.several,
            } += passed;
        }
    }
}

#[test]
fn time_is_counted_by_number_of_active_controllers() {
    let at = |s| Instant::ZERO + Span::from_secs(s);
    let mut count = ControllerCount::new(at(10));
    count.on_active(ProcessId(1), true, at(5));
    count.on_active(ProcessId(2), true, at(20));
    count.on_active(ProcessId(2), true, at(21));
    count.recovery_begins(at(22));
    count.on_active(ProcessId(1), false, at(25));
    count.on_active(ProcessId(2), false, at(30));
    let (whole, quiet) = count.times(at(31));
    let seconds = |t: ControllerTime| [t.none, t.one, t.several].map(|span| span.as_ms() / 1000);
    assert_eq!((seconds(whole), seconds(quiet)), ([1, 15, 5], [1, 5, 3]));
}
