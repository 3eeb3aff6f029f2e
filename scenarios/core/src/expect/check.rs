//! Expectations with a time window, a tolerance for brief violations, and a severity.

use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::{Bound, Gauge, Level, Total, Unit};
use crate::units::show_span;

/// An expectation that is evaluated at every instant of its window. If no measurement is available, the result is
/// unknown and the expectation is not met.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// User-defined name; may be empty.
    pub name: String,
    /// The measurement.
    pub what: Measure,
    /// The allowed range.
    pub bound: Bound,
    /// Start of the window, relative to the end of the warm-up.
    pub from: Span,
    /// End of the window; `None` means the end of the run. Equal to `from` for a single instant.
    pub until: Option<Span>,
    /// Length of the sliding window for a [`Level`].
    pub over: Span,
    /// Continuous violations shorter than this are tolerated.
    pub patience: Span,
    /// Severity of a violation.
    pub severity: Severity,
}

/// The measurement that a check bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Measure {
    /// An instantaneous value.
    Gauge(Gauge),
    /// A producer service level.
    Level(Level),
    /// An aggregate over the whole run.
    Total(Total),
}

/// Severity of an unmet expectation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Severity {
    /// The run fails.
    #[default]
    Critical,
    /// The unmet expectation is reported, but the run does not fail.
    Warning,
}

impl Severity {
    /// Severity names in scenario files.
    pub const WORDS: &[(&str, Self)] = &[("critical", Self::Critical), ("warning", Self::Warning)];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warning => "warning",
        }
    }
}

impl Measure {
    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        match self {
            Self::Gauge(gauge) => gauge.word(),
            Self::Level(level) => level.word(),
            Self::Total(total) => total.word(),
        }
    }

    /// Returns the unit.
    pub fn unit(self) -> Unit {
        match self {
            Self::Gauge(gauge) => gauge.unit(),
            Self::Level(level) => level.unit(),
            Self::Total(total) => total.unit(),
        }
    }
}

impl Check {
    /// Default length of the sliding window for a [`Level`].
    pub const OVER: Span = Span::from_secs(60);

    /// Creates a check that covers the whole run.
    pub fn new(what: Measure, bound: Bound) -> Self {
        Self {
            name: String::new(),
            what,
            bound,
            from: Span::ZERO,
            until: None,
            over: Self::OVER,
            patience: Span::ZERO,
            severity: Severity::Critical,
        }
    }

    /// Restricts the check to one instant, relative to the end of the warm-up.
    #[must_use]
    pub fn at(mut self, moment: Span) -> Self {
        (self.from, self.until) = (moment, Some(moment));
        self
    }

    /// Sets the check's name.
    #[must_use]
    pub fn named(mut self, name: impl Into<String>) -> Self {
        self.name = name.into();
        self
    }

    /// Describes the check's timing: ` in any 1m from 10s to 50s (tolerating violations shorter than 20s)`.
    pub fn when(&self) -> String {
        let mut text = String::new();
        if matches!(self.what, Measure::Level(_)) {
            text.push_str(&format!(" in any {}", show_span(self.over)));
        }
        match self.until {
            Some(until) if until == self.from => text.push_str(&format!(" at {}", show_span(until))),
            Some(until) => text.push_str(&format!(" from {} to {}", show_span(self.from), show_span(until))),
            None if self.from > Span::ZERO => text.push_str(&format!(" from {}", show_span(self.from))),
            None => {}
        }
        if self.patience > Span::ZERO {
            text.push_str(&format!(" (tolerating violations shorter than {})", show_span(self.patience)));
        }
        text
    }
}
