//! Runs the commands of a container, up to the start of its server or of its image's entry point.

use std::collections::BTreeSet;

use super::doubts::{self, Doubt};
use super::{Machines, Origin, Stored, Text, shell, shipped};
use crate::Findings;
use crate::properties::Property;
use crate::properties::release::Named;
use crate::properties::source::Source;

/// A process that a container runs.
pub(crate) enum Process {
    /// A script, which starts at the origin.
    Script(String, Origin),
    /// A program and its arguments, which no shell expands.
    Argv(Vec<String>, Origin),
}

/// An environment variable. A value that only the real host knows is a placeholder from [`shell::open`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Variable {
    pub(crate) name: String,
    pub(crate) value: String,
    pub(crate) origin: Origin,
}

/// The surroundings in which each process starts.
pub(crate) struct Launch<'a> {
    pub(crate) environment: &'a [Variable],
    /// Whether further variables may be set, so that the default in `${NAME:-default}` may not apply.
    pub(crate) has_unknown_variables: bool,
    /// Returns whether a variable is certainly unset unless a command assigns it, so that tests of it are decided.
    pub(crate) is_unset: &'a dyn Fn(&str) -> bool,
    /// The working directory; empty if it is unknown.
    pub(crate) dir: &'a str,
    /// Returns whether a program, as the script names it, is the image's own way to configure and start the server.
    pub(crate) is_entry_point: &'a dyn Fn(&str) -> bool,
}

/// The point at which an image's entry point, or `exec "$@"` with unknown arguments, took over.
#[derive(Clone, Debug)]
pub(crate) struct Handover {
    /// The program and its arguments; empty for `exec "$@"`.
    pub(crate) argv: Vec<String>,
    /// The exported variables.
    pub(crate) environment: Vec<Variable>,
}

/// Runs processes in order on the files of `machines`. Each has a shell of its own, and a handover ends the run.
///
/// Afterwards, [`started`] and [`written`] return the configuration, and [`super::report_findings`] the remarks.
pub(crate) fn run(machines: &mut Machines<'_>, launch: &Launch<'_>, processes: &[Process]) -> Option<Handover> {
    processes.iter().find_map(|process| match process {
        Process::Script(text, origin) => shell::launch(machines, launch, text, origin),
        Process::Argv(words, origin) => {
            let quoted: Vec<String> = words.iter().map(|word| format!("'{}'", word.replace('\'', "'\\''"))).collect();
            shell::launch(machines, launch, &quoted.join(" "), origin)
        }
    })
}

/// Puts a file of an image or a mount at `path`.
pub(crate) fn place(machines: &mut Machines<'_>, path: &str, text: Text) {
    machines.place("", path, text);
}

/// Returns the files with which servers were started, each with its `--override`s.
pub(crate) fn started(machines: &Machines<'_>) -> Vec<Stored> {
    machines.started().to_vec()
}

/// Returns the files that were placed or written, with the latest last.
pub(crate) fn written(machines: &Machines<'_>) -> Vec<(String, Text)> {
    machines.written().map(|file| (file.path.clone(), file.text.clone())).collect()
}

/// Returns an empty text with the doubts of the commands that may have changed any configuration, for an entry point
/// that reads a file which no command has named.
pub(crate) fn unnamed(machines: &Machines<'_>) -> Text {
    let blind = machines.pending.iter().filter(|(_, pattern, _)| pattern == "*");
    Text { doubts: blind.map(|(.., doubt)| doubt.clone()).collect(), ..Text::default() }
}

/// Reports the deciding settings that the command at `origin` may change, given its files before and after it.
pub(crate) fn report_changes(files: &[(&Text, &Text)], origin: &Origin, what: &str, findings: &mut Findings) {
    for (before, after) in files {
        let mut text = Text { doubts: Vec::new(), ..(*before).clone() };
        text.doubt(Doubt::new(doubts::differing(before, after), origin, what));
        doubts::report(&text, findings);
    }
}

/// Reports the deciding settings whose variables a script assigns or unsets.
pub(crate) fn report_variables(script: &Text, what: &str, findings: &mut Findings) {
    let mut text = Text::default();
    for line in script.lines.iter().filter(|line| !line.text.trim_start().starts_with('#')) {
        let is_unset = line.text.contains("unset ");
        let words = line.text.split([' ', ';', '"', '\'']).filter(|word| word.starts_with("KAFKA_"));
        for word in words.filter(|word| is_unset || word.contains('=')) {
            text.doubt(Doubt::new(doubts::named(word), &line.origin, what));
        }
    }
    doubts::report(&text, findings);
}

/// Removes the properties that are still as the distribution ships them, and returns them.
pub(crate) fn take_shipped(source: &mut Source, release: Option<&Named>) -> Vec<Property> {
    const FILES: [&str; 6] = [
        "server.properties",
        "kraft/server.properties",
        "broker.properties",
        "controller.properties",
        "zookeeper.properties",
        "zoo.cfg",
    ];
    let files =
        Vec::from_iter(FILES.iter().flat_map(|path| [None, release].map(|of| shipped::file(path, of))).flatten());
    let lines = BTreeSet::from_iter(files.iter().flat_map(|file| file.lines()));

    // A later line with the same key comes from a command, whatever its value.
    let mut keys = BTreeSet::new();
    let is_shipped = |property: &mut Property| {
        keys.insert(property.key.clone()) && lines.contains(format!("{}={}", property.key, property.value).as_str())
    };
    source.properties.extract_if(.., is_shipped).collect()
}
