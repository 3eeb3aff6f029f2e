//! Exports a fault schedule, with its rollback, for other chaos tools.
//!
//! `resolved` resolves a schedule to effects on individual hosts, and each tool's writer renders them. Faults that a
//! tool cannot express are always reported.

mod addresses;
mod blade;
mod chaos_mesh;
pub(super) mod manifest;
mod pumba;
mod resolved;
mod selector;
mod shell;
mod steps;
mod tc;
mod timed;
mod toolkit;
mod toxiproxy;

use core::net::Ipv4Addr;
use std::collections::BTreeMap;
use std::fmt;

use faultline_types::time::Span;

pub use faultline_hosts::pods::{By, Pods};
#[doc(hidden)]
pub use resolved::ResolvedFault as Deed;
pub use resolved::{Does, ResolvedFault, deeds};
pub(super) use toolkit::is_rollback;

use faultline_hosts::script::{comment, quoted};
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::schedule::Schedule;

const DEFAULT_QUEUE: &str = "the tool cannot raise netem's queue limit of 1,000 packets";

/// The tool to export for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A shell script that runs commands on all hosts over ssh.
    Shell,
    /// A Chaos Mesh workflow.
    ChaosMesh,
    /// A Chaos Toolkit experiment.
    ChaosToolkit,
    /// A shell script of `blade create`.
    ChaosBlade,
    /// A shell script of `toxiproxy-cli`.
    Toxiproxy,
    /// A shell script of `pumba`.
    Pumba,
}

impl Target {
    /// The command-line name of each target.
    pub const WORDS: &[(&str, Self)] = &[
        ("chaos-mesh", Self::ChaosMesh),
        ("chaos-toolkit", Self::ChaosToolkit),
        ("chaosblade", Self::ChaosBlade),
        ("toxiproxy", Self::Toxiproxy),
        ("pumba", Self::Pumba),
        ("shell", Self::Shell),
    ];
}

/// Maps the scenario's names to those in the real environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// Real names of hosts and processes, by their names in the scenario.
    pub names: BTreeMap<String, String>,
    /// The namespace of the pods.
    pub namespace: String,
    /// Pods of the hosts and processes that are not selected by name in that namespace.
    pub pods: BTreeMap<String, Pods>,
}

impl Default for Options {
    fn default() -> Self {
        Self { names: BTreeMap::new(), namespace: "kafka".to_owned(), pods: BTreeMap::new() }
    }
}

impl Options {
    /// Returns the options with missing real names filled in. If a host runs a single server and only one of the two
    /// has a real name, the other gets the same name: in a container or pod they usually share it.
    fn filled(&self, scenario: &Scenario) -> Self {
        let mut names = self.names.clone();
        let deployment = scenario.deployment();
        let servers = || deployment.processes.iter().filter(|process| process.is_server());
        for process in servers().filter(|one| servers().filter(|other| other.host == one.host).count() == 1) {
            let host = scenario.topology.host_name(process.host);
            for (one, other) in [(process.name.as_str(), host), (host, process.name.as_str())] {
                if let Some(name) = self.names.get(one) {
                    names.entry(other.to_owned()).or_insert_with(|| name.clone());
                }
            }
        }
        Self { names, ..self.clone() }
    }

    fn name<'a>(&'a self, name: &'a str) -> &'a str {
        self.names.get(name).map_or(name, String::as_str)
    }

    /// Returns the pods of a host or process.
    fn pods(&self, name: &str) -> Pods {
        let by_name = || Pods { namespace: self.namespace.clone(), by: By::Name(self.name(name).to_owned()) };
        self.pods.get(name).cloned().unwrap_or_else(by_name)
    }
}

/// Properties of the target hosts, and the destructive actions that are allowed. Start from [`Settings::default`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Settings {
    /// Whether `host-crash` may be exported as a hard reboot. If not, exports that would reboot the host skip the
    /// fault.
    pub allow_reboot: bool,
    /// IP addresses, keyed by the scenario's host names. The exported script looks up missing addresses when it starts.
    pub addresses: BTreeMap<String, Ipv4Addr>,
    /// The directory that disk faults hit; for Chaos Mesh, the mount path of the volume.
    pub data_dir: String,
    /// The server's container in a pod; by default `kafka` or `zookeeper`.
    pub container: Option<String>,
}

impl Default for Settings {
    fn default() -> Self {
        Self { allow_reboot: false, addresses: BTreeMap::new(), data_dir: "/var/lib/kafka".to_owned(), container: None }
    }
}

/// An exported schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exported {
    /// Contents of the file.
    pub text: String,
    /// The faults that were skipped or approximated.
    pub notes: Vec<Note>,
}

/// A fault that is not exported exactly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// Index of the fault in the schedule.
    pub fault: usize,
    /// Human-readable description of the fault.
    pub what: String,
    /// The reason.
    pub why: String,
    /// Whether the fault is skipped rather than approximated.
    pub missing: bool,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let how = if self.missing { "skipped" } else { "approximated" };
        write!(f, "{how}: {} ({})", self.what, self.why)
    }
}

/// Writes the faults of a schedule, with the default [`Settings`].
pub fn write(target: Target, scenario: &Scenario, schedule: &Schedule, options: &Options) -> Exported {
    write_with(target, scenario, schedule, options, &Settings::default())
}

/// Writes the faults of a schedule.
pub fn write_with(
    target: Target,
    scenario: &Scenario,
    schedule: &Schedule,
    options: &Options,
    settings: &Settings,
) -> Exported {
    let (resolved_faults, notes) = deeds(scenario, schedule);
    let options = &options.filled(scenario);
    let mut writer = Writer { scenario, schedule, options, settings, notes };
    let text = match target {
        Target::Shell => shell::write(&mut writer, &resolved_faults),
        Target::ChaosMesh => chaos_mesh::write(&mut writer, &resolved_faults),
        Target::ChaosToolkit => toolkit::write(&mut writer, &resolved_faults),
        Target::ChaosBlade => blade::write(&mut writer, &resolved_faults),
        Target::Toxiproxy => toxiproxy::write(&mut writer, &resolved_faults),
        Target::Pumba => pumba::write(&mut writer, &resolved_faults),
    };
    // Notes on approximations are irrelevant for a skipped fault.
    let missing: Vec<usize> = writer.notes.iter().filter(|note| note.missing).map(|note| note.fault).collect();
    writer.notes.retain(|note| note.missing || !missing.contains(&note.fault));
    writer.notes.sort_by_key(|note| note.fault);
    writer.notes.dedup();
    Exported { text, notes: writer.notes }
}

/// State shared by all writers.
struct Writer<'a> {
    scenario: &'a Scenario,
    schedule: &'a Schedule,
    options: &'a Options,
    settings: &'a Settings,
    notes: Vec<Note>,
}

impl Writer<'_> {
    fn note(&mut self, resolved_fault: &ResolvedFault, why: impl Into<String>, missing: bool) {
        let what =
            self.schedule.faults.get(resolved_fault.fault).map(|timed| timed.text(self.scenario)).unwrap_or_default();
        let note = Note { fault: resolved_fault.fault, what, why: why.into(), missing };
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    /// Notes that the fault is skipped.
    fn missing(&mut self, resolved_fault: &ResolvedFault, why: impl Into<String>) {
        self.note(resolved_fault, why, true);
    }

    /// Notes that the fault is approximated.
    fn differs(&mut self, resolved_fault: &ResolvedFault, why: impl Into<String>) {
        self.note(resolved_fault, why, false);
    }

    /// Notes that a tool leaves netem's queue at its default length, so that a delay also drops packets under load.
    fn note_default_queue(&mut self, resolved_fault: &ResolvedFault, delay: Span) {
        if let Some(rate) = (1_000 * Span::from_secs(1).as_ns()).checked_div(delay.as_ns()) {
            self.differs(
                resolved_fault,
                format!("{DEFAULT_QUEUE}: with this delay, a sender loses what exceeds {rate} packets/s"),
            );
        }
    }

    fn is_missing(&self, resolved_fault: &ResolvedFault) -> bool {
        self.notes.iter().any(|note| note.missing && note.fault == resolved_fault.fault)
    }

    /// Skips a fault if an earlier one is still active on the same target, since rolling back either would end both.
    /// Returns whether it is skipped.
    fn skip_if_overlapping(&mut self, resolved_fault: &ResolvedFault, before: &[ResolvedFault]) -> bool {
        let overlaps =
            before.iter().any(|other| other.end >= resolved_fault.at && resolved::holds(other, resolved_fault));
        if overlaps {
            self.missing(
                resolved_fault,
                "another fault is active on the same target, and rolling back either would end both",
            );
        }
        overlaps
    }

    fn host(&self, host: faultline_types::id::HostId) -> String {
        self.options.name(self.scenario.topology.host_name(host)).to_owned()
    }

    /// Returns a one-line description of the fault, for comments.
    fn comment(&self, resolved_fault: &ResolvedFault) -> String {
        let text =
            self.schedule.faults.get(resolved_fault.fault).map(|timed| timed.text(self.scenario)).unwrap_or_default();
        comment(&text).split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Returns the scenario's name on one line.
    fn title(&self) -> String {
        comment(&self.scenario.name).split_whitespace().collect::<Vec<_>>().join(" ")
    }
}

/// Formats a duration in seconds for `sleep`.
fn seconds(span: Span) -> String {
    let whole = span.as_ns() / 1_000_000_000;
    let part = span.as_ns() % 1_000_000_000;
    if part == 0 { whole.to_string() } else { format!("{whole}.{part:09}").trim_end_matches('0').to_owned() }
}

/// The usual name of a process's systemd unit and of its container; `None` for clients.
fn unit(kind: &ProcessKind) -> Option<&'static str> {
    match kind {
        ProcessKind::Broker { .. } | ProcessKind::Controller { .. } => Some("kafka"),
        ProcessKind::ZooKeeper { .. } => Some("zookeeper"),
        ProcessKind::Mirror { .. } => Some("mirror-maker"),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
