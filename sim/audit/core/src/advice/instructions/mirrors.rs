//! Changes the configuration of MirrorMaker 2, in `mm2.properties` or in Strimzi's resource.

use std::collections::BTreeSet;

use faultline_scenario::Scenario;
use faultline_scenario::mirror::Mirror;
use faultline_scenario::yaml::node::Node;
use faultline_types::kafka::connect::{MirrorMode, Reader};

use super::draft::Draft;
use super::properties::entries;
use super::yaml::find;
use super::{Edit, Kind, Origin};
use crate::advice::setting::Change;
use crate::advice::target::Target;

/// Prefix of the options of the process as a whole, which take no prefix of a cluster or flow.
const OF_PROCESS: &str = "dedicated.mode.";

/// Returns the edits for the settings of mirrors.
pub(super) fn edits(origin: &dyn Origin, scenario: &Scenario, change: &Change) -> Vec<Edit> {
    let mut drafts = Vec::new();
    let mut notes = Vec::new();
    for setting in &change.settings {
        let (_, Target::Mirror(name)) = Target::of(&setting.key, scenario) else { continue };
        if drafts.is_empty() {
            drafts.extend(origin.files().iter().map(|file| Draft::new(file, origin)));
        }

        let mut is_made = false;
        for draft in &mut drafts {
            is_made |= if draft.is_properties(Kind::MirrorMaker) {
                draft.set_for_flows(scenario, name, &setting.value)
            } else {
                draft.set_in_mirror_resources(name, &setting.value)
            };
        }
        if !is_made {
            notes.push(Edit::note(mirror_properties(scenario, name, &setting.value)));
        }
    }
    drafts.iter().flat_map(Draft::edits).chain(notes).collect()
}

/// Spells an option of MirrorMaker as `mm2.properties` takes it for each flow. Without the prefix of a cluster or flow,
/// the option of a client has no effect there. A Connect cluster has no such file, and its options need no prefix.
pub fn mirror_properties(scenario: &Scenario, name: &str, value: &str) -> String {
    if scenario.mirrors.iter().any(|mirror| mirror.config.connect.deployment_mode == MirrorMode::Connect) {
        let owner = match Reader::of(name) {
            Some(Reader::Worker | Reader::Producer) => "the Connect workers",
            _ if is_of_checkpoints(name) => "the checkpoint connector",
            _ => "the source connector",
        };
        return format!("{name}={value} in the configuration of {owner}");
    }

    let line = |mirror| format!("{}={value}", prefixed(name, ends(scenario, mirror)));
    format!(
        "{} in mm2.properties",
        Vec::from_iter(BTreeSet::from_iter(scenario.mirrors.iter().map(line))).join(" and ")
    )
}

fn is_of_checkpoints(name: &str) -> bool {
    name.starts_with("sync.group.") || name.starts_with("emit.checkpoints.")
}

fn ends<'a>(scenario: &'a Scenario, mirror: &Mirror) -> [&'a str; 2] {
    [mirror.from, mirror.to].map(|id| scenario.name_of_cluster(id).unwrap_or_default())
}

/// Returns the key with which `mm2.properties` sets an option for the flow between two aliases.
fn prefixed(name: &str, [from, to]: [&str; 2]) -> String {
    match Reader::of(name) {
        _ if name.starts_with(OF_PROCESS) => name.to_owned(),
        Some(Reader::Consumer) => format!("{from}.{name}"),
        Some(Reader::Connector) => format!("{from}->{to}.{name}"),
        // A flow's producers and its workers' group belong to its target.
        _ => format!("{to}.{name}"),
    }
}

/// Returns whether a cluster got its name from an alias, which may have other punctuation and case.
fn is_alias_of(alias: &str, name: &str) -> bool {
    let letters = |text: &str| String::from_iter(text.to_lowercase().chars().filter(char::is_ascii_alphanumeric));
    letters(alias) == letters(name)
}

impl Draft<'_> {
    /// Sets an option for the flows that the file has. Returns whether it has any.
    fn set_for_flows(&mut self, scenario: &Scenario, name: &str, value: &str) -> bool {
        let aliases = self.property("clusters").unwrap_or_default();
        let alias = |cluster| entries(&aliases).min_by_key(|it| *it != cluster).filter(|it| *it == cluster);
        let alias = |cluster| alias(cluster).or_else(|| entries(&aliases).find(|it| is_alias_of(it, cluster)));

        let mut has_flow = false;
        for mirror in &scenario.mirrors {
            let [Some(from), Some(to)] = ends(scenario, mirror).map(alias) else { continue };
            has_flow = true;

            // A line for the flow overrides the others, and a connector's option may stand without a prefix.
            let of_flow = format!("{from}->{to}.{name}");
            let is_shared = Reader::of(name) == Some(Reader::Connector) && self.property(name).is_some();
            let key = match self.property(&of_flow) {
                Some(_) if !name.starts_with(OF_PROCESS) => {
                    self.set_property(&of_flow, value);
                    prefixed(name, [from, to])
                }
                None if is_shared => name.to_owned(),
                _ => prefixed(name, [from, to]),
            };
            self.set_property(&key, value);
        }
        has_flow
    }

    /// Sets an option in each `KafkaMirrorMaker2`. Returns whether there is one, and all of them took it.
    fn set_in_mirror_resources(&mut self, name: &str, value: &str) -> bool {
        let objects = self.objects();
        let specs =
            objects.iter().filter(|it| it.text("kind") == Some("KafkaMirrorMaker2")).filter_map(|it| it.get("spec"));
        let mut places: Vec<(&Node, Vec<&str>)> = Vec::new();
        for spec in specs {
            let items = |key| spec.get(key).map_or(&[][..], Node::items);
            if matches!(Reader::of(name), Some(Reader::Worker | Reader::Producer)) {
                let is_target = |cluster: &&Node| cluster.text("alias") == spec.text("connectCluster");
                let target = find(spec, &["target"]).or_else(|| items("clusters").iter().find(is_target));
                places.extend(target.map(|target| (target, vec!["config", name])));
                continue;
            }

            let path = match name {
                "tasks.max" => vec!["sourceConnector", "tasksMax"],
                _ if is_of_checkpoints(name) => vec!["checkpointConnector", "config", name],
                _ => vec!["sourceConnector", "config", name],
            };
            places.extend(items("mirrors").iter().map(|mirror| (mirror, path.clone())));
        }

        // From the end, so that an inserted line does not shift the places that are still to be edited.
        let made = places.iter().rev().filter_map(|(node, path)| self.set_yaml(node, path, value)).count();
        made > 0 && made == places.len()
    }
}
