//! Reads back the data that released types keep as text.
//!
//! A [`Cause`], a `Violation`, a [`Line`] and others have released shapes or stored forms, with sentences where they
//! would need fields. The analysis depends on how those sentences are put together only here.

use faultline_invariants::InvariantReport;
use faultline_scenario::census::Census;
use faultline_types::id::FaultId;

use crate::impact::Cause;
use crate::impact::parts::CauseParts;
use crate::timeline::builder::Line;

const UNMET: &str = "unmet at the end: ";

/// Notes a liveness condition of a report's invariant that was unmet when the recovery phase ended.
pub(crate) fn note_unmet(report: &mut InvariantReport, what: &str) {
    report.notes.push(format!("{UNMET}{what}"));
}

/// Returns the unmet liveness condition in the report of one cluster or mirror.
pub fn unmet(report: &InvariantReport) -> Option<&str> {
    report.notes.iter().find_map(|note| note.strip_prefix(UNMET))
}

/// Iterates over the violations of an invariant that the configuration allows, as their count and their reason.
pub fn permits(report: &InvariantReport) -> impl Iterator<Item = (&str, &str)> {
    report.notes.iter().filter_map(|note| note.split_once(" permitted: "))
}

/// Returns a violation or an unmet condition without the offsets and roles after `separator`.
pub fn without_state<'a>(text: &'a str, separator: &str) -> &'a str {
    text.split_once(separator).map_or(text, |(statement, _)| statement)
}

/// Returns a violation, or a headline with one, without the offsets of the replicas.
pub fn statement(text: &str) -> &str {
    without_state(without_state(text, "; committed"), ": committed up to")
}

/// Returns the name of the cluster or mirror with which a message starts in a run with several clusters.
pub(crate) fn origin(message: &str) -> Option<&str> {
    message.split_once(": ").map(|(origin, _)| origin)
}

/// Returns the cluster of the process whose name starts a line, in a run with several clusters.
pub fn cluster_of(line: &Line) -> Option<&str> {
    let process = line.text.split(' ').next()?;
    process.rsplit_once('.').map(|(cluster, _)| cluster)
}

/// Returns whether the stored message of the failure `id` starts with the name of its check.
pub fn names_its_check(id: &str, message: &str) -> bool {
    id.strip_prefix("checks.")
        .is_some_and(|name| message.starts_with(name) || message.contains(&format!("(limit: --{name} ")))
}

/// A guess of an import after which the replicas of a census may not be the real ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlacementGuess {
    /// The topics were described during a reassignment.
    Reassigning,
    /// The listing has other broker ids than the brokers' files.
    OtherIds,
    /// The workload was edited after the import.
    Edited,
}

/// Returns the first such guess of a census. Scenario files store guesses as sentences.
pub fn placement_guess(census: &Census) -> Option<PlacementGuess> {
    let words = [
        ("from before the running reassignment", PlacementGuess::Reassigning),
        ("of the listing are assumed to be", PlacementGuess::OtherIds),
        ("replaces the imported partitions of", PlacementGuess::Edited),
    ];
    let found = words.into_iter().find(|(words, _)| census.guesses.iter().any(|guess| guess.contains(words)));
    found.map(|(_, guess)| guess)
}

/// Returns whether an import's remark is about something that runs leave out and the audit does not.
pub fn refers_to_audit(remark: &str) -> bool {
    remark.contains("`sim audit`")
}

/// Replaces each name of a topic or partition for which `rename` has another.
pub fn rename(text: &str, rename: impl Fn(&str) -> Option<String>) -> String {
    let is_separator = |c: char| !c.is_alphanumeric() && !"._-".contains(c);
    let mut out = String::with_capacity(text.len());
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator).trim_end_matches('.');
        out.push_str(rename(word).as_deref().unwrap_or(word));
        out.push_str(&piece[word.len()..]);
    }
    out
}

/// Returns whether `cause` ends with all that `other` says.
pub fn includes(cause: &Cause, other: &Cause) -> bool {
    cause.text.ends_with(&other.text)
}

/// Splits the faults from the text of a cause that exists only in a released type, such as a session's findings.
pub(crate) fn parts(text: &str) -> CauseParts {
    let start = [" The fault was f", " The faults were f"].iter().find_map(|words| text.find(words));
    let (condition, blame) = text.split_at(start.unwrap_or(text.len()));
    let mut parts = CauseParts::from(condition.to_owned());
    // Each description is quoted, and follows its id.
    let mut pieces = blame.split('"');
    while let Some(unquoted) = pieces.next() {
        let description = pieces.next().unwrap_or_default();
        for id in unquoted.split(|c: char| !c.is_alphanumeric()).filter_map(|word| word.strip_prefix('f')?.parse().ok())
        {
            parts.faults.insert(FaultId(id), description.into());
        }
    }
    parts
}

#[test]
fn a_released_cause_splits_into_its_condition_and_its_faults() {
    let split = parts("b1 was paused. It stayed so. The faults were f2 \"x. f7\", f10 \"y\" and 1 other (f11).");
    assert_eq!(split.condition, "b1 was paused. It stayed so.");
    assert_eq!(Vec::from_iter(split.blamed()), [2, 10, 11].map(FaultId));
    assert_eq!(parts("Cause unknown."), "Cause unknown.".to_owned().into());
}
