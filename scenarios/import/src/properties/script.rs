//! The properties that a script writes, for a script that is given in place of a property file.

use super::source::Source;
use crate::setup::{self, Machines, Origin, Text, shell, start};
use crate::{Findings, Kind, kind_of_options};

/// ZooKeeper properties, whose names have no dots.
const ZOOKEEPER_PROPERTIES: &[&str] = &["tickTime", "initLimit", "syncLimit", "clientPort", "dataDir"];

/// Whether a file is a script. A property file may start with `#!` too, which is a comment there.
pub(crate) fn is_script(file: &str, text: &str) -> bool {
    setup::is_script(&(file, text)) && ![".properties", ".cfg"].iter().any(|end| file.ends_with(end))
}

/// Whether a property belongs to ZooKeeper. Used when one script writes both files.
pub(crate) fn is_zookeeper_property(key: &str) -> bool {
    ZOOKEEPER_PROPERTIES.contains(&key) || key.strip_prefix("server.").is_some_and(|id| id.parse::<u64>().is_ok())
}

/// Returns the kind of the property files that a script writes.
pub(crate) fn kind(file: &str, script: &str) -> Option<Kind> {
    kind_of_options("", &written(&run(file, script)).plain())
}

/// Reads a property file, or the files that a script writes.
pub(crate) fn source(file: &str, text: &str, findings: &mut Findings) -> Source {
    if !is_script(file, text) {
        return Source::read(file, text, findings);
    }

    let machines = run(file, text);
    let mut all = Text::default();
    for server in [Kind::Ensemble, Kind::Broker].into_iter().filter_map(|kind| machines.running(kind).pop()) {
        all.append(server.text);
    }
    if all.lines.is_empty() {
        all = written(&machines);
        // A started file that is too unknown to be recognised still has overrides and doubts.
        for server in start::started(&machines) {
            all.append(server.text);
        }
    }
    setup::report_findings(&machines, std::iter::empty(), findings);
    Source { file: file.to_owned(), ..setup::source(&all, findings) }
}

fn run(file: &str, script: &str) -> Machines<'static> {
    let mut machines = Machines::new(&[], &|_| None);
    shell::follow(&mut machines, "", script, &Origin::new(file, 1));
    machines
}

/// Returns the property files that were written, one after the other.
fn written(machines: &Machines<'_>) -> Text {
    let mut all = Text::default();
    for (_, text) in start::written(machines) {
        if kind_of_options("", &text.plain()).is_some() {
            all.append(text);
        }
    }
    all
}
