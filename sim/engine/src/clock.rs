//! A host's clocks: a monotonic clock that may drift, and a wall clock that may also be offset and jump.

use faultline_types::time::{Instant, Span};

/// Deviation of a host's clock from true time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ClockProfile {
    /// Offset of the wall clock from the monotonic clock, in nanoseconds; negative if it is behind.
    pub offset_ns: i64,
    /// Drift in parts per billion; positive if the clock runs fast. Real crystals stay below 200,000.
    pub drift_ppb: i32,
    /// Value of the monotonic clock at the start of the run.
    pub uptime: Span,
}

/// A host's clocks as a function of true time. It holds until the next clock fault begins or ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockFormula {
    /// The true time from which the formula holds.
    pub since: Instant,
    /// The monotonic clock at that time.
    pub monotonic: Instant,
    /// The drift since then, in parts per billion.
    pub drift_ppb: i32,
    /// The wall clock minus the monotonic clock, in nanoseconds.
    pub wall_offset_ns: i64,
}

/// The clock of a host.
#[derive(Clone, Debug)]
pub(crate) struct Clock {
    offset_ns: i64,
    drift_ppb: i32,
    /// True time and monotonic clock when the drift was last changed.
    anchor: (Instant, Instant),
}

impl Clock {
    pub(crate) fn new(profile: ClockProfile) -> Self {
        assert!(profile.drift_ppb > -BILLION as i32, "a stopped clock would never fire a timer");
        Self {
            offset_ns: profile.offset_ns,
            drift_ppb: profile.drift_ppb,
            anchor: (Instant::ZERO, Instant::ZERO + profile.uptime),
        }
    }

    /// Returns the monotonic clock's value at the true time `at`.
    pub(crate) fn monotonic(&self, at: Instant) -> Instant {
        let (true_time, local) = self.anchor;
        let passed = at - true_time;
        let drifted =
            if self.drift_ppb == 0 { passed.as_ns() } else { scale(passed.as_ns(), self.rate(), BILLION as u64) };
        local + Span::from_ns(drifted)
    }

    /// Returns the wall clock's value for a monotonic reading, in nanoseconds since 1970. Saturates at both ends of its
    /// range.
    pub(crate) fn wall(&self, monotonic: Instant) -> Instant {
        let shown = monotonic.as_ns().saturating_add(WALL_ORIGIN_NS);
        Instant::from_ns(shown.saturating_add_signed(self.offset_ns))
    }

    /// Returns the true time needed for the clock to advance by `local`, rounded up by at most 2 ns.
    pub(crate) fn true_span(&self, local: Span) -> Span {
        if self.drift_ppb == 0 {
            return local;
        }
        // Add 2 ns, because rounding down loses less than 1 ns here and less than 1 ns in `monotonic`.
        Span::from_ns(scale(local.as_ns(), BILLION as u64, self.rate()).saturating_add(2))
    }

    /// Changes the drift from `at` onwards, without a jump. Returns the previous drift.
    pub(crate) fn set_drift(&mut self, at: Instant, drift_ppb: i32) -> i32 {
        assert!(drift_ppb > -BILLION as i32, "a stopped clock would never fire a timer");
        self.anchor = (at, self.monotonic(at));
        std::mem::replace(&mut self.drift_ppb, drift_ppb)
    }

    /// Returns the numbers from which [`Self::monotonic`] and [`Self::wall`] follow.
    pub(crate) fn formula(&self) -> ClockFormula {
        let wall_offset_ns = self.offset_ns.saturating_add_unsigned(WALL_ORIGIN_NS);
        ClockFormula { since: self.anchor.0, monotonic: self.anchor.1, drift_ppb: self.drift_ppb, wall_offset_ns }
    }

    /// Sets the wall clock forward or back.
    pub(crate) fn jump(&mut self, by_ns: i64) {
        self.offset_ns = self.offset_ns.saturating_add(by_ns);
    }

    fn rate(&self) -> u64 {
        (BILLION + i64::from(self.drift_ppb)) as u64
    }
}

const BILLION: i64 = 1_000_000_000;

/// Wall-clock time at the start of a run: 2026-01-01. Servers derive ids from the wall clock, so it starts far from
/// zero and stays valid when it is set back.
pub const WALL_ORIGIN_NS: u64 = 1_767_225_600 * BILLION as u64;

fn scale(value: u64, numerator: u64, denominator: u64) -> u64 {
    u64::try_from(u128::from(value) * u128::from(numerator) / u128::from(denominator)).unwrap_or(u64::MAX)
}

#[test]
fn a_timer_fires_by_the_hosts_own_clock() {
    for drift_ppb in [-200_000_000, -7, 0, 3, 100_000, 900_000_001] {
        let clock = Clock::new(ClockProfile { drift_ppb, ..ClockProfile::default() });
        for set_ns in [0, 1, 999_999_999, 123_456_789_012_345] {
            for after_ns in [0, 1, 3, 1_000_000, 18_000_000_000] {
                let set = Instant::from_ns(set_ns);
                let fired = set + clock.true_span(Span::from_ns(after_ns));
                let passed = clock.monotonic(fired) - clock.monotonic(set);
                assert!((after_ns..=after_ns + 6).contains(&passed.as_ns()), "{drift_ppb} ppb, {after_ns}: {passed:?}");
            }
        }
    }
}

#[test]
fn only_the_wall_clock_jumps() {
    let mut clock = Clock::new(ClockProfile { offset_ns: -5, ..ClockProfile::default() });
    let at = Instant::from_ns(3);
    let shows = |ns: u64| (Instant::from_ns(WALL_ORIGIN_NS + ns), at);
    assert_eq!((clock.wall(at), clock.monotonic(at)), (Instant::from_ns(WALL_ORIGIN_NS - 2), at));
    clock.jump(10);
    assert_eq!((clock.wall(at), clock.monotonic(at)), shows(8));
    // The clock keeps running from its new value.
    clock.jump(-3_600 * BILLION);
    assert_eq!(clock.wall(at + Span::from_ms(1)) - clock.wall(at), Span::from_ms(1));
}
