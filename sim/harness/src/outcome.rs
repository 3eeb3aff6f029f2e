//! The result of one case.

use std::io;
use std::path::{Path, PathBuf};

use faultline_analysis::checks::exception::{APP_FAILED, APP_LOST, APP_UNPROCESSED};
use faultline_report::result::answer::Status;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::time::Span;
use serde::Serialize;

use crate::supervisor::log_path;
use crate::text_file::last_lines;

/// Number of a log's last lines that a report quotes.
const QUOTED_LINES: usize = 12;

/// One row of the report.
#[derive(Clone, Debug, Serialize)]
pub struct Outcome {
    /// The case's name.
    pub failure: String,
    /// The worst status of its findings.
    pub status: Status,
    /// Whether the application reached steady traffic and met the failure. If not, it cannot pass.
    pub tested: bool,
    /// Input records that were checked; without input, the records that the application wrote.
    pub records: u64,
    /// The results in each output. The first output is the main one.
    pub outputs: Vec<Output>,
    /// Records that will never be processed.
    pub lost: u64,
    /// Extra results for the same input; without an output, extra copies in the logs.
    pub duplicated: u64,
    /// Records whose result came after that of a later record with the same key; `None` if no two could be compared.
    pub reordered: Option<u64>,
    /// Records that were still waiting at the end.
    pub unprocessed: u64,
    /// The longest time without progress; `None` if the application did not resume.
    #[serde(rename = "resume_ns")]
    pub resume: Option<Span>,
    /// Number of times that an instance exited by itself.
    pub exits: u64,
    /// The findings, the worst first.
    pub findings: Vec<Flaw>,
    /// Suspicions that rest on silence, and so do not change the status.
    pub hints: Vec<Flaw>,
    /// The events that the audit caused or saw, in order.
    pub events: Vec<Event>,
    /// Limits that the session reached, and features that are not simulated.
    pub notes: Vec<String>,
    /// The time for which the machine was overloaded, if that may have changed the run's times.
    #[serde(rename = "overload_ns")]
    pub overload: Option<Span>,
    /// The instances' logs.
    pub logs: Vec<Log>,
    /// The session's replay file.
    pub replay: PathBuf,
    /// Whether every instance ended by itself with status 0.
    #[serde(skip)]
    pub has_finished: bool,
    /// Whether the application read records or used transactions.
    #[serde(skip)]
    pub may_commit: bool,
    /// Whether it wrote records.
    #[serde(skip)]
    pub has_written: bool,
    /// The output topics that got a result for the same records, if there are several.
    #[serde(skip)]
    pub joint_topics: Vec<Topic>,
    /// The broker that the application last wrote to, or else read from.
    #[serde(skip)]
    pub busy_broker: Option<BrokerId>,
}

impl Outcome {
    /// Adds the paths of the files in a run's directory, and the ends of the logs.
    pub(crate) fn add_files(&mut self, directory: &Path, instances: usize) -> io::Result<()> {
        self.replay = directory.join("session.flt");
        for path in (0..instances).map(|instance| log_path(directory, instance)) {
            // An instance that waited for a backlog may never have started.
            let tail = if path.exists() { last_lines(&path, QUOTED_LINES)? } else { Vec::new() };
            self.logs.push(Log { path, tail });
        }
        Ok(())
    }

    /// Returns the first failure that `counts` as a violation: its id, and a line each for the effect, the cause and the fix.
    pub(crate) fn violation(&self, counts: impl Fn(&Flaw) -> bool) -> Option<(&'static str, String)> {
        // The run reports a violation of the cluster by itself.
        let is_own =
            |finding: &&Flaw| finding.status > Status::Degraded && finding.id != "violation" && counts(finding);
        let Flaw { id, effect, cause, fix, .. } = self.findings.iter().find(is_own)?;
        let lines = [effect, &format!("{cause} [{id}]"), fix.as_deref().unwrap_or_default()];
        let name = match (self.lost, self.unprocessed) {
            (1.., _) => APP_LOST,
            (_, 1..) => APP_UNPROCESSED,
            _ => APP_FAILED,
        };
        Some((name, lines.map(|line| line.replace(char::is_control, " ")).join("\n")))
    }
}

/// An output topic or file of the application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Output {
    /// Its name.
    pub name: String,
    /// The checked input records that have a result in it.
    pub results: u64,
}

/// An effect on the application, with its cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Flaw {
    /// The stable name of the cause, such as `commit-before-processing`.
    pub id: &'static str,
    /// The status that it would give the case by itself.
    pub status: Status,
    /// The effect, as a clause without a final full stop.
    pub effect: String,
    /// The evidence for its cause.
    pub cause: String,
    /// Advice, which has not been tested.
    pub fix: Option<String>,
}

/// A step of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Event {
    /// Time since the run began, as in the timeline of its replay file.
    #[serde(rename = "after_ns")]
    pub after: Span,
    /// A clause without a final full stop.
    pub text: String,
}

/// The standard output and standard error of an instance, across its restarts.
#[derive(Clone, Debug, Serialize)]
pub struct Log {
    /// The file.
    pub path: PathBuf,
    /// Its last lines.
    pub tail: Vec<String>,
}
