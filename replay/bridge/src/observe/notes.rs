//! Facts about a run that the released history header has no fields for.
//!
//! A file has a field for them. In the released type, each is a line in the description of the scenario, and only this
//! module knows how such a line starts.

use faultline_invariants::Invariant;
use faultline_scenario::Scenario;
use serde::{Deserialize, Serialize};

/// The kind of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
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

/// Removes the notes from a scenario's description, and returns them.
pub(super) fn take(scenario: &mut Scenario) -> Vec<(Note, String)> {
    let notes =
        Vec::from_iter(scenario.description.lines().filter_map(parse).map(|(note, text)| (note, text.to_owned())));
    if !notes.is_empty() {
        let own = scenario.description.lines().filter(|line| parse(line).is_none());
        scenario.description = Vec::from_iter(own).join("\n");
    }
    notes
}

/// Quotes the lines of a user's description that would read as notes.
pub fn escape(scenario: &mut Scenario) {
    quote(scenario, |_, _| true);
}

/// Quotes the lines of an older history that would change its verdict, although no run writes such a note.
pub(super) fn escape_malformed(scenario: &mut Scenario) {
    quote(scenario, |note, text| match note {
        Note::NoEffect => !text.starts_with('`'),
        // The id of an expectation has its section before a dot.
        Note::Failure => {
            let is_id = [PASSED, "PANIC"].contains(&text) || text.starts_with("--") || text.contains('.');
            !is_id && Invariant::named(text).is_none()
        }
        _ => false,
    });
}

fn quote(scenario: &mut Scenario, is_users: impl Fn(Note, &str) -> bool) {
    let mut escaped = String::new();
    for line in scenario.description.split_inclusive('\n') {
        if parse(line).is_some_and(|(note, text)| is_users(note, text.trim_end())) {
            escaped.push_str("> ");
        }
        escaped.push_str(line);
    }
    scenario.description = escaped;
}

fn parse(line: &str) -> Option<(Note, &str)> {
    use Note::{Failure, Measured, Mismatch, NoEffect, OtherRoles, Skipped, Substitute, Unlikely};
    let all = [Failure, Skipped, NoEffect, OtherRoles, Mismatch, Substitute, Measured, Unlikely];
    all.into_iter().find_map(|note| Some((note, note.text(line)?)))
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
