//! Evaluates the expectations in `expect.guests`.

use std::ops::RangeInclusive;

use faultline_scenario::guest::{MetricCheck, Statistic};
use faultline_scenario::nearest::hint;
use faultline_types::time::Instant;

use super::{GuestResults, Series};
use crate::checks::expectations::{Met, shown};

/// The measurement of one expectation: its text, whether it is within bounds, and since when it is not.
type Measured = (String, bool, Option<Instant>);

impl GuestResults {
    /// Returns the result of an expectation. It is not met if the metric was not measured.
    pub(in crate::checks) fn evaluate(&self, check: &MetricCheck) -> Met {
        let (start, end) = (*self.window.start(), *self.window.end());
        let from = if check.at_end { end } else { start + check.from };
        let window = from..=check.until.map_or(end, |until| end.min(start + until));
        let series = self.metrics.get(check.metric.as_str());
        let measured = match (series, check.statistic) {
            _ if window.is_empty() => None,
            (Some(series), Statistic::Value) => gauge(check, series, &window),
            (Some(series), _) => samples(check, series, &window),
            (None, Statistic::Count) => Some(("0 (never reported)".to_owned(), check.bound.holds(0), None)),
            (None, _) => None,
        };
        let outcome = match (&measured, series) {
            (Some((value, _, Some(since))), _) => {
                format!("measured {value}, failing from {} after the warm-up", *since - start)
            }
            (Some((value, ..)), _) => format!("measured {value}"),
            (None, _) if window.is_empty() => "unknown: the run ended earlier".to_owned(),
            (None, Some(_)) => {
                format!(
                    "unknown: the metric has no `{}` in that time; the warm-up does not count",
                    check.statistic.word()
                )
            }
            (None, None) => {
                format!("unknown: no guest reported it{}", hint(&check.metric, self.metrics.keys().map(|it| &**it)))
            }
        };
        let name = match check.name.as_str() {
            "" => format!("guests.{}.{}", check.metric, check.statistic.word()),
            name => format!("guests.{name}"),
        };
        Met {
            name,
            met: measured.as_ref().is_some_and(|(_, is_met, _)| *is_met),
            what: format!("{}; {outcome}", check.text()),
            expected: check.text(),
            known: measured.is_some(),
            is_observable: true,
            severity: check.severity,
            since: measured.and_then(|(.., since)| since),
            check: None,
        }
    }
}

fn gauge(check: &MetricCheck, series: &Series, window: &RangeInclusive<Instant>) -> Option<Measured> {
    let periods = series.periods(window);
    let values = || periods.iter().map(|(.., value)| *value);
    let (low, high) = (values().min()?, values().max()?);
    let outside = periods.chunk_by(|a, b| check.bound.holds(a.2) == check.bound.holds(b.2));
    let mut outside = outside.filter(|run| !check.bound.holds(run[0].2)).map(|run| (run[0].0, run[run.len() - 1].1));
    let since = outside.find(|(from, until)| *until - *from >= check.patience).map(|(from, _)| from);
    Some((if low == high { low.to_string() } else { format!("{low} to {high}") }, since.is_none(), since))
}

fn samples(check: &MetricCheck, series: &Series, window: &RangeInclusive<Instant>) -> Option<Measured> {
    let value = series.statistic(check.statistic, window)?;
    let mut samples = series.samples.iter().filter(|it| window.contains(&it.at));
    let since = match check.statistic {
        _ if check.bound.holds(value) => None,
        Statistic::Outage => series.outage(window).map(|(_, from)| from),
        Statistic::Failures | Statistic::Success => samples.find(|it| !it.ok).map(|it| it.at),
        Statistic::Count => samples.nth(check.bound.max.try_into().unwrap_or(usize::MAX)).map(|it| it.at),
        _ => samples.find(|it| it.took.as_ns() > check.bound.max).map(|it| (it.at - it.took).max(*window.start())),
    };
    Some((shown(value, check.statistic.unit()), check.bound.holds(value), since))
}
