//! Sets of moments.

use faultline_types::time::{Instant, Span};

/// Half-open periods that are sorted, not empty and apart from each other.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Periods(Vec<(Instant, Instant)>);

impl Periods {
    /// Returns the union of any periods.
    pub(super) fn union(mut periods: Vec<(Instant, Instant)>) -> Self {
        periods.retain(|(from, until)| from < until);
        periods.sort_unstable();

        let mut merged: Vec<(Instant, Instant)> = Vec::new();
        for (from, until) in periods {
            match merged.last_mut() {
                Some((_, end)) if from <= *end => *end = until.max(*end),
                _ => merged.push((from, until)),
            }
        }
        Self(merged)
    }

    pub(super) fn intersection(&self, other: &Self) -> Self {
        let mut common = Vec::new();
        for (from, until) in self.iter() {
            common.extend(other.iter().map(|(start, end)| (from.max(start), until.min(end))));
        }
        Self::union(common)
    }

    /// Returns the parts of one period that it does not hold, in order.
    pub(super) fn gaps_within(&self, mut from: Instant, until: Instant) -> Vec<(Instant, Instant)> {
        let mut gaps = Vec::new();
        for (start, end) in self.iter().filter(|(start, _)| *start < until) {
            if from < start {
                gaps.push((from, start));
            }
            from = from.max(end);
        }
        if from < until {
            gaps.push((from, until));
        }
        gaps
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (Instant, Instant)> {
        self.0.iter().copied()
    }

    /// Returns the time that it has in common with one period.
    pub(super) fn time_within(&self, from: Instant, until: Instant) -> Span {
        let mut total = Span::ZERO;
        for (start, end) in self.iter().filter(|(start, end)| *start < until && from < *end) {
            total += end.min(until) - start.max(from);
        }
        total
    }

    /// Returns whether it holds the last moment before `end`.
    pub(super) fn lasts_until(&self, end: Instant) -> bool {
        self.iter().any(|(from, until)| from < end && end <= until)
    }
}

#[test]
fn overlapping_periods_count_once() {
    let at = |second| Instant::ZERO + Span::from_secs(second);
    let periods =
        |all: &[(u64, u64)]| Periods::union(all.iter().map(|(from, until)| (at(*from), at(*until))).collect());

    let set = periods(&[(20, 30), (0, 10), (5, 8), (10, 12), (40, 40)]);
    assert_eq!(set, periods(&[(0, 12), (20, 30)]));
    assert_eq!(set.time_within(at(10), at(25)), Span::from_secs(7));
    assert_eq!(set.intersection(&periods(&[(11, 20), (29, 50)])), periods(&[(11, 12), (29, 30)]));
    assert_eq!(set.gaps_within(at(5), at(35)), [(at(12), at(20)), (at(30), at(35))]);
    assert_eq!([12, 20, 21].map(|end| set.lasts_until(at(end))), [true, false, true]);
}
