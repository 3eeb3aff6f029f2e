//! Mirrors that the files declare, and that the import lacks.
//!
//! A command may write MirrorMaker's properties, and a script may post a connector. Their clusters would otherwise
//! count as unmirrored.

use faultline_scenario::census::{Fact, Unread};

use super::connectors;
use crate::census::accounting::shell_word;
use crate::census::statements::is_comment;
use crate::input::detect::{is_yaml, kind_of_options};
use crate::properties::script::is_script;
use crate::properties::source::has_placeholder;
use crate::{Import, Kind, Remark};

/// Returns the first line that enables a flow, or names the class of the source connector.
pub(crate) fn declared_at(text: &str) -> Option<usize> {
    if !text.contains("->") && !text.contains("MirrorSourceConnector") {
        return None;
    }
    let declares = |line: &str| {
        // Metrics and log settings name the class too.
        let is_class = line.contains("connector.class") || line.trim_start().starts_with("class:");
        !is_comment(line) && (is_class && line.contains("MirrorSourceConnector") || enables_flow(line))
    };
    text.lines().position(declares).map(|index| index + 1)
}

/// Returns whether a line has `A->B.enabled`, with any value but `false`.
fn enables_flow(line: &str) -> bool {
    line.split("->").skip(1).filter_map(|rest| rest.split_once(".enabled")).any(|(target, value)| {
        let is_alias = !target.contains(['.', ' ', '=']);
        is_alias && !value.trim_start_matches([' ', '=', ':', '"', '\'']).starts_with("false")
    })
}

/// Returns whether a file is a mirror's configuration in itself, so that it can be imported.
pub(crate) fn is_configuration(file: &str, text: &str) -> bool {
    if is_yaml(file) {
        return connectors::has_resource(text) && text.contains("\nkind: KafkaConnector");
    }
    connectors::is_its(text) || !is_script(file, text) && kind_of_options(file, text) == Some(Kind::MirrorMaker)
}

/// Returns whether a mirror's properties leave the address of a cluster to the command that renders them.
pub(crate) fn is_template(text: &str) -> bool {
    text.lines().any(|line| !is_comment(line) && line.contains(".bootstrap.servers") && has_placeholder(line))
}

/// Reports the mirror at `place`, which the instruction `step` would import. It may copy any cluster without a mirror.
pub(crate) fn report(import: &mut Import, place: &str, step: &str) {
    let remedy = format!("{step}; if that mirror does not run, pass --exclude {}.", shell_word(place));
    let unread = Unread::new(place, "a mirror that is declared here was not read", remedy).hiding([Fact::Mirrored]);
    import.remarks.push(Remark::unread(&unread));

    let Import { scenario, censuses, .. } = import;
    for (census, id) in censuses.iter_mut().zip(scenario.cluster_ids()) {
        if !census.is_assumed && !scenario.mirrors.iter().any(|mirror| mirror.from == id) {
            census.add_unread(unread.clone());
        }
    }
}

/// Reports a mirror whose addresses match no cluster. It may reach them under names that only DNS knows.
pub(crate) fn report_unmatched(import: &mut Import, place: &str) {
    let remedy = format!(
        "Give the mirror the brokers' own addresses; if it connects other clusters, pass --exclude {}.",
        shell_word(place)
    );
    let unread =
        Unread::new(place, "no address of this mirror matches an imported broker", remedy).hiding([Fact::Nodes]);
    import.remarks.push(Remark::unread(&unread));
    for census in import.censuses.iter_mut().filter(|census| !census.is_assumed) {
        census.add_unread(unread.clone());
    }
}
