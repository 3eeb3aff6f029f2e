//! The aim of a fix. For a run that fails its command, that is to pass the same command.

use faultline_report::result::answer::{MAX_PASSING_OUTAGE, Status};
use faultline_report::result::gates::{FAIL_ON_NO_RECOVERY, FAIL_ON_SPLIT_BRAIN, Gates};
use faultline_report::result::stated::StatedLimit;
use faultline_report::result::{self, Kind, RunResult};
use faultline_scenario::Scenario;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::expect::{self, DecisiveFindings, Severity};
use faultline_types::time::Span;

use super::figure::{ALL_PPM, Figure, Shift};

/// The entry for a violation among the limits that a rerun misses.
pub(super) const INVARIANT: &str = "an invariant";

/// The limits that a rerun must meet.
pub(super) struct Goal {
    pub(super) gates: Gates,
    /// Whether the run fails its command. Otherwise it only has warnings, and each gets a fix of its own.
    pub(super) is_red: bool,
    /// The highest values that gates and expectations allow. A figure may have several.
    limits: Vec<(Figure, u64)>,
}

impl Goal {
    pub(super) fn new(scenario: &Scenario, gates: Gates, status: Status) -> Self {
        let mut limits = Vec::new();
        for expected in FigureBound::all(scenario).into_iter().filter(|bound| bound.severity == Severity::Critical) {
            limits.extend(limit_of(&expected));
        }

        let stated = [
            (Figure::LostRecords, gates.limits.max_lost),
            (Figure::WriteOutageNs, gates.limits.max_outage.map(Span::as_ns)),
            (Figure::UnavailablePpm, gates.limits.min_availability_ppm.map(|share| ALL_PPM.saturating_sub(share))),
            (Figure::ReadOutageNs, gates.max_read_outage.map(Span::as_ns)),
            (Figure::Duplicates, gates.max_duplicates),
        ];
        for (figure, limit) in stated {
            if let Some(limit) = limit {
                limits.push((figure, limit));
            }
        }

        Self { gates, is_red: gates.rejects(status), limits }
    }

    /// Returns whether a run passes the command. It must have been checked against the gates.
    pub(super) fn is_met(&self, result: &RunResult) -> bool {
        !self.gates.rejects(result.status())
    }

    /// Returns whether a run with a change counts against it. If the command passes already, the expectations that fail
    /// are those that describe the warning, such as the split brain that a scenario demonstrates.
    pub(super) fn is_failed(&self, result: &RunResult) -> bool {
        if self.is_red {
            return !self.is_met(result);
        }
        !result.missed_gates().is_empty() || Figure::Violations.of(result) > 0
    }

    /// Returns the highest value that the user allows, if there is one.
    fn stated(&self, figure: Figure) -> Option<u64> {
        self.limits.iter().filter(|(limited, _)| *limited == figure).map(|(_, limit)| *limit).min()
    }

    /// Returns the longest outage with which the command passes, if the figure is an outage that has a limit.
    pub(super) fn max_length(&self, figure: Figure) -> Option<Span> {
        if !matches!(figure, Figure::WriteOutageNs | Figure::OutsideOutageNs | Figure::ReadOutageNs) {
            return None;
        }
        let of_warning = if self.gates.limits.fail_on_degraded { Some(figure.tolerated()) } else { None };
        self.stated(figure).into_iter().chain(of_warning).min().map(Span::from_ns)
    }

    /// Returns the time within which a failover must complete, for the sake of a figure.
    pub(super) fn max_outage(&self, figure: Figure) -> Span {
        match (figure, self.stated(figure)) {
            (Figure::WriteOutageNs | Figure::OutsideOutageNs | Figure::ReadOutageNs, Some(limit)) => {
                Span::from_ns(limit).min(MAX_PASSING_OUTAGE)
            }
            _ => MAX_PASSING_OUTAGE,
        }
    }

    pub(super) fn shift(&self, figure: Figure, before: &RunResult, after: &RunResult) -> Shift {
        Shift { stated_limit: self.stated(figure), ..figure.between(before, after) }
    }

    /// Returns the figures that need a fix. That of the finding that decides the status comes first.
    pub(super) fn missed(&self, result: &RunResult) -> Vec<Figure> {
        let mut all = Vec::new();
        if Figure::Violations.of(result) > 0 {
            all.push(Figure::Violations);
        }

        if self.is_red {
            let exceeded = self.limits.iter().filter(|(figure, limit)| figure.exceeds(*limit, result));
            all.extend(exceeded.map(|(figure, _)| *figure));
            for (gate, _) in result.missed_gates() {
                match *gate {
                    id if id == Kind::LostRecords.id() => {
                        all.insert(usize::from(all.first() == Some(&Figure::Violations)), Figure::LostRecords);
                    }
                    id if id == Kind::SkippedRecords.id() => all.push(Figure::SkippedRecords),
                    // Outages follow from it, and only a loss is graver.
                    id if id == FAIL_ON_NO_RECOVERY || id == Kind::NotRecovered.id() => {
                        let graver =
                            all.iter().take_while(|figure| matches!(figure, Figure::Violations | Figure::LostRecords));
                        all.insert(graver.count(), Figure::NotRecovered);
                    }
                    FAIL_ON_SPLIT_BRAIN => all.push(Figure::SplitBrainNs),
                    _ => {}
                }
            }

            // Any other expectation is approached through the figure of its symptom.
            if all.is_empty() {
                all.extend(result::failed_symptom(result).and_then(Figure::measuring));
            }
        }

        if !self.is_red || self.gates.limits.fail_on_degraded {
            // Duplicates are no warning, so they fail a command only through their own limit or an invariant.
            all.extend(Self::warnings(result).into_iter().filter(|it| *it != Figure::Duplicates || !self.is_red));
        }
        distinct(all)
    }

    /// Returns the figures that exceed what is tolerated, in the order of their causes.
    pub(super) fn warnings(result: &RunResult) -> Vec<Figure> {
        let causes = result.causes.iter().chain(&result.impact.causes);
        let mut all = Vec::from_iter(causes.flat_map(|cause| Figure::of_cause(cause, result)));
        all.extend([Figure::CrashLoops, Figure::CutShutdowns]);

        // A longer deadline hides the sends that failed during a split brain, and leaves that as it is.
        let of_deadline = |figure: &Figure| matches!(figure, Figure::FailedSends | Figure::FailedTransactions);
        all.insert(all.iter().position(of_deadline).unwrap_or(all.len()), Figure::SplitBrainNs);
        all.retain(|figure| figure.exceeds(figure.tolerated(), result));
        distinct(all)
    }

    /// Returns those of the `warnings` that the headline is about: the first, and any other with the first cause.
    pub(super) fn headline(warnings: &[Figure], result: &RunResult) -> Vec<Figure> {
        let of_cause = result.causes.iter().take(1).flat_map(|cause| Figure::of_cause(cause, result));
        warnings.iter().copied().take(1).chain(of_cause).collect()
    }

    /// Names the limits with which a rerun fails the command.
    pub(super) fn unmet(&self, result: &RunResult) -> Vec<String> {
        if self.is_met(result) {
            return Vec::new();
        }

        let missed = StatedLimit::all(result).into_iter().filter(|limit| limit.met == Some(false));
        let mut gates = Vec::from_iter(missed.map(|limit| limit.gate));
        let decisive = result.missed_gates().iter().filter(|(id, _)| DecisiveFindings::ALL.has(id));
        gates.extend(decisive.map(|(id, _)| format!("the rule against {id}")));
        if Figure::Violations.of(result) > 0 {
            gates.push(INVARIANT.to_owned());
        }
        if gates.is_empty() { vec!["an expectation of the scenario".to_owned()] } else { gates }
    }
}

fn distinct(figures: Vec<Figure>) -> Vec<Figure> {
    let mut distinct = Vec::new();
    for figure in figures {
        if !distinct.contains(&figure) {
            distinct.push(figure);
        }
    }
    distinct
}

/// Converts an expectation into an upper limit, if the adviser compares its figure.
fn limit_of(expected: &FigureBound) -> Option<(Figure, u64)> {
    let figure = match expected.figure {
        expect::Figure::Availability => {
            return Some((Figure::UnavailablePpm, ALL_PPM.saturating_sub(expected.bound.min)));
        }
        _ if expected.bound.max == u64::MAX => return None,
        expect::Figure::WriteOutage => Figure::WriteOutageNs,
        expect::Figure::WriteOutageOutside => Figure::OutsideOutageNs,
        expect::Figure::ReadOutage => Figure::ReadOutageNs,
        expect::Figure::LostRecords => Figure::LostRecords,
        expect::Figure::LostCopies => Figure::LostCopies,
        expect::Figure::LostEverywhere => Figure::LostEverywhere,
        expect::Figure::CrashLoops => Figure::CrashLoops,
        expect::Figure::CutShutdowns => Figure::CutShutdowns,
        expect::Figure::SkippedRecords => Figure::SkippedRecords,
        expect::Figure::Duplicates => Figure::Duplicates,
        expect::Figure::RereadRecords => Figure::RereadRecords,
        expect::Figure::FailedSends => Figure::FailedSends,
        expect::Figure::SplitBrain => Figure::SplitBrainNs,
        expect::Figure::LsoStall => Figure::LsoStallNs,
        expect::Figure::FatalErrors => Figure::FatalErrors,
        _ => return None,
    };
    Some((figure, expected.bound.max))
}

#[test]
fn the_strictest_of_gate_and_expectation_decides_the_timeouts_to_try() {
    let scenario = Scenario::parse("", "base: three-zones\nexpect: {write_outage: <= 20s}").unwrap();
    let aim = |seconds, figure| {
        let mut gates = Gates::default();
        gates.limits.max_outage = Some(Span::from_secs(seconds));
        Goal::new(&scenario, gates, Status::Fail).max_outage(figure)
    };
    assert_eq!([10, 30].map(|seconds| aim(seconds, Figure::WriteOutageNs)), [10, 20].map(Span::from_secs));
    assert_eq!(aim(10, Figure::ReadOutageNs), MAX_PASSING_OUTAGE);
}
