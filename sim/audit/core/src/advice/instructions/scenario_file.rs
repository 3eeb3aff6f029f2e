//! Makes the settings of a fix in a scenario file. Each edit is checked by parsing the result.

use faultline_scenario::Scenario;
use faultline_scenario::workload::TopicSpec;
use faultline_scenario::yaml::node::Node;
use faultline_types::id::BrokerId;

use super::draft::Draft;
use super::yaml::find;
use super::{Edit, FACTOR, Origin};
use crate::advice::setting::{Change, Setting};
use crate::advice::target::{Client, Target};
use crate::advice::transition::Transition;

/// Returns the edits of the scenario file, and a `--set` for each setting that no edit makes. `None` if the input is
/// not such a file.
pub(super) fn edits(origin: &dyn Origin, change: &Change, transitions: &[Transition<'_>]) -> Option<Vec<Edit>> {
    let yaml = origin.files().iter().filter(|file| file.is_yaml);
    let mut draft = yaml.map(|file| Draft::new(file, origin)).find(Draft::is_scenario)?;

    let mut notes = Vec::new();
    for Transition { before, after, .. } in transitions {
        let topics = before.scenario.workload.named_topics.iter().zip(&after.scenario.workload.named_topics);
        for (_, new) in topics.filter(|(old, new)| old.assignment != new.assignment && !new.assignment.is_empty()) {
            if draft.set_assignment(&after.scenario.cluster_name, new).is_none() {
                let assignment = assignment(new);
                notes.push(Edit::note(format!("{}: set `assignment: {assignment}` for {}", draft.name, new.name)));
            }
        }
    }
    for setting in &change.settings {
        match draft.with_setting(setting) {
            Some(edited) => draft = edited,
            None => notes.push(Edit::note(format!("the command: add `{}`", setting.flag()))),
        }
    }
    Some([draft.edits(), notes].concat())
}

fn assignment(topic: &TopicSpec) -> String {
    let list =
        |replicas: &Vec<BrokerId>| format!("[{}]", Vec::from_iter(replicas.iter().map(ToString::to_string)).join(", "));
    format!("[{}]", Vec::from_iter(topic.assignment.iter().map(list)).join(", "))
}

/// Returns the entries of a list in a cluster's workload.
fn workload_items<'a>(root: &'a Node, cluster: &str, list: &str) -> &'a [Node] {
    let own = find(root, &["clusters", cluster, "workload", list]);
    own.or_else(|| find(root, &["workload", list])).map_or(&[], Node::items)
}

impl Draft<'_> {
    /// Returns whether it is a scenario file.
    pub(super) fn is_scenario(&self) -> bool {
        self.objects()
            .first()
            .is_some_and(|it| ["base", "topology", "workload"].iter().any(|key| it.get(key).is_some()))
    }

    /// Replaces an assignment that is written on one line.
    fn set_assignment(&mut self, cluster: &str, topic: &TopicSpec) -> Option<()> {
        let root = self.objects().into_iter().next()?;
        let entry = workload_items(&root, cluster, "topics").iter().find(|it| it.text("name") == Some(&topic.name))?;
        let number = entry.get("assignment")?.at.line;
        let (before, rest) = self.line(number).split_once("[[")?;
        let (_, after) = rest.split_once("]]")?;
        self.replace(number, &format!("{before}{}{after}", assignment(topic)))?;

        if let Some(factor) = entry.get("replication_factor") {
            let line = factor.at.line;
            self.assign(line..line + 1, &["replication_factor".to_owned()], &topic.replication_factor.to_string());
        }
        Some(())
    }

    /// Returns the file with a setting, if the edit has the same effect as `--set`.
    fn with_setting(&self, setting: &Setting) -> Option<Self> {
        let original = Scenario::parse(self.name, &self.text()).ok()?;
        let wanted = original.with_setting(&setting.key, &setting.value).ok()?.setting_values();
        if wanted == original.setting_values() {
            return Some(self.clone());
        }

        let (cluster, target) = Target::of(&setting.key, &original);
        let cluster = original.name_of_cluster(cluster.unwrap_or(original.cluster_id)).unwrap_or_default();
        let root = self.objects().into_iter().next()?;
        let each = |list, path: Vec<&'static str>| -> Vec<(&Node, Vec<&str>)> {
            workload_items(&root, cluster, list).iter().map(|item| (item, path.clone())).collect()
        };
        let places = match target {
            Target::Server(name) if cluster.is_empty() => vec![(&root, vec!["cluster", "kafka", "options", name])],
            Target::Server(name) => vec![(&root, vec!["clusters", cluster, "kafka", "options", name])],
            Target::Client(Client::Producer, name) => each("producers", vec!["options", name]),
            Target::Client(Client::Consumer, name) => each("consumers", vec!["options", name]),
            Target::Topic(None, FACTOR) => vec![(&root, vec!["workload", "replication_factor"])],
            Target::Topic(topic, key) => {
                let mut all =
                    each("topics", if key == FACTOR { vec!["replication_factor"] } else { vec!["options", key] });
                all.retain(|(item, _)| topic.is_none() || item.text("name") == topic);
                all
            }
            Target::Mirror(name) => root.get("mirrors")?.items().iter().map(|it| (it, vec!["options", name])).collect(),
            Target::Supervisor { role, key } => {
                vec![(&root, ["supervisor", role].into_iter().chain(key.split('.')).collect())]
            }
            Target::Other(_) => return None,
        };

        // From the end, so that an insertion does not shift the places that are still to be edited.
        let mut edited = self.clone();
        for (node, path) in places.iter().rev() {
            edited.set_yaml(node, path, &setting.value)?;
        }
        (Scenario::parse(self.name, &edited.text()).ok()?.setting_values() == wanted).then_some(edited)
    }
}
