//! Facts about a run that the released history header has no fields for.
//!
//! Each is a line in the description of the header's scenario. Only this module knows how such a line starts.

use faultline_scenario::Scenario;

/// The kind of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Note {
    /// The id of the failure that the run is meant to reproduce: a gate, an invariant, an expectation or [`PASSED`].
    Failure,
    /// A fault that the plan omits.
    Skipped,
    /// A fault that had no effect.
    NoEffect,
    /// A fault that hit other roles than in the simulation.
    OtherRoles,
    /// A setting in which the servers differ from the scenario.
    Mismatch,
    /// A fault or a client's host that was replaced.
    Substitute,
    /// A measurement that replaced a value of the scenario.
    Measured,
    /// The share of simulated runs that had the failure just before the real run, if it was low.
    Unlikely,
}

/// The failure of a recorded run that had none.
pub const PASSED: &str = "none";

impl Note {
    const fn label(self) -> &'static str {
        match self {
            Self::Failure => "recorded failure: ",
            Self::Skipped => "skipped: ",
            Self::NoEffect => "no effect: ",
            Self::OtherRoles => "other roles: ",
            Self::Mismatch => "mismatch on ",
            Self::Substitute => "substitute: ",
            Self::Measured => "measured: ",
            Self::Unlikely => "unlikely: ",
        }
    }

    /// Returns the line for a text.
    pub fn line(self, text: &str) -> String {
        format!("{}{}", self.label(), text.replace('\n', " "))
    }

    /// Returns the text of a line of this kind.
    pub fn text(self, line: &str) -> Option<&str> {
        line.strip_prefix(self.label())
    }

    /// Iterates over a scenario's lines of this kind.
    pub fn lines(self, scenario: &Scenario) -> impl Iterator<Item = &str> {
        scenario.description.lines().filter(move |line| self.text(line).is_some())
    }
}

/// Appends lines to a scenario's description.
pub fn append(scenario: &mut Scenario, lines: impl IntoIterator<Item = String>) {
    let old = scenario.description.lines().map(str::to_owned);
    scenario.description = Vec::from_iter(old.chain(lines)).join("\n");
}

/// Quotes the lines of a user's description that would read as notes.
pub fn escape(scenario: &mut Scenario) {
    use Note::{Failure, Measured, Mismatch, NoEffect, OtherRoles, Skipped, Substitute, Unlikely};
    let all = [Failure, Skipped, NoEffect, OtherRoles, Mismatch, Substitute, Measured, Unlikely];
    let mut escaped = String::new();
    for line in scenario.description.split_inclusive('\n') {
        if all.iter().any(|note| note.text(line).is_some()) {
            escaped.push_str("> ");
        }
        escaped.push_str(line);
    }
    scenario.description = escaped;
}

#[test]
fn a_description_is_never_read_as_a_note() {
    let mut scenario = Scenario::library("three-zones").unwrap();
    "no effect: clients should not notice\nrecorded failure: INC-4711".clone_into(&mut scenario.description);
    escape(&mut scenario);
    append(&mut scenario, [Note::NoEffect.line("f0")]);
    assert_eq!(Vec::from_iter(Note::NoEffect.lines(&scenario)), ["no effect: f0"]);
    assert_eq!(Note::Failure.lines(&scenario).count(), 0);
}
