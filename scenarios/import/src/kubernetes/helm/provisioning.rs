//! The topics that Bitnami's chart creates (`templates/provisioning/job.yaml`), restated as `KafkaTopic` resources.

use faultline_scenario::yaml::node::{Key, Node, Position, Value};

use super::Reader;
use super::chart::is_filled;
use crate::input::describe::Lines;
use crate::kubernetes::fields::is_enabled;
use crate::remarks::findings::NoteKind;
use crate::{Findings, Place};

/// Each size of a topic: its field in the resource, its key in the topic, and the key of its default, which is 1.
const SIZES: [(&str, &str, &str); 2] =
    [("replicas", "replicationFactor", "replicationFactor"), ("partitions", "partitions", "numPartitions")];

impl Reader<'_> {
    /// Adds the provisioned topics to the evidence. `lines` has the files from which the values were merged.
    pub(super) fn provision(&self, lines: &Lines, findings: &mut Findings) {
        let section = self.values.get("provisioning").filter(|section| is_enabled(section) == Some(true));
        let Some(section) = section else { return };
        // These replace the job's script.
        if ["command", "args"].iter().any(|key| section.get(key).is_some_and(is_filled)) {
            return;
        }

        let fields = self.fields;
        fields.take(self.values, &["provisioning", "enabled"]);
        let locate = |node: &Node| {
            let (mut file, mut line) = (self.place.file.to_owned(), node.at.line);
            lines.place(&mut file, &mut line);
            (file, Position { line, ..node.at })
        };
        for topic in fields.items(section, &["topics"]) {
            let Some(name) = fields.text(topic, &["name"]) else { continue };
            let (file, at) = locate(topic);

            let mut spec = Vec::new();
            for (field, own, common) in SIZES {
                // Helm's `default` also replaces 0, and `kafka-topics` leaves -1 to the brokers.
                let given = [fields.text(topic, &[own]), fields.text(section, &[common])];
                let size = given.into_iter().flatten().find(|size| *size != "0").unwrap_or("1");
                if size != "-1" {
                    spec.push((field, scalar(at, size)));
                }
            }

            let mut config = Vec::new();
            for (key, value) in fields.take(topic, &["config"]).map_or(&[][..], Node::entries) {
                let (_, at) = locate(value);
                // The line looks like a setting of the brokers.
                let place = Place { file: &file, line: at.line };
                findings.note(NoteKind::Apart { last_line: at.line }, place, String::new());
                config.push((Key { at, name: key.name.clone() }, Node { at, ..value.clone() }));
            }
            spec.push(("config", Node { at, value: Value::Map(config) }));

            let metadata = map(at, vec![("name", scalar(at, name))]);
            let resource = map(at, vec![("metadata", metadata), ("spec", map(at, spec))]);
            findings.evidence.provisioned.push((file, resource));
        }
    }
}

fn scalar(at: Position, text: &str) -> Node {
    Node { at, value: Value::Scalar(text.to_owned()) }
}

fn map(at: Position, entries: Vec<(&str, Node)>) -> Node {
    let entries = entries.into_iter().map(|(name, node)| (Key { at, name: name.to_owned() }, node));
    Node { at, value: Value::Map(entries.collect()) }
}
