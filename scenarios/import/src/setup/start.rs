//! Runs the commands of a container, up to the start of its server or of its image's entry point.

use super::{Machines, Origin, Text, shell};
use crate::properties::source::Source;
use crate::{Findings, Kind, kind_of_options};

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
/// Afterwards, [`server`] and [`file`] return the configuration, and [`super::report_findings`] the remarks.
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

/// Returns the configuration with which the last server of a kind was started, with its `--override`s. Settings that
/// could not be read are reported to `findings`.
pub(crate) fn server(machines: &Machines<'_>, kind: Kind, findings: &mut Findings) -> Option<Source> {
    let started = machines.started().iter().rfind(|file| kind_of_options("", &file.text.plain()) == Some(kind))?;
    Some(super::source(&started.text, findings))
}

/// Returns the configuration in the file at `path`, as the processes have left it, for an entry point that reads it.
pub(crate) fn file(machines: &mut Machines<'_>, path: &str, by: &Origin, findings: &mut Findings) -> Option<Source> {
    Some(super::source(&machines.read("", path, by)?, findings))
}
