//! Expectations of a part of a run: from when to when, how long they may be missed, and how bad that is.

use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::{Bound, Gauge, Level, Total, Unit};
use crate::units::show_span;

/// An expectation that is judged at every instant of its time. Where nothing was measured it is unknown, which is not met.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// What its author calls it; may be empty.
    pub name: String,
    /// What is measured.
    pub what: Measure,
    /// What it has to be.
    pub bound: Bound,
    /// Since the end of the start-up.
    pub from: Span,
    /// Since the end of the start-up; `None` to the end of the run. The same as `from` for a single moment.
    pub until: Option<Span>,
    /// From how much time each value of a level is taken.
    pub over: Span,
    /// For less than this at a stretch it may be missed.
    pub patience: Span,
    /// How bad it is to miss it.
    pub severity: Severity,
}

/// What a check is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Measure {
    /// A value that is there at every instant.
    Gauge(Gauge),
    /// What producers meet with.
    Level(Level),
    /// What adds up over the whole run.
    Total(Total),
}

/// How bad it is that an expectation is not met.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Severity {
    /// The run fails.
    #[default]
    Critical,
    /// It is told.
    Warning,
}

impl Severity {
    /// The words for them.
    pub const WORDS: &[(&str, Self)] = &[("critical", Self::Critical), ("warning", Self::Warning)];

    /// The word for it.
    pub fn word(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warning => "warning",
        }
    }
}

impl Measure {
    /// The word for it.
    pub fn word(self) -> &'static str {
        match self {
            Self::Gauge(gauge) => gauge.word(),
            Self::Level(level) => level.word(),
            Self::Total(total) => total.word(),
        }
    }

    /// In what it is measured.
    pub fn unit(self) -> Unit {
        match self {
            Self::Gauge(gauge) => gauge.unit(),
            Self::Level(level) => level.unit(),
            Self::Total(total) => total.unit(),
        }
    }
}

impl Check {
    /// From how much time the values of a level are taken, unless something else is said.
    pub const OVER: Span = Span::from_secs(60);

    /// An expectation of the whole run.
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

    /// The same at one moment, since the end of the start-up.
    #[must_use]
    pub fn at(mut self, moment: Span) -> Self {
        (self.from, self.until) = (moment, Some(moment));
        self
    }

    /// The same under a name.
    #[must_use]
    pub fn named(mut self, name: impl Into<String>) -> Self {
        self.name = name.into();
        self
    }

    /// When and for how long, in words: ` in any 1m from 10s to 50s with 20s of patience`.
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
            text.push_str(&format!(" with {} of patience", show_span(self.patience)));
        }
        text
    }
}
