//! The settings of an audit, and its cases.

use std::ffi::OsString;
use std::path::PathBuf;

use faultline_audit_core::failure::{self, Kind};
use faultline_report::result::answer::Status;
use faultline_scenario::Scenario;
use faultline_scenario::applications::Served;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::topology::SiteId;
use faultline_scenario::wan::CUT_AT;
use faultline_types::id::Topic;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::diagnosis::order::REORDERED;
use crate::outcome::Outcome;

/// Everything that the runs of an audit share.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The healthy cluster, with the input and output topics.
    pub cluster: Served,
    /// The application's program.
    pub program: OsString,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// The site of each instance. There is at least one.
    pub instances: Vec<SiteId>,
    /// Whether the application ends by itself.
    pub is_job: bool,
    /// The records to feed; `None` if the application makes its own traffic.
    pub input: Option<Input>,
    /// A shell command that checks the result.
    pub verify: Option<String>,
    /// Length of a temporary failure.
    pub failure_length: Span,
    /// Time that the application gets to start, and to catch up after a failure.
    pub timeout: Span,
    /// The limits on the harm.
    pub goal: Goal,
    /// An existing directory, in which each run creates its own.
    pub directory: PathBuf,
}

impl Settings {
    /// Returns whether input records are looked for in an output.
    pub fn has_output(&self) -> bool {
        self.input.as_ref().is_some_and(|input| !input.output_topics.is_empty() || input.output_file.is_some())
    }

    /// Adds what the baseline has shown about the application.
    pub fn learn(&mut self, baseline: &Outcome) {
        self.is_job |= baseline.has_finished;
        if let Some(input) = &mut self.input {
            input.joint_topics.clone_from(&baseline.joint_topics);
        }
    }

    /// Returns the application's command, if it is UTF-8.
    pub(crate) fn command(&self) -> Option<Vec<String>> {
        [&self.program].into_iter().chain(&self.arguments).map(|word| Some(word.to_str()?.to_owned())).collect()
    }

    /// Returns whether the input is HTTP requests.
    pub(crate) fn has_http_input(&self) -> bool {
        self.input.as_ref().is_some_and(|input| input.url.is_some())
    }

    /// Returns the names of topics.
    pub fn topic_names(&self, topics: &[Topic]) -> Vec<String> {
        topics.iter().map(|topic| self.cluster.scenario.workload.topic_name(*topic)).collect()
    }

    pub(crate) fn site_name(&self, site: SiteId) -> &str {
        self.cluster.scenario.topology.site_name(site)
    }
}

/// Numbered input records, and the places where they must arrive.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Input {
    /// The topics to write. Without a `command`, there is exactly one.
    pub topics: Vec<Topic>,
    /// A shell command that writes the records.
    pub command: Option<String>,
    /// A URL, in which `{id}` is replaced, that gets the records as POST requests. The topic then only stands for it.
    pub url: Option<String>,
    /// Records per second; at least 1.
    pub rate: u32,
    /// A record's value, in which `{id}` is replaced.
    pub value: String,
    /// Topics, any of which may get a record's result, in the order in which they were named.
    pub output_topics: Vec<Topic>,
    /// Those of them that must all get a result, unless another output does. The baseline shows which they are.
    pub joint_topics: Vec<Topic>,
    /// A file in the run's directory, with a line per result.
    pub output_file: Option<PathBuf>,
    /// Whether that file was named before the topics.
    #[serde(default)]
    pub is_file_first: bool,
}

/// Limits on the harm of one failure.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Goal {
    /// Longest time to resume.
    pub max_outage: Span,
    /// Whether a longer time is a FAIL, instead of DEGRADED.
    pub enforces_outage: bool,
    /// Most records that may be lost.
    pub max_lost: u64,
    /// Most duplicates. `None` allows those that at-least-once delivery implies.
    pub max_duplicates: Option<u64>,
}

/// One row of an audit.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Case {
    /// Its name, such as `zone-a lost`.
    pub name: String,
    /// Its failure.
    pub failure: Failure,
}

/// The event that a run puts the application through.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Failure {
    /// Nothing: the baseline.
    None,
    /// A standard failure of the cluster.
    Cluster {
        /// Its kind.
        kind: Kind,
        /// Its faults, with times from the start of the failure. A run replaces their durations.
        faults: Vec<Timed>,
        /// The site that is lost or isolated.
        site: Option<SiteId>,
    },
    /// The broker that is getting a write, or else a read, is cut off from the other servers, but not from clients.
    LeaderIsolated,
    /// The application's writes get no response, while input and commits continue. A failure of the cluster usually
    /// stops the input too, so that the application has nothing to write. An instance that commits meanwhile is killed.
    WritesStalled,
    /// One batch for each topic that the application writes fails with a permanent error.
    WritesRejected,
    /// A failure of one instance.
    Instance(InstanceFailure),
    /// The application's first start, with input already waiting.
    Backlog,
    /// The faults of a campaign's schedule.
    Generated,
}

/// A failure of one instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum InstanceFailure {
    /// SIGKILL, and a restart.
    Killed,
    /// SIGKILL while a commit is on its way to the broker, which never gets it.
    KilledBeforeCommit,
    /// SIGKILL once a broker has accepted a commit, while writes are delayed.
    KilledAfterCommit,
    /// SIGTERM while writes are delayed, and a restart.
    Restarted,
    /// SIGSTOP, and later SIGCONT.
    Paused,
}

impl Case {
    /// Returns the case without a failure.
    pub fn baseline() -> Self {
        Self { name: "baseline".to_owned(), failure: Failure::None }
    }

    /// Returns its name as one word that is safe in a path.
    pub fn slug(&self) -> String {
        failure::slug(&self.name)
    }

    /// Returns why it does not apply to an application with this baseline.
    pub fn exemption(&self, baseline: &Outcome) -> Option<&'static str> {
        use InstanceFailure::{KilledAfterCommit, KilledBeforeCommit};
        match self.failure {
            // An application that does not keep the order can still be tested for losses.
            _ if baseline.findings.iter().any(|finding| finding.status == Status::Fail && finding.id != REORDERED) => {
                Some("the baseline failed")
            }
            _ if baseline.findings.iter().any(|finding| finding.status == Status::CannotJudge) => {
                Some("the baseline could not be tested")
            }
            Failure::Instance(KilledBeforeCommit | KilledAfterCommit) if !baseline.may_commit => {
                Some("the application neither reads nor uses transactions")
            }
            Failure::LeaderIsolated if baseline.busy_broker.is_none() => {
                Some("the application neither reads nor writes records")
            }
            Failure::WritesStalled | Failure::WritesRejected if !baseline.has_written => {
                Some("the application writes no records")
            }
            _ => None,
        }
    }

    /// Returns whether its failure is outside the application.
    pub(crate) fn is_external(&self) -> bool {
        self.is_of_cluster() || matches!(self.failure, Failure::WritesStalled)
    }

    /// Returns whether its failure consists of faults of the cluster.
    pub(crate) fn is_of_cluster(&self) -> bool {
        matches!(self.failure, Failure::Cluster { .. } | Failure::LeaderIsolated | Failure::Generated)
    }

    /// Returns the site in which each instance restarts after the loss of its own; none if no site is lost or left.
    pub(crate) fn refuges(&self, settings: &Settings) -> Vec<SiteId> {
        let mut survivors = broker_sites(&settings.cluster.scenario);
        survivors.retain(|site| self.lost_site().is_some_and(|lost| lost != *site));
        survivors.into_iter().cycle().take(settings.instances.len()).collect()
    }

    /// Returns the site that loses power.
    pub(crate) fn lost_site(&self) -> Option<SiteId> {
        if let Failure::Cluster { kind: Kind::SiteLost, site, .. } = self.failure { site } else { None }
    }

    /// Returns the site that loses power or is isolated.
    pub(crate) fn failed_site(&self) -> Option<SiteId> {
        if let Failure::Cluster { site, .. } = self.failure { site } else { None }
    }
}

/// Returns the standard failures of `cluster`, followed by those of the application's instances.
pub fn cases(cluster: &Scenario, settings: &Settings) -> Vec<Case> {
    let of_cluster = |standard: failure::Failure| {
        let mut faults = Schedule::new(standard.scenario.faults.clone()).faults;
        for fault in &mut faults {
            fault.at = fault.at - CUT_AT;
        }
        let failure = Failure::Cluster { kind: standard.kind, faults, site: standard.failed_site() };
        Case { name: standard.name, failure }
    };
    let mut cases: Vec<Case> = failure::standard(cluster, Span::ZERO).into_iter().map(of_cluster).collect();
    cases.push(Case { name: "leader isolated".to_owned(), failure: Failure::LeaderIsolated });
    if settings.input.is_some() {
        cases.push(Case { name: "writes stalled".to_owned(), failure: Failure::WritesStalled });
    }
    // Only a check of the results shows whether a rejected record was written again.
    if settings.verify.is_some() || settings.input.as_ref().is_some_and(|input| !input.output_topics.is_empty()) {
        cases.push(Case { name: "writes rejected".to_owned(), failure: Failure::WritesRejected });
    }
    for (name, failure) in [
        ("instance killed", InstanceFailure::Killed),
        ("killed before commit", InstanceFailure::KilledBeforeCommit),
        ("killed after commit", InstanceFailure::KilledAfterCommit),
        ("instance restarted", InstanceFailure::Restarted),
        ("instance paused", InstanceFailure::Paused),
    ] {
        // An answer to an HTTP request cannot be held up like a commit.
        if failure != InstanceFailure::KilledBeforeCommit || !settings.has_http_input() {
            cases.push(Case { name: name.to_owned(), failure: Failure::Instance(failure) });
        }
    }
    if settings.input.is_some() && !settings.has_http_input() {
        cases.push(Case { name: "backlog at start".to_owned(), failure: Failure::Backlog });
    }
    cases
}

/// Returns the sites that have brokers, which is where applications run unless the user says otherwise.
pub fn broker_sites(cluster: &Scenario) -> Vec<SiteId> {
    let has_broker = |site: &SiteId| {
        cluster.cluster.kafka.initial_brokers().any(|it| cluster.topology.hosts[usize::from(it.host.0)].site == *site)
    };
    cluster.topology.site_ids().filter(has_broker).collect()
}
