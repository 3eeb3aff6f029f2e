//! Shrinking passes for the start times and durations of faults.

use faultline_scenario::Scenario;
use faultline_scenario::schedule::Planned;
use faultline_types::time::{Instant, Span};

use super::Shrinker;
use super::evaluator::BudgetExhausted;
use crate::record::RecordedViolation;
use crate::subject::Subject;

/// The shortest fault duration that is tried, and the finest granularity of start times.
const MIN_DURATION: Span = Span::from_ms(10);
/// Leading digits of the durations that are tried: round, but close enough together to be useful.
const DIGITS: [u64; 8] = [10, 15, 20, 30, 40, 50, 60, 80];
/// Granularities to which times are rounded, coarsest first.
const GRIDS: [Span; 5] =
    [Span::from_secs(10), Span::from_secs(1), Span::from_ms(500), Span::from_ms(100), Span::from_ms(10)];
const SECOND: Span = Span::from_secs(1);

/// Returns candidates without the faults that come after the violation.
pub(super) fn drop_after_violation(scenario: &Scenario, violation: &RecordedViolation) -> Vec<Scenario> {
    let start = Instant::ZERO + scenario.phases.warm_up;
    if violation.at <= start {
        return vec![Scenario { faults: Vec::new(), ..scenario.clone() }];
    }
    let end = up(violation.at - start, SECOND);
    let mut form = scenario.clone();
    form.faults.retain(|fault| fault.at < end);
    for fault in &mut form.faults {
        fault.duration = fault.duration.min(end - fault.at);
    }
    let mut shorter = form.clone();
    shorter.phases.faults = shorter.phases.faults.min(end);
    vec![shorter, form]
}

/// Returns candidates whose fault phase ends with the last fault, or at the violation.
pub(super) fn horizon(scenario: &Scenario, violation: &RecordedViolation) -> Vec<Scenario> {
    let last = scenario.faults.iter().map(Planned::last_event).max().unwrap_or(Span::ZERO);
    let start = Instant::ZERO + scenario.phases.warm_up;
    let breaks = if violation.at > start { violation.at - start } else { Span::ZERO };
    let now = scenario.phases.faults;
    let ends = [up(last, SECOND).max(SECOND), up(last, Span::from_secs(10)), up(breaks, SECOND).max(last)];
    let with = |faults| {
        let mut form = scenario.clone();
        form.phases.faults = faults;
        form
    };
    ends.into_iter().filter(|end| *end < now && *end > Span::ZERO).map(with).collect()
}

/// Returns candidates that move a fault and all later ones earlier: to the previous fault's start or end, or half way.
pub(super) fn earlier(scenario: &Scenario) -> Vec<Scenario> {
    let mut forms = Vec::new();
    let mut previous = [Span::ZERO; 2];
    for (index, fault) in scenario.faults.iter().enumerate() {
        let [begins, ends] = previous;
        let targets = [begins, begins + SECOND, ends, ends + SECOND, begins + (fault.at.saturating_sub(begins)) / 2];
        for target in targets {
            let shift = fault.at.saturating_sub(down(target, MIN_DURATION));
            if shift > Span::ZERO {
                let mut form = scenario.clone();
                form.faults[index..].iter_mut().for_each(|fault| fault.at = fault.at.saturating_sub(shift));
                forms.push(form);
            }
        }
        previous = [fault.at, fault.last_event()];
    }
    forms
}

/// Returns candidates with rounder start times and durations, the roundest first.
pub(super) fn rounder(scenario: &Scenario) -> Vec<Scenario> {
    let mut forms = Vec::new();
    for index in 0..scenario.faults.len() {
        let mut add = |at: Span, duration: Span| {
            let mut form = scenario.clone();
            (form.faults[index].at, form.faults[index].duration) = (at, duration);
            form.phases.faults = form.phases.faults.max(up(form.faults[index].last_event(), SECOND));
            // Files allow any order, but a shrunk scenario lists its faults by start time.
            form.faults.sort_by_key(|fault| fault.at);
            forms.push(form);
        };
        let fault = &scenario.faults[index];
        for at in round(fault.at) {
            add(at, fault.duration);
        }
        if !fault.is_permanent() && !is_round(fault.duration) {
            for duration in round(fault.duration).into_iter().filter(|duration| *duration > Span::ZERO) {
                add(fault.at, duration);
            }
        }
    }
    forms
}

/// Returns whether a duration has at most two significant digits.
fn is_round(span: Span) -> bool {
    let mut value = span.as_ns();
    while value > 0 && value.is_multiple_of(10) {
        value /= 10;
    }
    value < 100
}

/// Returns `span` rounded down and up to each of the `GRIDS`, stopping at the first one that it is already a multiple
/// of.
fn round(span: Span) -> Vec<Span> {
    let coarser = GRIDS.into_iter().take_while(|grid| !span.as_ns().is_multiple_of(grid.as_ns()));
    coarser.flat_map(|grid| [down(span, grid), up(span, grid)]).collect()
}

fn down(span: Span, grid: Span) -> Span {
    Span::from_ns(span.as_ns() / grid.as_ns() * grid.as_ns())
}

fn up(span: Span, grid: Span) -> Span {
    Span::from_ns(span.as_ns().div_ceil(grid.as_ns()) * grid.as_ns())
}

/// Round durations below `span`, ascending.
fn round_durations_below(span: Span) -> Vec<Span> {
    let scales = std::iter::successors(Some(MIN_DURATION.as_ns() / 10), |scale| scale.checked_mul(10));
    let scales = scales.take_while(|scale| *scale * 10 < span.as_ns());
    let rungs = scales.flat_map(|scale| DIGITS.map(|digit| Span::from_ns(scale * digit)));
    rungs.filter(|rung| *rung < span).collect()
}

impl<S: Subject + Sync> Shrinker<'_, S> {
    /// Shortens each fault as far as the case still fails, by searching over round durations.
    pub(super) fn durations(&mut self) -> Result<(), BudgetExhausted> {
        for index in 0..self.current().faults.len() {
            let fault = &self.current().faults[index];
            let phase = self.current().phases.faults;
            let mut rungs = round_durations_below(if fault.is_permanent() { phase - fault.at } else { fault.duration });
            while !rungs.is_empty() {
                // Try two durations at once, the shorter first, so that they can run in parallel.
                let probes = [rungs.len() / 3, rungs.len() * 2 / 3];
                let candidates = probes.map(|probe| {
                    let mut form = self.current().clone();
                    let fault = &mut form.faults[index];
                    fault.duration = rungs[probe];
                    if let faultline_scenario::fault::Fault::Stop { grace, .. } = &mut fault.fault {
                        *grace = (*grace).min(rungs[probe]);
                    }
                    form
                });
                match self.first("shorter faults", &candidates)? {
                    Some(0) => rungs.truncate(probes[0]),
                    Some(_) => rungs = rungs[probes[0] + 1..probes[1].max(probes[0] + 1)].to_vec(),
                    None => rungs.drain(..=probes[1]).for_each(drop),
                }
            }
        }
        Ok(())
    }
}

#[test]
fn durations_are_tried_in_round_steps() {
    let rungs = round_durations_below(Span::from_ms(101));
    assert_eq!(rungs.first(), Some(&MIN_DURATION));
    assert_eq!(rungs.last(), Some(&Span::from_ms(100)));
    assert!(rungs.is_sorted());
    assert_eq!(round_durations_below(MIN_DURATION), Vec::<Span>::new());
    assert_eq!(round(Span::from_ms(12_340))[..2], [Span::from_secs(10), Span::from_secs(20)]);
    assert_eq!(round(Span::from_secs(20)), Vec::<Span>::new());
    assert!(is_round(Span::from_ms(1_500)) && !is_round(Span::from_ms(1_510)));
}
