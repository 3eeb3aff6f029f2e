//! The parts of a report that concern Kafka's own code (`--kafka-jars`).

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use faultline_analysis::checks::checker::{CheckResults, in_order};
use faultline_analysis::checks::exception::{Exception, is_of_application};
use faultline_analysis::impact::{Cause, CauseId, Symptom};
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::event::Event;
use faultline_invariants::Family;
use faultline_scenario::Scenario;
use faultline_scenario::extras::kafka_code;
use faultline_scenario::hosted::whole;
pub use faultline_scenario::hosted::whole::is_whole;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::swarm::stalls;
use faultline_types::guest::Report;
use faultline_types::observation::Observation;
use serde::Serialize;

use crate::result::causes::as_advice;

/// The option that names the jars.
pub const FLAG: &str = "--kafka-jars";
/// The commands that take it.
pub const COMMANDS: [&str; 6] = ["run", "fuzz", "replay", "shrink", "explain", "report"];
/// Most logged errors in the first block of a report.
const MAX_LOGGED_ERRORS: usize = 3;

/// Parts of the messages of the exceptions that Kafka 4.4.0 is known to throw, each with its condition.
const KNOWN_EXCEPTIONS: [(&str, &str); 3] = [
    (
        "Unexpected acknowledgement from non-voter",
        "a voter is removed before it has answered a leader's BeginQuorumEpoch",
    ),
    (
        "inconsistent with current leader OptionalInt.empty and epoch 0",
        "a former leader restarts with an empty disk, and another controller still names it as the leader",
    ),
    (
        "and the voters VoterSet(voters={})",
        "a controller with an empty disk gets a resigning leader's EndQuorumEpoch, which has no address",
    ),
];

/// Returns the cause of a violation that no known bug is suspected of.
pub(crate) fn unknown_cause(invariant: &str) -> String {
    let hint = if has_patches() {
        "Replay the run without the patch, to see whether the patch causes it"
    } else {
        "Known bugs are untested, as Kafka's code has no bug flags"
    };
    format!("{invariant}: cause unknown. {hint}.")
}

/// Returns the cause of an exception, given its first line, if the unmodified release is known to throw it.
pub fn known_exception(line: &str) -> Option<String> {
    let (_, condition) = KNOWN_EXCEPTIONS.iter().find(|(message, _)| line.contains(message))?;
    Some(format!("Kafka 4.4.0 is known to throw this if {condition}."))
}

/// Returns the cause of a known exception, or the cause and the fix that an audit has found for an application's failure.
pub fn cause_of(exception: &Exception<'_>) -> Option<Cause> {
    let cause = |text| Cause::new(CauseId::Violation, Symptom::Violation, exception.at, text);
    if !is_of_application(exception.id) {
        return known_exception(exception.what).map(cause);
    }
    let mut lines = exception.trace.lines().skip(1);
    let mut cause = cause(lines.next()?.to_owned());
    // The audit has labelled its advice, as the report will.
    let fix = lines.next().map(|fix| fix.trim_start_matches(&as_advice("")));
    cause.fix = fix.filter(|fix| !fix.is_empty()).map(str::to_owned);
    Some(cause)
}

/// The jars as the user gave them. A scenario has only their hashes.
#[derive(Debug)]
pub struct GivenJars {
    /// The values of [`FLAG`].
    pub paths: Vec<String>,
    /// Kafka's version.
    pub version: String,
    /// The files that precede Kafka's jars.
    pub patches: Vec<String>,
}

/// A process can run only one set of jars.
static GIVEN: OnceLock<GivenJars> = OnceLock::new();

impl GivenJars {
    /// Makes the reports of this process name these jars.
    pub fn declare(self) {
        GIVEN.get_or_init(|| self);
    }
}

/// Returns the words that give another command the same jars; none if there are no jars.
pub fn flags() -> Vec<&'static str> {
    GIVEN.get().into_iter().flat_map(|given| &given.paths).flat_map(|path| [FLAG, path]).collect()
}

/// Returns whether any classes precede Kafka's own.
pub(crate) fn has_patches() -> bool {
    GIVEN.get().is_some_and(|given| !given.patches.is_empty())
}

/// Returns whether any part of the scenario runs Kafka's own code.
pub fn is_hosted(scenario: &Scenario) -> bool {
    let mut clusters = [&scenario.cluster].into_iter().chain(scenario.others.iter().map(|other| &other.cluster));
    clusters.any(|cluster| kafka_code(&cluster.kafka).is_some())
}

/// Checks that this process has jars if the scenario needs them.
///
/// # Errors
/// It has none.
pub fn require_jars(scenario: &Scenario) -> Result<(), String> {
    let reason = match GIVEN.get() {
        None if is_hosted(scenario) => "runs Kafka's own code (`kafka_code`)",
        None if stalls::is_enabled(scenario) => "stalls threads, which the models do not have",
        _ => return Ok(()),
    };
    Err(format!(
        "{} {reason}, so it needs {FLAG} JARS, which these commands of `sim` take: {}",
        scenario.name,
        COMMANDS.join(", ")
    ))
}

/// Returns the directory for the logs of whole Kafka that belong to a replay file.
pub fn logs_next_to(replay: &Path) -> PathBuf {
    replay.with_extension("logs")
}

/// The division of a run into Kafka's code and models.
#[derive(Clone, Debug, Serialize)]
pub struct Code {
    version: String,
    patches: Vec<String>,
    controllers: bool,
    replication: bool,
    /// Whether all of Kafka ran. Otherwise the frozen adapters did.
    whole: bool,
    /// The further releases of whole Kafka, for upgrades and for clients.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    other_releases: Vec<String>,
    /// The release of the clients, unless it is that of the servers.
    #[serde(skip)]
    client_release: Option<String>,
    /// The names of the verifiers.
    #[serde(skip)]
    verifiers: Vec<&'static str>,
    /// The programs of whole Kafka that ran.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    programs: Vec<&'static str>,
    /// The differences between whole Kafka in the simulation and on real hosts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    changed: Vec<String>,
    not_checked: Vec<&'static str>,
}

impl Code {
    /// Returns `None` if the scenario has only models.
    pub fn of(scenario: &Scenario) -> Option<Self> {
        let kafka = &scenario.cluster.kafka;
        let code = kafka_code(kafka)?;
        let release = code.whole.as_ref().map_or(&kafka.version, |whole| &whole.release);
        let mut described = Self {
            version: GIVEN.get().map_or(release, |given| &given.version).clone(),
            patches: GIVEN.get().map(|given| given.patches.clone()).unwrap_or_default(),
            controllers: code.controllers,
            replication: code.replication,
            whole: code.whole.is_some(),
            other_releases: whole::upgrades::other_releases(scenario),
            client_release: code.whole.as_ref().and_then(|whole| whole.client_release.clone()),
            verifiers: code.whole.iter().flat_map(|whole| &whole.verifiers).map(|it| it.word()).collect(),
            programs: Vec::new(),
            changed: Vec::new(),
            not_checked: Vec::new(),
        };

        if described.whole {
            described.programs = programs(scenario);
            described.changed = changes(scenario, release);
            described.not_checked.push("the state that is only in a server's memory");
        } else {
            described.not_checked.push("disk space");
            if code.replication {
                described.not_checked.push("the duration of log recovery");
                described.not_checked.push("a broker's liveness after its clock steps back");
            }
        }
        Some(described)
    }

    /// Returns whether all of Kafka ran.
    pub const fn is_whole(&self) -> bool {
        self.whole
    }

    /// Returns the lines of the first block.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = if self.whole { self.lines_of_whole() } else { self.lines_of_adapters() };
        if !self.patches.is_empty() {
            lines.insert(1, format!("Patched: {}.", files(&self.patches)));
        }
        lines.push(format!("Not checked: {}.", self.not_checked.join("; ")));
        lines
    }

    fn lines_of_whole(&self) -> Vec<String> {
        let releases = Vec::from_iter([&self.version].into_iter().chain(&self.other_releases).map(String::as_str));
        let mut first = format!("Whole Kafka {} ran on JDK 25: {}.", releases.join(" and "), self.programs.join(", "));
        if let Some(release) = &self.client_release {
            first += &format!(" The clients were those of {release}.");
        }

        let mut lines = vec![first];
        if !self.verifiers.is_empty() {
            lines.push(format!(
                "Verifiers: {}. The profile `wide` picks up to three for a schedule.",
                self.verifiers.join(", ")
            ));
        }
        lines.push(format!("Changed: {}.", self.changed.join("; ")));
        lines
    }

    fn lines_of_adapters(&self) -> Vec<String> {
        const CONTROLLERS: &str = "the controllers (Raft client, metadata log, network client, QuorumController)";
        const REPLICATION: &str = "replication (ReplicaManager, logs, fetchers)";
        const REST: &str = "the rest of each broker, the coordinators with their topics, and the clients";
        let (hosted, models) = match (self.controllers, self.replication) {
            (true, true) => (format!("{CONTROLLERS} and {REPLICATION}"), REST.to_owned()),
            (true, false) => (CONTROLLERS.to_owned(), "the brokers and the clients".to_owned()),
            (false, _) => (REPLICATION.to_owned(), format!("the controllers, {REST}")),
        };

        vec![
            format!("Kafka {} ran {hosted}.", self.version),
            format!("Models ran {models}."),
            "These adapters are frozen at Kafka 4.4. Whole Kafka did not run.".to_owned(),
        ]
    }
}

/// Lists the kinds of programs in a run of whole Kafka.
fn programs(scenario: &Scenario) -> Vec<&'static str> {
    let clusters = Vec::from_iter(scenario.cluster_ids().map(|id| scenario.seen_from(id).cluster));
    let mut programs = vec!["brokers"];
    if clusters.iter().any(|cluster| cluster.kafka.is_kraft() || cluster.kafka.migrates()) {
        programs.push("KRaft controllers");
    }
    if clusters.iter().any(|cluster| !cluster.kafka.is_kraft()) {
        programs.push("ZooKeeper");
    }
    if !scenario.mirrors.is_empty() {
        programs.push("MirrorMaker 2");
    }
    programs.push(if faultline_scenario::service::is_tested(scenario) { "your service" } else { "Java clients" });
    programs
}

/// Lists how whole Kafka of `release` differs from the real thing in a scenario.
fn changes(scenario: &Scenario, release: &str) -> Vec<String> {
    let or_stall = if stalls::is_enabled(scenario) { " or are stalled" } else { "" };
    let mut changes = vec![format!("threads switch only when they block{or_stall}, and computation takes no time")];
    changes.extend(whole::substitutes(scenario, release));
    let rules = &scenario.cluster.kafka.version;
    if rules != release {
        changes.push(format!("the invariants follow the rules of {rules}, the nearest modelled release"));
    }
    changes
}

/// Lists the first few jars and classes. An inner class counts as part of its outer class.
pub fn files(names: &[String]) -> String {
    let outer =
        |name: &String| name.split_once('$').map_or_else(|| name.clone(), |(outer, _)| format!("{outer}.class"));
    let mut names = Vec::from_iter(names.iter().map(outer));
    names.dedup();
    first_few(&names)
}

/// Returns the lines of the stack trace of a run's exception; none if it has none.
pub(crate) fn stack_trace(results: &CheckResults) -> Vec<String> {
    let Some(Exception { id, what, trace, .. }) = Exception::of(results) else { return Vec::new() };
    // On whole Kafka the first line is no exception, but the headline's words. An application has its cause and fix too.
    let summary_lines = if is_of_application(id) { 3 } else { usize::from(!what.contains(" threw ")) };
    trace.lines().skip(summary_lines).map(|line| line.replace('\t', "  ")).collect()
}

/// Returns whether a run of Kafka's own code has lost records only before a violation that is not about those records.
pub(crate) fn has_earlier_loss(scenario: &Scenario, timeline: &[Line], results: &CheckResults) -> bool {
    let violations = in_order(results);
    let Some((_, violation)) = violations.first().filter(|_| is_hosted(scenario)) else { return false };
    let losses = timeline.iter().filter(|line| matches!(line.event, Event::RecordsMissing { .. }));
    // Clients notice a loss long after it has happened.
    Family::of(violation.law) != Family::Clients
        && losses.map(|line| line.until).max().is_some_and(|at| at < violation.at)
}

/// Returns a sentence for each kind of exception that whole Kafka has logged, and that no fault explains.
pub(crate) fn logged_errors(scenario: &Scenario, timeline: &[Line], results: &CheckResults) -> Vec<String> {
    if !is_whole(scenario) {
        return Vec::new();
    }

    let deployment = scenario.deployment();
    let mut errors = Vec::new();
    // The error with which a server stops is reported as that violation.
    let end = Exception::of(results).map(|exception| exception.at);
    for line in timeline.iter().filter(|line| Some(line.at) != end) {
        // A service reports no events of its own.
        if let Event::Observed { process, observation: Observation::Guest { report } } = &line.event
            && let Report::Event { text } = &**report
        {
            errors.push(format!("{} {text}.", deployment.name(*process)));
        }
    }
    if errors.len() > MAX_LOGGED_ERRORS {
        let count = errors.drain(MAX_LOGGED_ERRORS..).count();
        errors.push(format!("The timeline of --verbose has {count} more."));
    }
    errors
}
