//! An exception that escaped Kafka's own code (`--kafka-jars`), a guarantee that a verifier has seen it break,
//! or the failure of a user's application.
//!
//! The released [`CheckResults`] has no field for it, and `Invariant` no variant. It is therefore stored as an unmet
//! expectation, which [`CheckResults::violations`] lists with the violations.

use faultline_scenario::expect::Severity;
use faultline_types::guest::Report;
use faultline_types::kafka::hosted::{EXCEPTION, GUARANTEE};
use faultline_types::time::Instant;

use super::checker::CheckResults;
use super::expectations::Met;

/// The id of an application's loss of records.
pub const APP_LOST: &str = "APP-LOST";
/// The id of an application that has not caught up.
pub const APP_UNPROCESSED: &str = "APP-UNPROCESSED";
/// The id of any other failure of an application.
pub const APP_FAILED: &str = "APP-FAILED";

/// The ids of these violations, each with the property that it violates.
pub const PROPERTIES: [(&str, &str); 5] = [
    (APP_LOST, "The application loses no record"),
    (APP_UNPROCESSED, "The application processes all its input once the faults have ended"),
    (APP_FAILED, "The application starts, keeps its limits, and writes no duplicates that it should prevent"),
    (EXCEPTION, "Kafka's code neither stops a server or one of its threads, nor deadlocks"),
    (GUARANTEE, "Kafka's Java API keeps the documented guarantees that the verifiers check"),
];

/// Returns whether an id is that of such a violation.
pub fn is_id(id: &str) -> bool {
    PROPERTIES.iter().any(|(known, _)| *known == id)
}

/// Returns whether an id is that of an application's failure. Its trace begins with the effect, the cause and the fix.
pub fn is_of_application(id: &str) -> bool {
    [APP_LOST, APP_UNPROCESSED, APP_FAILED].contains(&id)
}

/// The first exception of a run.
#[derive(Clone, Copy, Debug)]
pub struct Exception<'a> {
    /// One of the ids in [`PROPERTIES`].
    pub id: &'a str,
    /// The violated property.
    pub property: &'a str,
    /// The time at which it was thrown.
    pub at: Instant,
    /// The server, and the first line of the stack trace.
    pub what: &'a str,
    /// The whole stack trace.
    pub trace: &'a str,
}

impl<'a> Exception<'a> {
    /// Returns the exception among a run's results.
    pub fn of(results: &'a CheckResults) -> Option<Self> {
        let stored = results.expectations.iter().find(|met| is_id(&met.name))?;
        let (what, trace) = stored.what.split_once('\n')?;
        let (id, property) = PROPERTIES.into_iter().find(|(id, _)| *id == stored.name)?;
        Some(Self { id, property, at: stored.since?, what, trace })
    }

    /// Returns the exception unless an invariant was violated before it.
    pub fn if_first(results: &'a CheckResults) -> Option<Self> {
        Self::of(results).filter(|exception| results.violations().all(|(_, at, _)| at >= exception.at))
    }
}

/// Iterates over the results of the expectations that the scenario states.
pub fn stated_expectations(results: &CheckResults) -> impl Iterator<Item = &Met> {
    results.expectations.iter().filter(|met| !is_id(&met.name))
}

/// Returns the stack trace in a report of an exception.
pub fn trace(report: &Report) -> Option<&str> {
    match report {
        Report::Violation { name, detail } if is_id(name) => Some(detail.0.trim()),
        _ => None,
    }
}

/// Describes a report with this id in one line.
pub fn summary(server: &str, id: &str, trace: &str) -> String {
    if is_of_application(id) { trace.lines().next().unwrap_or_default().to_owned() } else { describe(server, trace) }
}

/// Describes an exception in one line. The adapters' traces begin with a class, and those of whole Kafka with a verb.
fn describe(server: &str, trace: &str) -> String {
    let line = trace.lines().next().unwrap_or("threw an exception");
    let has_verb = line.split_once(' ').is_some_and(|(word, _)| word.bytes().all(|it| it.is_ascii_lowercase()));
    if has_verb { format!("{server} {line}") } else { format!("{server} threw {line}") }
}

/// Returns the stored form of a process's report, if that is of an exception.
pub(super) fn store(server: &str, at: Instant, report: &Report) -> Option<Met> {
    let (Report::Violation { name, .. }, Some(trace)) = (report, trace(report)) else { return None };
    let (id, property) = PROPERTIES.into_iter().find(|(id, _)| *id == &**name)?;
    Some(Met {
        name: id.to_owned(),
        met: false,
        what: format!("{}\n{trace}", summary(server, id, trace)),
        expected: property.to_owned(),
        known: true,
        is_observable: true,
        severity: Severity::Critical,
        since: Some(at),
        check: None,
    })
}
