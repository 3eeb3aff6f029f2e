//! Bounds on the figures of the verdict.
//! [`extras`](crate::extras) describes how a scenario stores them.

use faultline_types::time::Span;

use super::{Bound, Expect, Figure, Severity};
use crate::guest::MetricCheck;
use crate::scenario::Scenario;
use crate::units::Share;

const TOTALS: &str = "totals";
pub(crate) const CHECKS: &str = "checks";
/// The name of the check that stands for the gate `--max-outage-outside`.
const MAX_OUTAGE_OUTSIDE: &str = "max-outage-outside";
/// The name of that check under `--allow stranded-leader`.
const UNLESS_STRANDED: &str = "max-outage-outside-unless-stranded";

/// The ids of the findings for which `--deny` adds a check of that name. A test of the audit's policy keeps it complete.
const DENIABLE: &[&str] = &[
    "aborted-transactions",
    "application-stopped",
    "blocked-sends",
    "blocked-transactions",
    "commit-outage",
    "consumer-delay",
    "crash-loop",
    "failed-rebalances",
    "failed-sends",
    "fatal-producer-error",
    "lost-copies",
    "lost-everywhere",
    "lso-stall",
    "metadata-stall",
    "mirror-lag",
    "no-controller",
    "no-producer",
    "shutdown-cut-short",
    "skipped-records",
    "slow-writes",
    "stuck-checkpoints",
    "unknown-transactions",
    "unread-records",
    "write-outage",
];

/// An expectation on a [`Figure`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FigureBound {
    /// The figure.
    pub figure: Figure,
    /// The allowed range.
    pub bound: Bound,
    /// Severity of a violation.
    pub severity: Severity,
    /// Its name under `checks`, which may be empty; `None` if it is directly under `expect`.
    pub check: Option<String>,
}

impl FigureBound {
    /// Returns all bounds of a scenario.
    pub fn all(scenario: &Scenario) -> Vec<Self> {
        let others = scenario.others.iter().map(|other| &other.expect);
        [&scenario.expect].into_iter().chain(others).flat_map(|it| &it.guests).filter_map(Self::load).collect()
    }

    /// Returns the bound that stands for the gate `--max-outage-outside`.
    pub fn outside_gate(limit: Span) -> Self {
        Self {
            figure: Figure::WriteOutageOutside,
            bound: Bound { min: 0, max: limit.as_ns() },
            severity: Severity::Critical,
            check: Some(MAX_OUTAGE_OUTSIDE.to_owned()),
        }
    }

    /// Returns whether it stands for the gate `--max-outage-outside`.
    pub fn is_outside_gate(&self) -> bool {
        self.figure == Figure::WriteOutageOutside && matches!(self.name(), Some(MAX_OUTAGE_OUTSIDE | UNLESS_STRANDED))
    }

    /// Returns whether it is that gate, and leaves out the times at which a leader is stranded.
    pub fn allows_stranded_leader(&self) -> bool {
        self.is_outside_gate() && self.name() == Some(UNLESS_STRANDED)
    }

    pub(crate) fn section(&self) -> &'static str {
        if self.check.is_some() { CHECKS } else { TOTALS }
    }

    pub(crate) fn name(&self) -> Option<&str> {
        self.check.as_deref().filter(|name| !name.is_empty())
    }

    /// Returns whether it stands for a gate such as `--deny ID`, which applies to any cluster.
    pub fn is_gate(&self) -> bool {
        self.is_outside_gate() || self.name().is_some_and(|name| DENIABLE.contains(&name))
    }

    /// Returns the id under which a run fails, such as `totals.write_outage`.
    pub fn id(&self) -> String {
        let name = if self.is_outside_gate() { Some(MAX_OUTAGE_OUTSIDE) } else { self.name() };
        format!("{}.{}", self.section(), name.unwrap_or(self.figure.word()))
    }

    /// Describes the expectation: `write_outage <= 1m`.
    pub fn text(&self) -> String {
        let title = self.name().map(|name| format!("{name}: ")).unwrap_or_default();
        format!("{title}{} {}", self.figure, self.bound.text(self.figure.unit()))
    }

    /// Returns whether a run without faults would meet it.
    pub(super) fn is_objective(&self) -> bool {
        self.bound.holds(if self.figure == Figure::Availability { Share::ALL.ppm().into() } else { 0 })
    }
}

impl Figure {
    /// Returns the figures that `checks` accepts. There, `availability` is that of a sliding window.
    pub(crate) fn of_checks() -> impl Iterator<Item = Self> {
        Self::WORDS.iter().map(|(_, figure)| *figure).filter(|figure| *figure != Self::Availability)
    }
}

impl Expect {
    /// Removes the bounds on figures, and returns them in their stored form.
    pub(crate) fn take_figure_bounds(&mut self) -> Vec<MetricCheck> {
        self.guests.extract_if(.., |check| FigureBound::load(check).is_some()).collect()
    }
}

/// Makes the gate `--max-outage-outside`, if there is one, leave out the times at which a leader is stranded.
pub fn allow_stranded_leader(expect: &mut Expect) {
    for check in &mut expect.guests {
        if FigureBound::load(check).is_some_and(|bound| bound.is_outside_gate()) {
            UNLESS_STRANDED.clone_into(&mut check.name);
        }
    }
}

/// Returns the checks of the metrics that guests report.
pub fn guest_checks(expect: &Expect) -> Vec<MetricCheck> {
    expect.guests.iter().filter(|check| FigureBound::load(check).is_none()).cloned().collect()
}
