//! A schedule in the words of other tools, with what undoes it.
//!
//! [`deeds`] says what a schedule does to whom, host by host; each tool writes that in its own words. What a tool cannot say is told, never
//! left out in silence.

mod addresses;
mod blade;
mod chaos_mesh;
mod deeds;
pub(super) mod manifest;
mod pumba;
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

pub use deeds::{Deed, Does, deeds};
pub use faultline_hosts::pods::{By, Pods};
pub(super) use toolkit::is_rollback;

use faultline_hosts::script::{comment, quoted};
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::schedule::Schedule;

const DEFAULT_QUEUE: &str = "the tool cannot raise netem's queue limit of 1,000 packets";

/// Who can be written for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A shell script that runs commands on all hosts by ssh.
    Shell,
    /// A workflow of Chaos Mesh.
    ChaosMesh,
    /// An experiment of the Chaos Toolkit.
    ChaosToolkit,
    /// A shell script of `blade create`.
    ChaosBlade,
    /// A shell script of `toxiproxy-cli`.
    Toxiproxy,
    /// A shell script of `pumba`.
    Pumba,
}

impl Target {
    /// The words for them.
    pub const WORDS: &[(&str, Self)] = &[
        ("chaos-mesh", Self::ChaosMesh),
        ("chaos-toolkit", Self::ChaosToolkit),
        ("chaosblade", Self::ChaosBlade),
        ("toxiproxy", Self::Toxiproxy),
        ("pumba", Self::Pumba),
        ("shell", Self::Shell),
    ];
}

/// How machines are called outside.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// Names of hosts and processes there, by those of the scenario.
    pub names: BTreeMap<String, String>,
    /// The namespace of the pods.
    pub namespace: String,
    /// The pods of hosts and processes that are found otherwise than by a name in that namespace.
    pub pods: BTreeMap<String, Pods>,
}

impl Default for Options {
    fn default() -> Self {
        Self { names: BTreeMap::new(), namespace: "kafka".to_owned(), pods: BTreeMap::new() }
    }
}

impl Options {
    /// The same with names for both of a machine and its only server, where either has one: outside they are often the same, as
    /// a container or a pod is.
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

    /// The pods that a host or a process is.
    fn pods(&self, name: &str) -> Pods {
        let by_name = || Pods { namespace: self.namespace.clone(), by: By::Name(self.name(name).to_owned()) };
        self.pods.get(name).cloned().unwrap_or_else(by_name)
    }
}

/// Facts about the target hosts, and permissions. Start from [`Settings::default`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Settings {
    /// Whether `host-crash` may be exported as a hard reboot. Otherwise it is left out where it would be one.
    pub allow_reboot: bool,
    /// Addresses by the scenario's host names. Scripts look the others up when they start.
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

/// A schedule in a tool's words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exported {
    /// The file.
    pub text: String,
    /// What it does not say, or says otherwise.
    pub notes: Vec<Note>,
}

/// A fault that is not exported as it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// Its position in the schedule.
    pub fault: usize,
    /// The fault, for people.
    pub what: String,
    /// Why.
    pub why: String,
    /// It is left out; otherwise it is only done in another way.
    pub missing: bool,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let how = if self.missing { "left out" } else { "done with a difference" };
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
    let (deeds, notes) = deeds(scenario, schedule);
    let options = &options.filled(scenario);
    let mut writer = Writer { scenario, schedule, options, settings, notes };
    let text = match target {
        Target::Shell => shell::write(&mut writer, &deeds),
        Target::ChaosMesh => chaos_mesh::write(&mut writer, &deeds),
        Target::ChaosToolkit => toolkit::write(&mut writer, &deeds),
        Target::ChaosBlade => blade::write(&mut writer, &deeds),
        Target::Toxiproxy => toxiproxy::write(&mut writer, &deeds),
        Target::Pumba => pumba::write(&mut writer, &deeds),
    };
    // How a fault would differ is of no interest once it is left out.
    let missing: Vec<usize> = writer.notes.iter().filter(|note| note.missing).map(|note| note.fault).collect();
    writer.notes.retain(|note| note.missing || !missing.contains(&note.fault));
    writer.notes.sort_by_key(|note| note.fault);
    writer.notes.dedup();
    Exported { text, notes: writer.notes }
}

/// What all writers need.
struct Writer<'a> {
    scenario: &'a Scenario,
    schedule: &'a Schedule,
    options: &'a Options,
    settings: &'a Settings,
    notes: Vec<Note>,
}

impl Writer<'_> {
    fn note(&mut self, deed: &Deed, why: impl Into<String>, missing: bool) {
        let what = self.schedule.faults.get(deed.fault).map(|timed| timed.text(self.scenario)).unwrap_or_default();
        let note = Note { fault: deed.fault, what, why: why.into(), missing };
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    /// The fault cannot be said.
    fn missing(&mut self, deed: &Deed, why: impl Into<String>) {
        self.note(deed, why, true);
    }

    /// The fault is said, and is something else there.
    fn differs(&mut self, deed: &Deed, why: impl Into<String>) {
        self.note(deed, why, false);
    }

    /// Notes that a tool leaves netem's queue at its default length, so that a delay also drops packets under load.
    fn note_default_queue(&mut self, deed: &Deed, delay: Span) {
        if let Some(rate) = (1_000 * Span::from_secs(1).as_ns()).checked_div(delay.as_ns()) {
            self.differs(
                deed,
                format!("{DEFAULT_QUEUE}: with this delay, a sender loses what exceeds {rate} packets/s"),
            );
        }
    }

    fn is_missing(&self, deed: &Deed) -> bool {
        self.notes.iter().any(|note| note.missing && note.fault == deed.fault)
    }

    /// Whether an earlier fault still has whom this one hits, so that the end of either would end both; then it is left out.
    fn is_held(&mut self, deed: &Deed, before: &[Deed]) -> bool {
        let is_held = before.iter().any(|other| other.end >= deed.at && deeds::holds(other, deed));
        if is_held {
            self.missing(deed, "another fault has the same one then, and its end would end both");
        }
        is_held
    }

    fn host(&self, host: faultline_types::id::HostId) -> String {
        self.options.name(self.scenario.topology.host_name(host)).to_owned()
    }

    /// A comment for people: the fault on one line.
    fn comment(&self, deed: &Deed) -> String {
        let text = self.schedule.faults.get(deed.fault).map(|timed| timed.text(self.scenario)).unwrap_or_default();
        comment(&text).split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// The scenario's name and what a reader has to know first.
    fn title(&self) -> String {
        comment(&self.scenario.name).split_whitespace().collect::<Vec<_>>().join(" ")
    }
}

/// A length of time in seconds, as `sleep` takes it.
fn seconds(span: Span) -> String {
    let (whole, part) = (span.as_ns() / 1_000_000_000, span.as_ns() % 1_000_000_000);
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
