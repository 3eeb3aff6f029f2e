//! A scenario's `checks`, evaluated continuously over their time ranges.
//!
//! A value stays in effect until it changes or, for [`Level`](faultline_scenario::expect::Level)s, until the next whole
//! second. Each such interval is compared with the bound, not only the last value.

use faultline_scenario::expect::{Check, Measure, Total};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::expectations::{Met, shown};
use super::send_window::SendWindow;

/// A measured value; `None` if there is none.
type Value = Option<u64>;

/// Evaluates all checks.
#[derive(Clone, Debug, Default)]
pub(super) struct Checks {
    all: Vec<Watched>,
    start: Instant,
    /// Recent sends. Present only if some check measures a level.
    send_window: Option<SendWindow>,
    /// The next whole second at which levels are sampled.
    next: Instant,
    /// Whether the producers have stopped.
    is_over: bool,
}

#[derive(Clone, Debug)]
struct Watched {
    check: Check,
    /// The current value, and the time since which it has applied.
    now: Option<(Value, Instant)>,
    /// The smallest and largest value within the check's time range.
    seen: Option<(u64, u64)>,
    /// Start of the current continuous period outside the bound.
    missed: Option<Instant>,
    /// Start of the first period outside the bound that lasted too long.
    violated_at: Option<Instant>,
}

impl Checks {
    /// Creates the checks of a run whose warm-up ends at `start`.
    pub(super) fn new(checks: &[Check], start: Instant) -> Self {
        let levels = checks.iter().filter(|check| matches!(check.what, Measure::Level(_)));
        let longest = levels.map(|check| check.over).max();
        let watched =
            |check: &Check| Watched { check: check.clone(), now: None, seen: None, missed: None, violated_at: None };
        Self {
            all: checks.iter().map(watched).collect(),
            start,
            send_window: longest.map(SendWindow::new),
            next: start,
            is_over: false,
        }
    }

    /// Handles an observation.
    pub(super) fn observe(&mut self, seen: &Observed) {
        if self.send_window.is_none() || self.is_over {
            return;
        }
        self.look(seen.at);
        if let Some(send_window) = &mut self.send_window {
            send_window.observe(seen.at, &seen.what);
        }
        if matches!(seen.what, Observation::LastRead) {
            self.levels(seen.at, &|_| None);
            self.is_over = true;
        }
    }

    /// Samples the levels at every whole second before `now`.
    fn look(&mut self, now: Instant) {
        while self.next < now {
            let Some(send_window) = self.send_window.take() else { return };
            let at = self.next;
            self.levels(at, &|check| match check.what {
                Measure::Level(level) => send_window.level(level, check.over, at),
                Measure::Gauge(_) | Measure::Total(_) => None,
            });
            self.send_window = Some(send_window);
            self.next = at + Span::from_secs(1);
        }
    }

    fn levels(&mut self, at: Instant, value: &dyn Fn(&Check) -> Value) {
        for watched in self.all.iter_mut().filter(|watched| matches!(watched.check.what, Measure::Level(_))) {
            let value = value(&watched.check);
            watched.changes(value, at, self.start);
        }
    }

    /// Sets the value of a check's gauge from `at` on.
    pub(super) fn changes(&mut self, index: usize, value: Value, at: Instant) {
        self.all[index].changes(value, at, self.start);
    }

    /// Returns the result of each check. `names` has the name of each measure, and `total` returns the run's totals.
    pub(super) fn finish(&mut self, now: Instant, names: &[String], total: &dyn Fn(Total) -> Value) -> Vec<Met> {
        if !self.is_over {
            self.look(now);
        }
        let start = self.start;
        let all = self.all.iter_mut().zip(names).enumerate();
        all.map(|(index, (watched, name))| {
            match watched.check.what {
                Measure::Total(of) => watched.whole(total(of)),
                // Give the last value a duration, so that it is checked too.
                Measure::Gauge(_) | Measure::Level(_) => watched.changes(None, now + Span::from_ns(1), start),
            }
            watched.met(index, name, start)
        })
        .collect()
    }
}

impl Watched {
    fn changes(&mut self, value: Value, at: Instant, start: Instant) {
        let before = self.now.replace((value, at));
        let Some((value, since)) = before else { return };
        let (from, until) = (start + self.check.from, self.check.until.map(|until| start + until));
        let (begin, end) = (since.max(from), until.map_or(at, |until| until.min(at)));
        // A check of a single instant uses the interval that starts there.
        let is_within = begin < end || (until == Some(from) && since <= from && from < at);
        let (Some(value), true) = (value, is_within) else {
            self.missed = self.missed.filter(|_| !is_within);
            return;
        };
        let (low, high) = self.seen.unwrap_or((value, value));
        self.seen = Some((low.min(value), high.max(value)));
        if self.check.bound.holds(value) {
            self.missed = None;
            return;
        }
        let missed = *self.missed.get_or_insert(begin);
        if end.since(missed) >= self.check.patience {
            self.violated_at.get_or_insert(missed);
        }
    }

    /// Checks a total, which has a single value.
    fn whole(&mut self, value: Value) {
        self.seen = value.map(|value| (value, value));
        self.violated_at = value.filter(|value| !self.check.bound.holds(*value)).map(|_| Instant::ZERO);
    }

    fn met(&self, index: usize, name: &str, start: Instant) -> Met {
        let check = &self.check;
        let unit = check.what.unit();
        let is_total = matches!(check.what, Measure::Total(_));
        let since = self.violated_at.filter(|_| !is_total);
        let measured = match self.seen {
            None => "unknown: nothing was measured".to_owned(),
            Some((low, high)) if low == high => format!("measured {}", shown(low, unit)),
            Some((low, high)) => format!("measured {} to {}", shown(low, unit), shown(high, unit)),
        };
        let first =
            since.map_or_else(String::new, |since| format!(", failing from {} after the warm-up", since.since(start)));
        let title = if check.name.is_empty() { String::new() } else { format!("{}: ", check.name) };
        let expected = format!("{title}{name} {}{}", check.bound.text(unit), check.when());
        Met {
            name: format!("checks.{}", if check.name.is_empty() { name } else { &check.name }),
            met: self.seen.is_some() && self.violated_at.is_none(),
            what: format!("{expected}; {measured}{first}"),
            expected,
            known: self.seen.is_some(),
            is_observable: true,
            severity: check.severity,
            since,
            check: Some(index),
        }
    }
}

#[cfg(test)]
mod tests {
    use faultline_scenario::expect::{Bound, Gauge};

    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant::ZERO + Span::from_secs(seconds)
    }

    /// Returns the result of checking that `offline` is 0, when it is 3 from 20 s to 30 s of a run from 10 s to 100 s.
    fn outcome(change: impl FnOnce(&mut Check)) -> Met {
        let mut check = Check::new(Measure::Gauge(Gauge::Offline), Bound::exactly(0));
        change(&mut check);
        let mut checks = Checks::new(&[check], at(10));
        for (value, second) in [(Some(0), 10), (Some(3), 20), (Some(0), 30)] {
            checks.changes(0, value, at(second));
        }
        checks.finish(at(100), &["offline".to_owned()], &|_| None).remove(0)
    }

    #[test]
    fn every_instant_counts_and_not_the_last_one() {
        let met = outcome(|_| ());
        assert!(!met.met && met.known && met.fails());
        assert_eq!(met.since, Some(at(20)));
        assert_eq!(met.what, "offline 0; measured 0 to 3, failing from 10.000 s after the warm-up");
    }

    #[test]
    fn the_tolerance_applies_to_one_continuous_period() {
        assert!(outcome(|check| check.patience = Span::from_secs(11)).met);
        assert!(!outcome(|check| check.patience = Span::from_secs(10)).met);
    }

    #[test]
    fn only_the_time_of_the_check_counts() {
        let within = |from, until| {
            outcome(|check| (check.from, check.until) = (Span::from_secs(from), Some(Span::from_secs(until)))).met
        };
        assert_eq!([within(0, 10), within(0, 11), within(19, 30), within(20, 90)], [true, false, false, true]);
        assert_eq!([within(9, 9), within(10, 10), within(20, 20), within(90, 90)], [true, false, true, true]);
    }

    #[test]
    fn an_unmeasured_value_is_unknown_and_not_met() {
        let late = outcome(|check| check.from = Span::from_secs(500));
        assert!(!late.met && !late.known && late.fails());
        assert!(late.what.ends_with("unknown: nothing was measured"), "{}", late.what);
        let total = Check::new(Measure::Total(Total::FailoverTime), Bound { min: 0, max: 5 });
        let of = |value: Value| {
            Checks::new(std::slice::from_ref(&total), at(0))
                .finish(at(9), &["failover_time".to_owned()], &|_| value)
                .remove(0)
        };
        assert_eq!([None, Some(5), Some(6)].map(|value| of(value).met), [false, true, false]);
        assert!(!of(None).known);
    }
}
