//! Reads back the data that released types keep as text.
//!
//! A [`Cause`], a [`Violation`], a [`Line`] and others have released shapes or stored forms, with sentences where they
//! would need fields. This module is the one place that depends on how those sentences are put together.

use faultline_invariants::{InvariantReport, Violation};
use faultline_scenario::census::Census;
use faultline_types::id::{FaultId, Topic};

use crate::impact::{Cause, Relief};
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
    id.strip_prefix("checks.").is_some_and(|name| message.starts_with(name))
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

/// Returns whether a violation is about a partition of `topic`.
pub(crate) fn is_about(violation: &Violation, topic: Topic) -> bool {
    violation.what.contains(&format!("{topic}-"))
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

/// Returns the change that relieves the saturated connection of a cause, if it has one.
pub fn relief(cause: &Cause) -> Option<Relief> {
    let advice = cause.fix.as_ref()?;
    Relief::ALL.into_iter().find(|relief| advice.ends_with(relief.advice()))
}

/// Returns whether `cause` ends with all that `other` says.
pub fn includes(cause: &Cause, other: &Cause) -> bool {
    cause.text.ends_with(&other.text)
}

/// Joins the texts of causes. Each ends with its faults, which are often the same, so only the last such sentence
/// stays.
pub fn joined<'a>(causes: impl IntoIterator<Item = &'a Cause>) -> String {
    let mut sentences: Vec<&str> = Vec::new();
    for sentence in causes.into_iter().flat_map(|cause| cause.text.split_inclusive(". ")).map(str::trim_end) {
        sentences.retain(|earlier| *earlier != sentence);
        sentences.push(sentence);
    }
    sentences.join(" ")
}

/// The parts of a cause's text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CauseParts<'a> {
    /// The sentence that leads from a client to what it waited for; empty if there is none.
    pub path: &'a str,
    /// The sentences on the condition at the end of the path.
    pub condition: String,
    /// The faults behind that condition.
    pub faults: Vec<FaultId>,
    /// The faults behind other parts of the same stall.
    pub other_faults: Vec<FaultId>,
}

/// Splits the text of a cause.
pub fn parts(text: &str) -> CauseParts<'_> {
    let mut parts = CauseParts::default();
    let mut condition = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let blames = ["The fault was f", "The faults were f", "Part of the stall was due to f"];
        let is_blame = blames.iter().any(|start| rest.starts_with(start));
        // A fault's description is quoted, and may have full stops of its own.
        let is_end = |at: &usize| !is_blame || rest[..*at].matches('"').count().is_multiple_of(2);
        let end = rest.match_indices(". ").map(|(at, _)| at).find(is_end).map_or(rest.len(), |at| at + 1);
        let sentence = &rest[..end];
        let is_path = ["Writes of ", "Reads of ", "Commits of ", "Group requests of "];
        if is_blame {
            let before_quotes = sentence.split('"').step_by(2).filter_map(|piece| piece.split_whitespace().last());
            let faults = if sentence.starts_with("Part") { &mut parts.other_faults } else { &mut parts.faults };
            faults.extend(before_quotes.filter_map(|id| id.strip_prefix('f')?.parse().ok()).map(FaultId));
        } else if rest.len() == text.len() && is_path.iter().any(|start| sentence.starts_with(start)) {
            parts.path = sentence;
        } else {
            condition.push(sentence);
        }
        rest = rest[end..].trim_start();
    }
    CauseParts { condition: condition.join(" "), ..parts }
}

/// Returns a path without its client, and with only its last hop: `Writes waited for follower broker2.` The partition
/// stays if it `keeps_partition`.
pub fn shortened(path: &str, keeps_partition: bool) -> String {
    let Some((requests, rest)) = path.split_once(" of ") else { return path.to_owned() };
    let Some(wait) = rest.find(" waited for ").or_else(|| rest.find(" stalled.")) else { return path.to_owned() };
    let partition = [" to ", " from "].iter().filter_map(|word| rest[..wait].find(word)).min();
    let partition = partition.filter(|_| keeps_partition).map_or("", |at| &rest[at..wait]);
    format!("{requests}{partition}{}", &rest[rest.rfind(" waited for ").unwrap_or(wait)..])
}

#[test]
fn a_cause_splits_into_its_path_its_condition_and_its_faults() {
    let text = "Writes of p1 to a-0 waited for leader b2, which waited for leader b1. b1 was paused. It stayed so. The faults were f2 \"x. f7\", \
                f10 \"y\" and 1 other. Part of the stall was due to f0 \"z\".";
    let CauseParts { path, condition, faults, other_faults } = parts(text);
    assert_eq!(shortened(path, false), "Writes waited for leader b1.");
    assert_eq!(shortened(path, true), "Writes to a-0 waited for leader b1.");
    assert_eq!(condition, "b1 was paused. It stayed so.");
    assert_eq!((faults, other_faults), (vec![FaultId(2), FaultId(10)], vec![FaultId(0)]));
    assert_eq!(parts("Cause unknown."), CauseParts { condition: "Cause unknown.".to_owned(), ..CauseParts::default() });
}
