//! Config maps of Kubernetes: those that stand in the files, and those that kustomize makes of others.

use faultline_scenario::yaml::node::{self, Node, Value};

use super::compose::words;
use super::container::Mounted;
use super::describe::Document;
use super::project::beside_of;
use super::{Beside, Findings, Place, variables};

/// Files in which kustomize has what it makes, beside the manifests.
const KUSTOMIZATIONS: &[&str] = &["kustomization.yaml", "kustomization.yml"];

/// All config maps that are known.
pub(super) struct ConfigMaps(Vec<ConfigMap>);

struct ConfigMap {
    name: String,
    entries: Vec<Entry>,
}

/// One key of a map.
pub(super) struct Entry {
    pub(super) key: String,
    pub(super) text: String,
    /// Where the text begins.
    file: String,
    line: usize,
}

impl ConfigMaps {
    pub(super) fn new(documents: &[Document<'_>], beside: Beside<'_>) -> Self {
        let first = documents.first().map_or("", |document| document.file);
        let told = documents.iter().filter(|document| document.node.text("kind") == Some("ConfigMap"));
        let mut maps: Vec<ConfigMap> = told.filter_map(read).collect();
        let mut generate = |node: &Node| {
            let made = items(node, "configMapGenerator").iter().filter_map(|map| made(map, first, beside));
            maps.extend(made);
        };
        documents.iter().for_each(|document| generate(&document.node));
        if let Some(text) = KUSTOMIZATIONS.iter().find_map(|name| beside(name)) {
            node::documents(&text).unwrap_or_default().iter().for_each(generate);
        }
        Self(maps)
    }

    /// The entries of the map of that name.
    pub(super) fn entries(&self, name: &str) -> &[Entry] {
        self.0.iter().find(|map| map.name == name).map_or(&[], |map| &map.entries)
    }

    /// The value of a key.
    pub(super) fn text(&self, name: &str, key: &str) -> Option<&str> {
        self.entries(name).iter().find(|entry| entry.key == key).map(|entry| entry.text.as_str())
    }

    /// A `server.properties` or `zoo.cfg` in a map of the pod's: its container, or one that runs before it, mounts that.
    pub(super) fn mounted(&self, pod: &Node, findings: &mut Findings) -> Option<Mounted> {
        for volume in items(pod, "volumes") {
            let Some(map) = volume.get("configMap") else { continue };
            for Entry { key, text, file, line } in map.text("name").map_or(&[][..], |name| self.entries(name)) {
                // `items` say what files keys become.
                let renamed = items(map, "items").iter().find(|item| item.text("key") == Some(key));
                let key = renamed.and_then(|item| item.text("path")).unwrap_or(key);
                if ![".properties", ".cfg"].iter().any(|end| key.ends_with(end)) {
                    continue;
                }
                let mounted = Mounted::read_within(file, *line, key, text, findings);
                if mounted.is_some() {
                    return mounted.map(|mounted| Mounted { line: volume.at.line, ..mounted });
                }
            }
        }
        None
    }

    /// Adds to a container's command what the scripts do that it names. What comes back is what the pod does before that.
    pub(super) fn scripts(&self, pod: &Node, command: &mut String) -> String {
        let first = items(pod, "initContainers")
            .iter()
            .map(|container| [words(container, "command"), words(container, "args")].join(" "));
        let mut prepared = first.collect::<Vec<_>>().join("\n");
        let volumes = items(pod, "volumes").iter().filter_map(|volume| volume.get("configMap")?.text("name"));
        for Entry { key, text, .. } in volumes.flat_map(|name| self.entries(name)) {
            // Configuration has its options for itself.
            let is_script = text.starts_with("#!") || key.ends_with(".sh");
            for place in [&mut *command, &mut prepared].into_iter().filter(|place| is_script && place.contains(key)) {
                place.extend(["\n", text]);
            }
        }
        prepared
    }

    /// Takes maps of a pod's that are in none of the files from the other manifests of the folder.
    pub(super) fn look_for(&mut self, pod: &Node, file: &str, beside: Beside<'_>, findings: &mut Findings) {
        while let Some(name) = self.missing(pod).map(str::to_owned) {
            let others = beside("./").and_then(|text| node::documents(&text).ok()).unwrap_or_default();
            let others = others.into_iter().map(|node| Document { file, node });
            let told = others.filter(|other| other.node.text("kind") == Some("ConfigMap"));
            let Some(map) = told.filter_map(|other| read(&other)).find(|map| map.name == name) else { return };
            let text = format!("the config map `{name}` comes from another manifest in the same directory");
            findings.assume(Place { file, line: pod.at.line }, text);
            self.0.push(map);
        }
    }

    /// A map of the pod's that is in none of the files.
    pub(super) fn missing<'a>(&self, pod: &'a Node) -> Option<&'a str> {
        let volumes = items(pod, "volumes").iter();
        let mut named = volumes.filter_map(|volume| volume.get("configMap")?.text("name"));
        named.find(|name| !self.0.iter().any(|map| map.name == *name))
    }
}

/// The nodes of a list.
pub(super) fn items<'a>(node: &'a Node, field: &str) -> &'a [Node] {
    if let Some(Value::List(items)) = node.get(field).map(|node| &node.value) { items } else { &[] }
}

fn read(document: &Document<'_>) -> Option<ConfigMap> {
    let name = document.node.get("metadata")?.text("name")?.to_owned();
    let entry = |(key, node): &(node::Key, Node)| {
        let (file, text) = (document.file.to_owned(), node.scalar()?.to_owned());
        // The text begins on the line after its key.
        Some(Entry { key: key.name.clone(), text, file, line: key.at.line + 1 })
    };
    let entries = document.node.get("data").map_or(&[][..], Node::entries).iter().filter_map(entry).collect();
    Some(ConfigMap { name, entries })
}

/// An entry of `configMapGenerator`: its files are called what they are, or what stands before them.
fn made(map: &Node, first: &str, beside: Beside<'_>) -> Option<ConfigMap> {
    let mut entries = Vec::new();
    for named in items(map, "files").iter().filter_map(Node::scalar) {
        let (key, path) = named.split_once('=').unwrap_or((named.rsplit('/').next().unwrap_or_default(), named));
        let file = beside_of(first, path);
        entries.extend(beside(path).map(|text| Entry { key: key.to_owned(), text, file, line: 1 }));
    }
    let mut set = |text: &str| {
        let entry = |(key, text)| Entry { key, text, file: first.to_owned(), line: map.at.line };
        entries.extend(variables::read(text).map(entry));
    };
    items(map, "envs").iter().filter_map(Node::scalar).filter_map(beside).for_each(|text| set(&text));
    items(map, "literals").iter().filter_map(Node::scalar).for_each(&mut set);
    Some(ConfigMap { name: map.text("name")?.to_owned(), entries })
}
