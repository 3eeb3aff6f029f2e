//! Checks of a scenario, judged at every instant of their time.
//!
//! What is measured stays as it is until it changes, or until the next whole second for [`Level`](faultline_scenario::expect::Level)s. Each stretch of
//! time with its value is held against the bound, so that nothing is judged by its last value alone.

use faultline_scenario::expect::{Check, Measure, Total};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::answers::Answers;
use super::expectations::{Met, shown};

/// What was measured; `None` if nothing was.
type Value = Option<u64>;

/// Follows all checks.
#[derive(Clone, Debug, Default)]
pub(super) struct Checks {
    all: Vec<Watched>,
    start: Instant,
    /// Kept only where levels are checked.
    answers: Option<Answers>,
    /// The next whole second, at which levels are looked at.
    next: Instant,
    /// Nobody writes any more: nobody waits either.
    is_over: bool,
}

#[derive(Clone, Debug)]
struct Watched {
    check: Check,
    /// What is measured now, and since when.
    now: Option<(Value, Instant)>,
    /// The smallest and the largest value within the time of the check.
    seen: Option<(u64, u64)>,
    /// Since when it is missed without a break.
    missed: Option<Instant>,
    /// The beginning of the first stretch for which it was missed too long.
    broken: Option<Instant>,
}

impl Checks {
    /// Checks of a run whose start-up ends at `start`.
    pub(super) fn new(checks: &[Check], start: Instant) -> Self {
        let levels = checks.iter().filter(|check| matches!(check.what, Measure::Level(_)));
        let longest = levels.map(|check| check.over).max();
        let watched =
            |check: &Check| Watched { check: check.clone(), now: None, seen: None, missed: None, broken: None };
        Self {
            all: checks.iter().map(watched).collect(),
            start,
            answers: longest.map(Answers::new),
            next: start,
            is_over: false,
        }
    }

    /// Takes an observation.
    pub(super) fn observe(&mut self, seen: &Observed) {
        if self.answers.is_none() || self.is_over {
            return;
        }
        self.look(seen.at);
        if let Some(answers) = &mut self.answers {
            answers.observe(seen.at, &seen.what);
        }
        if matches!(seen.what, Observation::LastRead) {
            self.levels(seen.at, &|_| None);
            self.is_over = true;
        }
    }

    /// Looks at levels at every whole second before `now`.
    fn look(&mut self, now: Instant) {
        while self.next < now {
            let Some(answers) = self.answers.take() else { return };
            let at = self.next;
            self.levels(at, &|check| match check.what {
                Measure::Level(level) => answers.level(level, check.over, at),
                Measure::Gauge(_) | Measure::Total(_) => None,
            });
            self.answers = Some(answers);
            self.next = at + Span::from_secs(1);
        }
    }

    fn levels(&mut self, at: Instant, value: &dyn Fn(&Check) -> Value) {
        for watched in self.all.iter_mut().filter(|watched| matches!(watched.check.what, Measure::Level(_))) {
            let value = value(&watched.check);
            watched.changes(value, at, self.start);
        }
    }

    /// From `at` on the gauge of a check has this value.
    pub(super) fn changes(&mut self, index: usize, value: Value, at: Instant) {
        self.all[index].changes(value, at, self.start);
    }

    /// What came of each. `names` are those of what is measured, `total` the totals of the run.
    pub(super) fn finish(&mut self, now: Instant, names: &[String], total: &dyn Fn(Total) -> Value) -> Vec<Met> {
        if !self.is_over {
            self.look(now);
        }
        let start = self.start;
        let all = self.all.iter_mut().zip(names).enumerate();
        all.map(|(index, (watched, name))| {
            match watched.check.what {
                Measure::Total(of) => watched.whole(total(of)),
                // The last value lasts for no time, and is looked at all the same.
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
        // A single moment belongs to the stretch that begins there.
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
            self.broken.get_or_insert(missed);
        }
    }

    /// A total has one value.
    fn whole(&mut self, value: Value) {
        self.seen = value.map(|value| (value, value));
        self.broken = value.filter(|value| !self.check.bound.holds(*value)).map(|_| Instant::ZERO);
    }

    fn met(&self, index: usize, name: &str, start: Instant) -> Met {
        let check = &self.check;
        let unit = check.what.unit();
        let is_total = matches!(check.what, Measure::Total(_));
        let since = self.broken.filter(|_| !is_total);
        let measured = match self.seen {
            None => "unknown: nothing was measured".to_owned(),
            Some((low, high)) if low == high => format!("measured {}", shown(low, unit)),
            Some((low, high)) => format!("measured {} to {}", shown(low, unit), shown(high, unit)),
        };
        let first =
            since.map_or_else(String::new, |since| format!(", missed from {} after start-up on", since.since(start)));
        let title = if check.name.is_empty() { String::new() } else { format!("{}: ", check.name) };
        let expected = format!("{title}{name} {}{}", check.bound.text(unit), check.when());
        Met {
            name: format!("checks.{}", if check.name.is_empty() { name } else { &check.name }),
            met: self.seen.is_some() && self.broken.is_none(),
            what: format!("{expected}; {measured}{first}"),
            expected,
            known: self.seen.is_some(),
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

    /// What comes of a check of `offline` that is 0, but 3 from 20 s to 30 s, in a run from 10 s to 100 s.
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
        assert_eq!(met.what, "offline 0; measured 0 to 3, missed from 10.000 s after start-up on");
    }

    #[test]
    fn patience_is_worn_out_by_one_stretch_alone() {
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
    fn what_was_not_measured_is_unknown_and_not_met() {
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
