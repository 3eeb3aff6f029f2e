//! Derives server configuration files from setup scripts and Ansible tasks.
//!
//! Nothing is executed. Commands are applied to files in memory, and those that cannot be evaluated are reported.
//!
//! - `machines` models the hosts and their files, `text` one file's lines, and `paths` the names that a file may have.
//! - `shell` runs scripts, and `modules` applies the Ansible modules that edit a file.
//! - `start` runs the commands of a container.
//! - `sed` and `pattern` implement `sed` and regular expressions.
//! - `doubts` tracks the deciding settings that a file may have otherwise than its lines say. `unfollowed` finds the
//!   files that an unevaluated edit may change, and `reach` the settings.
//! - `shipped` has the default files of Kafka and ZooKeeper.

mod doubts;
#[cfg(test)]
mod import_tests;
mod machines;
pub(super) mod modules;
pub(super) mod paths;
mod pattern;
mod reach;
mod sed;
pub(super) mod shell;
mod shipped;
#[cfg(test)]
mod soundness_tests;
pub(super) mod start;
#[cfg(test)]
mod tests;
mod text;
mod unfollowed;

use faultline_experiments::containers_started;

use super::properties::Property;
use super::{Beside, Findings, Kind, NoteKind, Place, kind_of_options};
use crate::assemble::several::{File, Files};
use crate::census::statements::Setting;
use crate::compose::project;
use crate::properties::listeners::Known;
use crate::properties::source::{Source, has_placeholder};
use crate::remarks::findings::Hidden;
use crate::supervisor::systemd;
pub(super) use machines::{Machines, Stored};
pub(super) use pattern::{Dialect, Pattern, Skipped};
pub(super) use text::{Origin, Text};

/// A script that mentions one of these properties is treated as a setup script, not a chaos experiment, even if it
/// stops a process.
const NODE_PROPERTIES: &[&str] =
    &["broker.id", "node.id", "zookeeper.connect", "listeners=", "host.name=", "dataDir", ":2888"];

/// Returns whether a file is a shell script.
pub(super) fn is_script((file, text): &File<'_>) -> bool {
    text.trim_start_matches('\u{feff}').starts_with("#!") || [".sh", ".bash"].iter().any(|end| file.ends_with(end))
}

/// Returns the kind of server that a script configures, judging by the script alone.
pub(super) fn kind(file: &str, text: &str) -> Option<Kind> {
    let mut machines = Machines::new(&[], &|_| None);
    shell::skim(&mut machines, Some(text).filter(|_| is_script(&(file, text)))?, &Origin::new(file, 1));
    // A script that only installs and starts Kafka counts as a setup script, unless it also injects faults.
    let is_installed = machines.kafka.is_some() && containers_started(text).1 == 0;
    let kinds = [Kind::Broker, Kind::Ensemble].into_iter().filter(|_| machines.is_changed() || is_installed);
    let known = kinds.into_iter().find(|kind| !machines.running(*kind).is_empty());
    // If the script edits a configuration file that is not available here, assume that it configures a broker.
    known.or(machines.has_unknown_edit.then_some(Kind::Broker))
}

/// Returns whether a script mentions a property that identifies a node.
pub(super) fn names_a_node(text: &str) -> bool {
    let text = text.replace('\\', "");
    NODE_PROPERTIES.iter().any(|key| text.contains(key))
}

/// Returns whether a script mentions a setting that decides an audit.
pub(super) fn names_a_deciding_key(text: &str) -> bool {
    !doubts::named(text).is_empty()
}

/// Returns the brokers and ZooKeeper servers that the scripts configure, plus one for each given configuration file
/// that no script uses. Returns `None` if no script configures any.
pub(super) fn read(
    files: &Files<'_>,
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> Option<(Vec<Source>, Vec<Source>)> {
    let (scripts, others): (Vec<File<'_>>, Vec<File<'_>>) =
        files.brokers.iter().chain(files.ensembles).copied().partition(is_script);
    let mut found = Findings::default();
    let mut brokers = Vec::new();
    let mut ensemble = Vec::new();
    let mut taken = Vec::new();
    let mut kafka = None;
    let mut zookeeper = None;
    // Each script may be meant for a different host.
    for (file, text) in &scripts {
        let mut machines = Machines::new(&others, read_file);
        machines.kafka.clone_from(&kafka);
        shell::set_up(&mut machines, text, &Origin::new(file, 1));
        let is_colocated = !machines.running(Kind::Ensemble).is_empty();
        for (kind, sources) in [(Kind::Broker, &mut brokers), (Kind::Ensemble, &mut ensemble)] {
            let of = |stored: &Stored| {
                let mut source = source(&stored.text, &mut found);
                if kind == Kind::Broker {
                    source.timers = systemd::timers(&machines.units(&stored.host), &source, &stored.path, &mut found);
                }
                Source {
                    machine: Some(stored.host.clone()).filter(|host| !host.is_empty() && !host.contains('$')),
                    is_colocated,
                    ..source
                }
            };
            sources.extend(machines.running(kind).iter().map(of));
        }
        // Otherwise a file that the script has only copied and then changed would stand for the broker's.
        if machines.running(Kind::Broker).is_empty() && machines.started.iter().any(|file| file.kind().is_none()) {
            let problem = "the file with which this script starts a server cannot be worked out";
            found.unread(Place { file, line: 1 }, Hidden::Edited(None), problem);
        }
        taken.extend(machines.taken.iter().cloned());
        (kafka, zookeeper) = (machines.kafka.clone(), zookeeper.or(machines.zookeeper));
        report_findings(&machines, others.iter().map(|(file, _)| *file), &mut found);
    }
    if brokers.is_empty() && ensemble.is_empty() {
        findings.merge_errors_and_assumptions(found);
        return None;
    }
    for (file, text) in others.iter().filter(|(file, _)| !taken.iter().any(|it| it == file)) {
        let sources = if kind_of_options(file, text) == Some(Kind::Ensemble) { &mut ensemble } else { &mut brokers };
        sources.push(Source::read(file, text, &mut found));
    }
    brokers.iter_mut().for_each(|broker| broker.release.clone_from(&kafka));
    ensemble.iter_mut().for_each(|server| server.zookeeper = zookeeper);
    findings.merge_errors_and_assumptions(found);
    Some((brokers, ensemble))
}

/// Reports the commands that were skipped, and the files that were read although the user did not give them.
pub(super) fn report_findings<'a>(
    machines: &Machines<'_>,
    named: impl Iterator<Item = &'a str>,
    findings: &mut Findings,
) {
    findings.assumptions.extend(machines.remarks.iter().cloned());
    let named: Vec<String> = named.map(project::normal).collect();
    let is_new = |file: &&String| !named.contains(&project::normal(file));
    let found: Vec<&str> = machines.taken.iter().filter(is_new).map(String::as_str).collect();
    if let Some(file) = found.first() {
        findings.assume(Place { file, line: 1 }, format!("the set-up also reads {}", found.join(", ")));
    }
}

/// Parses the properties in a text, each with the file and line that wrote it.
pub(super) fn source(text: &Text, findings: &mut Findings) -> Source {
    let last = text.lines.last().map(|line| line.origin.clone()).unwrap_or_default();
    let first = text.lines.first().map_or(&last, |line| &line.origin);
    let mut found = Findings::default();
    let mut source = Source::read(&first.file, &doubts::without_unknown_keys(text), &mut found);
    doubts::report(text, findings);
    for setting in Setting::OF_BROKERS.into_iter().filter(|setting| source.value(setting.property()).is_some()) {
        let place = source.place(setting.property());
        // No line of the user's sets the offsets topic's factor in the file that Kafka ships.
        if !text.is_shipped || setting != Setting::OffsetsFactor {
            findings.note(NoteKind::Final(setting), place, String::new());
        }
    }
    let origin = |line: usize| text.lines.get(line.saturating_sub(1)).map_or(&last, |line| &line.origin);
    for property in &mut source.properties {
        let origin = origin(property.line);
        property.line = origin.line;
        source.elsewhere.insert(property.key.clone(), origin.file.to_string());
    }
    // A single `server.N` line with a placeholder comes from a loop over an unknown list. Drop it, or the ensemble
    // would seem to have one server.
    let is_server = |it: &Property| it.key.starts_with("server.");
    if matches!(source.properties.iter().filter(|it| is_server(it)).collect::<Vec<_>>()[..], [only] if has_placeholder(&only.value))
    {
        source.properties.retain(|it| !is_server(it));
    }
    let place = |line: usize| Place { file: &origin(line).file, line: origin(line).line };
    found.errors.into_iter().for_each(|it| findings.error(place(it.line), it.message));
    found.assumptions.into_iter().for_each(|it| findings.note(it.kind, place(it.line), it.text));
    if text.is_shipped {
        let text = "settings that the set-up does not change keep the values that Kafka and ZooKeeper ship with";
        findings.assume(Place { file: &first.file, line: first.line }, text);
    }
    let end = text.lines.iter().filter(|line| line.origin.file == first.file).map(|line| line.origin.line).max();
    let is_standalone = !text.lines.iter().any(|line| line.text.trim_start().starts_with("server."));
    // `Known::Partly`: commands that could not be evaluated might set further properties.
    Source { end: end.unwrap_or(1), is_standalone, known: Known::Partly, ..source }
}
