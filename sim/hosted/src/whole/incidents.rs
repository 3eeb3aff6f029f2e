//! Decides which failures of Kafka's programs a fault explains, and reports the others.
//!
//! A deadlock, and a server that halts or loses a thread, violate [`EXCEPTION`]. Any other exception that shows a
//! programming error is only listed, since Kafka has caught it. So is any error that a server still logs after the recovery.

use std::collections::{BTreeMap, BTreeSet};

use faultline_jvm::{Incident, IncidentKind, Output};
use faultline_scenario::deployment::Process;
use faultline_types::guest::{Detail, Report};
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::hosted::EXCEPTION;
use faultline_types::observation::Observation;

/// The exceptions that no failure of a network, a disk or a peer should lead to. Subclasses have meanings of their own,
/// such as `CancellationException`.
const PROGRAMMING_ERRORS: [&str; 13] = [
    "java.lang.ArithmeticException",
    "java.lang.ArrayIndexOutOfBoundsException",
    "java.lang.AssertionError",
    "java.lang.ClassCastException",
    "java.lang.IllegalArgumentException",
    "java.lang.IllegalStateException",
    "java.lang.IndexOutOfBoundsException",
    "java.lang.NullPointerException",
    "java.lang.StackOverflowError",
    "java.lang.UnsupportedOperationException",
    "java.util.ConcurrentModificationException",
    "java.util.NoSuchElementException",
    "scala.MatchError",
];
/// The end of the message with which a `ShutdownableThread` logs the exception that ends it. It does not rethrow it.
const THREAD_ENDS: &str = "Error due to";
/// Most bytes of a listed message. Some contain a whole request.
const MAX_MESSAGE: usize = 200;

/// The incidents of a run so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Incidents {
    processes: BTreeMap<ProcessId, Incarnation>,
    /// The clusters in which a member of a quorum has lost its disk, and with it promises that the others rely on.
    forgetful: BTreeSet<ClusterId>,
    /// The class and the top frame of each listed exception, or the words of a message.
    listed: BTreeSet<(String, String)>,
    /// Whether the cluster has had time to recover from all faults.
    pub(super) is_calm: bool,
}

#[derive(Clone, Debug, Default)]
struct Incarnation {
    has_served: bool,
    /// The last error of each thread, which is the reason if that thread ends the process.
    errors: BTreeMap<String, Incident>,
}

/// The consequence of an incident.
#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    Explained,
    /// A line for the report.
    Listed(String),
    /// A predicate about the process, and the stacks on further lines.
    Violation(String),
}

impl Incidents {
    pub(super) fn on_started(&mut self, process: ProcessId) {
        self.processes.remove(&process);
    }

    pub(super) fn on_serving(&mut self, process: ProcessId) {
        self.processes.entry(process).or_default().has_served = true;
    }

    pub(super) fn on_voter_erased(&mut self, cluster: ClusterId) {
        self.forgetful.insert(cluster);
    }

    pub(super) fn report(&mut self, process: &Process, is_server: bool, incident: Incident, out: &mut Output) {
        let must_run = is_server && !self.forgetful.contains(&process.cluster);
        let guest = |report| Observation::Guest { report: Box::new(report) };
        match self.classify(process.id, must_run, incident) {
            Outcome::Explained => {}
            Outcome::Listed(text) => {
                let text = format!("logged {text}").into();
                out.observe_for_reports(process.id, guest(Report::Event { text }));
            }
            Outcome::Violation(text) => {
                let text = without_runtime_frames(&text);
                out.observe(
                    process.id,
                    guest(Report::Violation { name: EXCEPTION.into(), detail: Detail(text.into()) }),
                );
            }
        }
    }

    /// Classifies an incident. `must_run` is whether its process is a server that has no excuse to stop.
    fn classify(&mut self, process: ProcessId, must_run: bool, incident: Incident) -> Outcome {
        let Incident { kind, thread, message, trace, .. } = &incident;
        if *kind == IncidentKind::Deadlock {
            return Outcome::Violation(format!("has a deadlock of the threads {message}\n{trace}"));
        }
        // Kafka and ZooKeeper stop when their storage fails, and much else fails in its wake.
        if incident.had_disk_error {
            return Outcome::Explained;
        }

        let own = self.processes.entry(process).or_default();
        if *kind == IncidentKind::Exit {
            let reason = own.errors.get(thread);
            // A server gives up its start if its quorum is out of reach, or if its id is still taken.
            let is_unexpected = own.has_served || reason.is_some_and(|it| is_programming_error(&it.trace));
            return if must_run && is_unexpected {
                Outcome::Violation(halt(&incident, reason))
            } else {
                Outcome::Explained
            };
        }

        let ends_thread = *kind == IncidentKind::DeadThread || message.trim_end().ends_with(THREAD_ENDS);
        let is_needed = own.has_served && !incident.is_shutting_down;
        own.errors.insert(thread.clone(), incident.clone());
        let (cause, frame) = root_cause(trace);
        if ends_thread && must_run && is_needed {
            return Outcome::Violation(format!("lost its thread {thread} to {cause}\n{trace}"));
        }
        if is_programming_error(trace) && self.listed.insert((class(cause).to_owned(), frame.to_owned())) {
            return Outcome::Listed(format!("{cause} ({frame})"));
        }

        let message = message.lines().next().unwrap_or_default();
        let words = message.replace(|letter: char| letter.is_ascii_digit(), "");
        let is_lasting = self.is_calm && must_run && is_needed && !is_programming_error(trace);
        if is_lasting && self.listed.insert((class(cause).to_owned(), words)) {
            let message = &message[..message.floor_char_boundary(MAX_MESSAGE)];
            return Outcome::Listed(format!("\"{message}\" after the recovery phase"));
        }
        Outcome::Explained
    }
}

/// Describes an exit, given the last error of the same thread.
fn halt(exit: &Incident, reason: Option<&Incident>) -> String {
    let status = &exit.message;
    match reason {
        Some(reason) if !reason.trace.is_empty() => {
            format!("exited with status {status} after {}\n{}", root_cause(&reason.trace).0, reason.trace)
        }
        Some(reason) => {
            let message = reason.message.lines().next().unwrap_or_default();
            format!("exited with status {status} after it logged \"{message}\"\n{}", exit.trace)
        }
        None => format!("exited with status {status}\n{}", exit.trace),
    }
}

/// Returns the first line of the innermost exception in a stack trace, and its top frame outside the JDK.
fn root_cause(trace: &str) -> (&str, &str) {
    // The causes of suppressed exceptions are indented.
    let innermost = trace.rsplit("\nCaused by: ").next().unwrap_or(trace);
    let mut frames = innermost.lines().filter_map(|line| line.strip_prefix("\tat "));
    let frame = frames.find(|frame| !frame.starts_with("java.base/") && !frame.starts_with("scala."));
    (innermost.lines().next().unwrap_or_default(), frame.unwrap_or("no stack"))
}

/// Removes the lines of a stack trace that a real JVM would not have.
pub(super) fn without_runtime_frames(text: &str) -> String {
    Vec::from_iter(text.lines().filter(|line| !is_runtime_frame(line))).join("\n")
}

/// Returns whether a line of a stack trace is one that a real JVM would not have.
fn is_runtime_frame(line: &str) -> bool {
    let frame = line.trim_start().strip_prefix("at ").unwrap_or_default();
    ["faultline.runtime.", "java.base/jdk.internal.faultline.", "java.base/jdk.internal.vm."]
        .iter()
        .any(|package| frame.starts_with(package))
}

fn class(first_line: &str) -> &str {
    first_line.split_once(':').map_or(first_line, |(class, _)| class)
}

fn is_programming_error(trace: &str) -> bool {
    PROGRAMMING_ERRORS.contains(&class(root_cause(trace).0))
}

#[cfg(test)]
mod tests {
    use super::IncidentKind::{DeadThread, Deadlock, Exit, LoggedError};
    use super::*;

    const SERVER: ProcessId = ProcessId(1);
    const MISTAKE: &str = "java.lang.RuntimeException: outer\n\tat a.B.c(B.java:1)\n\
                           Caused by: java.lang.IllegalStateException: inner\n\tat java.base/java.util.X.y(X.java:2)\n\
                           \tat kafka.Y.z(Y.scala:3)\n";
    const TIMEOUT: &str = "java.util.concurrent.TimeoutException: no quorum\n\tat kafka.Y.z(Y.scala:4)\n";

    fn incident(kind: IncidentKind, message: &str, trace: &str) -> Incident {
        let [thread, message, trace] = ["worker", message, trace].map(str::to_owned);
        Incident { kind, had_disk_error: false, is_shutting_down: false, thread, message, trace }
    }

    /// Returns the first line of the violation that the last of a server's incidents is, if any.
    fn violation(has_served: bool, must_run: bool, all: impl IntoIterator<Item = Incident>) -> Option<String> {
        let mut incidents = Incidents::default();
        if has_served {
            incidents.on_serving(SERVER);
        }
        let outcomes = Vec::from_iter(all.into_iter().map(|it| incidents.classify(SERVER, must_run, it)));
        match outcomes.last()? {
            Outcome::Violation(text) => text.lines().next().map(str::to_owned),
            _ => None,
        }
    }

    #[test]
    fn a_server_may_give_up_its_start_but_not_its_service() {
        let exit = |trace| [incident(LoggedError, "Exiting", trace), incident(Exit, "1", "")];
        assert_eq!(violation(false, true, exit(TIMEOUT)), None);
        let expected = "exited with status 1 after java.lang.IllegalStateException: inner";
        assert_eq!(violation(false, true, exit(MISTAKE)).unwrap(), expected);
        assert!(violation(true, true, exit(TIMEOUT)).unwrap().ends_with("no quorum"));
        assert_eq!(violation(true, true, exit("")).unwrap(), "exited with status 1 after it logged \"Exiting\"");
        assert_eq!(violation(true, false, exit(MISTAKE)), None);
    }

    #[test]
    fn a_failed_disk_explains_everything_but_a_deadlock() {
        for kind in [Exit, DeadThread, Deadlock] {
            let failure = Incident { had_disk_error: true, ..incident(kind, "1", MISTAKE) };
            assert_eq!(violation(true, true, [failure]).is_some(), kind == Deadlock);
        }
    }

    #[test]
    fn a_thread_dies_by_an_uncaught_exception_or_by_ending_its_loop() {
        for failure in [incident(DeadThread, "", TIMEOUT), incident(LoggedError, "[fetcher]: Error due to", TIMEOUT)] {
            assert!(
                violation(true, true, [failure.clone()]).unwrap().starts_with("lost its thread worker to java.util")
            );
            assert_eq!(violation(true, true, [Incident { is_shutting_down: true, ..failure }]), None);
        }
    }

    #[test]
    fn an_error_that_outlasts_the_recovery_is_listed_once() {
        let mut incidents = Incidents::default();
        incidents.on_serving(SERVER);
        let mut log = |is_calm, message| {
            incidents.is_calm = is_calm;
            incidents.classify(SERVER, true, incident(LoggedError, message, TIMEOUT))
        };
        assert_eq!(log(false, "attempt 1 failed"), Outcome::Explained);
        assert_eq!(
            log(true, "attempt 2 failed"),
            Outcome::Listed("\"attempt 2 failed\" after the recovery phase".into())
        );
        assert_eq!(log(true, "attempt 30 failed"), Outcome::Explained);
    }

    #[test]
    fn a_caught_programming_error_is_listed_once() {
        let mut incidents = Incidents::default();
        let mut log = |process, trace| incidents.classify(ProcessId(process), true, incident(LoggedError, "", trace));
        let expected = "java.lang.IllegalStateException: inner (kafka.Y.z(Y.scala:3))";
        assert_eq!(log(1, MISTAKE), Outcome::Listed(expected.to_owned()));
        assert_eq!([log(2, MISTAKE), log(1, TIMEOUT)], [Outcome::Explained, Outcome::Explained]);
    }
}
