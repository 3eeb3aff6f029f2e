//! Walks a directory tree, and classifies the files that mention Kafka.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use faultline_scenario::yaml::node::{self, Node};

use crate::ansible::{files, inventory, jinja};
use crate::census::source_code;
use crate::container::programs;
use crate::input::detect::is_earlier_import;
use crate::input::storage::{HEAD, Storage};
use crate::input::{describe, detect, quoted};
use crate::kubernetes::helm::{self, release};
use crate::kubernetes::strimzi::node_pools;
use crate::kubernetes::{self, confluent, pods, strimzi};
use crate::supervisor::systemd;
use crate::terraform::show;
use crate::{Kind, compose, is_terraform, is_topics, is_yaml, mirror_maker, topics};

/// Most files and directories in a tree.
pub(crate) const MAX_ENTRIES: usize = 200_000;
/// Most levels of directories.
const MAX_DEPTH: usize = 64;
/// Most bytes of the files that mention Kafka, which are kept in memory.
const MAX_BYTES: usize = 100 << 20;
/// Words in the names of the hidden directories that are searched. The others hold the state of tools, or jobs for CI.
const HIDDEN: [&str; 11] =
    ["deploy", "k8s", "kubernetes", "helm", "ops", "infra", "kafka", "topic", "conf", "argo", "flux"];
/// Directories of downloads and build products.
const GENERATED: [&str; 5] = ["node_modules", "venv", "__pycache__", "site-packages", "ansible_collections"];
/// Further ones, whose names may also be those of a service. They count as generated next to one of [`BUILD_FILES`].
const OFTEN_GENERATED: [&str; 2] = ["target", "vendor"];
const BUILD_FILES: [&str; 8] =
    ["pom.xml", "Cargo.toml", "build.sbt", "project.clj", "go.mod", "composer.json", "Gemfile", "jsonnetfile.json"];
/// Extensions of files that can configure a server or a client.
const CONFIGURATIONS: [&str; 27] = [
    "yaml",
    "yml",
    "properties",
    "cfg",
    "conf",
    "config",
    "ini",
    "env",
    "toml",
    "json",
    "tf",
    "tfvars",
    "tofu",
    "hcl",
    "j2",
    "erb",
    "tpl",
    "tmpl",
    "template",
    "sh",
    "bash",
    "bat",
    "ps1",
    "mk",
    "jsonnet",
    "gotmpl",
    "tftpl",
];
/// Extensions of files that can hold a listing of topics, or an inventory.
const TEXTS: [&str; 8] = ["", "txt", "out", "log", "describe", "tsv", "hosts", "inv"];
/// Words in the paths of programs that declare infrastructure, as with AWS CDK or Pulumi.
const OF_INFRASTRUCTURE: [&str; 6] = ["stack", "cdk", "pulumi", "infra", "deploy", "msk"];
/// A file without any of these words, in its text or its name, is unrelated.
const WORDS: [&str; 18] = [
    "forcesync",
    "kafka",
    "kubernetes.io/zone",
    "zookeeper",
    "broker",
    "msk",
    "replica",
    "isr",
    "acks",
    "ticktime",
    "datadir",
    "log.dir",
    "process.roles",
    "bootstrap.servers",
    "unclean",
    "session.timeout.ms",
    "delivery.timeout.ms",
    "auto.offset.reset",
];
/// Variables and commands that only a broker's container has.
const OF_BROKERS: [&str; 8] = [
    "KAFKA_PROCESS_ROLES",
    "KAFKA_CFG_",
    "KAFKA_ZOOKEEPER_CONNECT",
    "KAFKA_ADVERTISED_",
    "KAFKA_LISTENERS",
    "KAFKA_BROKER_ID",
    "KAFKA_NODE_ID",
    "kafka-server-start",
];

/// The part that a file can play in a deployment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    /// A `server.properties`.
    Broker,
    /// A `zoo.cfg`.
    Ensemble,
    /// A Jinja template of either.
    Template,
    /// The properties of a client or of MirrorMaker.
    Client,
    /// The output of `kafka-topics --describe`.
    Listing,
    /// Manifests with `KafkaTopic` resources and no server.
    Topics,
    /// Manifests with brokers.
    Servers,
    /// Manifests with the voters, node pools or configuration of brokers in other manifests.
    Support,
    Compose,
    Chart,
    /// Helm values of a known chart.
    Values,
    Kustomization,
    Terraform,
    /// The output of `terraform show -json`, with a cluster.
    TerraformShow,
    Inventory,
    Playbook,
    Script,
    /// A systemd unit that starts Kafka.
    Unit,
    /// The source of a program that seems to set a weak `acks`, or to create a topic.
    Source,
    /// Any other configuration that mentions Kafka.
    Other,
    /// A configuration that cannot be read. The text is the reason.
    Unreadable,
}

/// A file that may concern Kafka.
#[derive(Debug)]
pub(super) struct Entry {
    pub(super) path: PathBuf,
    /// Its text; only the beginning of a listing.
    pub(super) text: String,
    pub(super) class: Class,
}

impl Entry {
    pub(super) fn dir(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new(""))
    }

    pub(super) fn name(&self) -> &str {
        self.path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
    }

    /// Returns the line at which it declares a cluster in a form that no importer reads: MSK in a program or in
    /// CloudFormation, or Strimzi in Terraform.
    pub(super) fn foreign_cluster(&self) -> Option<usize> {
        let mark = match self.class {
            Class::Terraform => return crate::terraform::embedded::strimzi_line(&self.text),
            Class::Other if !self.name().ends_with(".hcl") && self.text.to_lowercase().contains("msk") => {
                "numberofbrokernodes"
            }
            _ => return None,
        };
        let has_mark = |line: &str| line.to_lowercase().replace([' ', '_'], "").contains(mark);
        self.text.lines().position(has_mark).map(|index| index + 1)
    }
}

/// The files of a directory and its subdirectories.
#[derive(Debug, Default)]
pub(super) struct Tree {
    /// Those that may concern Kafka, sorted by path.
    pub(super) entries: Vec<Entry>,
    /// The number of the others.
    pub(super) unrelated: usize,
    /// The copies of Kafka's source tree or distribution that were skipped.
    pub(super) skipped: Vec<PathBuf>,
}

impl Tree {
    /// Walks a directory. Symbolic links to directories are not followed. A copy of Kafka below `root` is skipped
    /// unless `is_wanted` accepts its directory.
    ///
    /// # Errors
    /// The directory cannot be read, or exceeds a limit.
    pub(super) fn walk(
        storage: &dyn Storage,
        root: &Path,
        excluded: &BTreeSet<PathBuf>,
        is_wanted: &dyn Fn(&Path) -> bool,
    ) -> Result<Self, String> {
        let refuse = |limit: String| {
            format!("{}: this directory has more than {limit}; pass that of the deployment", root.display())
        };
        let mut tree = Self::default();
        let (mut count, mut bytes) = (0, 0);
        let mut pending = vec![(root.to_owned(), 0)];
        // Files are read after the listing, so that a tree beyond the limit is refused quickly.
        let mut files = Vec::new();
        while let Some((dir, depth)) = pending.pop() {
            let paths = match storage.list(&dir) {
                Ok(paths) => paths,
                Err(why) if depth == 0 => return Err(why),
                Err(text) => {
                    tree.entries.push(Entry { path: dir, text, class: Class::Unreadable });
                    continue;
                }
            };
            count += paths.len();
            if count > MAX_ENTRIES || depth > MAX_DEPTH {
                return Err(refuse(format!("{MAX_ENTRIES} files or {MAX_DEPTH} levels")));
            }
            for path in paths {
                let name = path.file_name().unwrap_or_default().to_string_lossy();
                if !excluded.is_empty() && excluded.contains(&super::normal(&path)) {
                    continue;
                }
                let is_of_tool = name.starts_with('.') && !HIDDEN.iter().any(|word| name.contains(word));
                let is_generated = GENERATED.contains(&&*name)
                    || OFTEN_GENERATED.contains(&&*name)
                        && BUILD_FILES.iter().any(|file| storage.is_file(&dir.join(file)));
                if !storage.is_dir(&path) {
                    files.push(path);
                } else if !is_of_tool && !is_generated && !storage.is_link(&path) {
                    if is_copy_of_kafka(storage, &path) && !is_wanted(&path) {
                        tree.skipped.push(path);
                    } else {
                        pending.push((path, depth + 1));
                    }
                }
            }
        }

        for path in files {
            let Some(mut entry) = read(storage, path.clone()) else {
                storage.note_unrelated(&path);
                tree.unrelated += 1;
                continue;
            };
            // Such a directory holds a deployment only if the user names it.
            let is_part = matches!(entry.class, Class::Topics | Class::Listing | Class::Source | Class::Unreadable);
            if !is_part && is_hidden(&entry.path, root) {
                entry.class = Class::Other;
            }
            bytes += entry.text.len();
            if bytes > MAX_BYTES {
                return Err(refuse(format!("{} MB of configuration that mentions Kafka", MAX_BYTES >> 20)));
            }
            tree.entries.push(entry);
        }
        tree.entries.sort_by(|one, other| one.path.cmp(&other.path));
        tree.skipped.sort();
        Ok(tree)
    }

    /// Iterates over the files of one class.
    pub(super) fn of(&self, class: Class) -> impl Iterator<Item = &Entry> + Clone {
        self.entries.iter().filter(move |entry| entry.class == class)
    }
}

/// Returns whether a directory is Kafka's own source tree or distribution. Copies of its start scripts are not enough.
fn is_copy_of_kafka(storage: &dyn Storage, dir: &Path) -> bool {
    let has = |file: &str| storage.is_file(&dir.join(file));
    (has("bin/kafka-run-class.sh") || has("bin/kafka-run-class"))
        && (has("NOTICE") || ["libs", "core/src", "share/java"].iter().any(|part| storage.is_dir(&dir.join(part))))
}

/// Returns whether a file is in a directory below `root` that is hidden, or often generated.
pub(super) fn is_hidden(path: &Path, root: &Path) -> bool {
    let dir = path.strip_prefix(root).ok().and_then(Path::parent).unwrap_or(Path::new(""));
    let mut names = dir.iter().map(|name| name.to_string_lossy()).filter(|name| name != "." && name != "..");
    names.any(|name| name.starts_with('.') || OFTEN_GENERATED.contains(&&*name))
}

/// Reads and classifies a file; `None` if it is unrelated.
fn read(storage: &dyn Storage, path: PathBuf) -> Option<Entry> {
    let name = path.file_name()?.to_string_lossy().to_lowercase();
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    let is_configuration = CONFIGURATIONS.contains(&extension) || name.starts_with(".env.");
    if crate::PROJECT_FILES.contains(&name.as_str()) {
        return None;
    }
    if source_code::is_program(&name) && storage.is_file(&path) {
        let entry = Entry { text: storage.head(&path).ok()?, path, class: Class::Source };
        let whole = entry.path.to_string_lossy().to_lowercase();
        let is_infrastructure = OF_INFRASTRUCTURE.iter().any(|word| whole.contains(word));
        if source_code::weak_acks(&entry.text).is_some() || !source_code::topic_factors(&entry.text).is_empty() {
            return Some(entry);
        }
        let entry = Entry { class: Class::Other, ..entry };
        return (is_infrastructure && entry.foreign_cluster().is_some()).then_some(entry);
    }
    if extension == "service" && storage.is_file(&path) {
        let text = storage.head(&path).ok().filter(|text| systemd::is_unit(text))?;
        return Some(Entry { path, text, class: Class::Unit });
    }
    let is_lock = ["package-lock.", "pnpm-lock.", ".lock."].iter().any(|mark| name.contains(mark));
    if !(is_configuration || TEXTS.contains(&extension)) || is_lock || !storage.is_file(&path) {
        return None;
    }
    let mentions = |text: &str| WORDS.iter().any(|word| text.contains(word));
    let mut text = match storage.head(&path) {
        Ok(text) => text,
        Err(text) if extension == "properties" || is_configuration && mentions(&name) => {
            return Some(Entry { path, text, class: Class::Unreadable });
        }
        Err(_) => return None,
    };
    // An earlier import or report quotes settings, which are no statements of the user.
    if is_earlier_import(&text) || storage.is_output(&path, &text) {
        return None;
    }
    // These refer to other files, and need not mention Kafka themselves.
    let is_index = ["chart.", "kustomization.", "compose", "docker-compose", "values", "hosts", "inventory", "site."];
    let is_index = is_index.iter().any(|start| name.starts_with(start)) || is_terraform(&name);
    // Neither need the properties of a client, which may get its servers from the program.
    let is_client = extension == "properties" && ["producer", "consumer"].iter().any(|word| name.contains(word));
    let is_rendered = detect::is_rendered_json(&text);
    if !is_index && !is_client && !is_rendered && !mentions(&name) && !mentions(&text.to_ascii_lowercase()) {
        return None;
    }
    if !is_yaml(&name) && !is_rendered && is_topics(&name, &text) {
        return Some(Entry { path, text: String::new(), class: Class::Listing });
    }
    // Large files of these kinds are dashboards, logs and the definitions of custom resources.
    if text.len() >= HEAD / 4
        && !is_rendered
        && (!is_configuration || extension == "json" || text.contains("kind: CustomResourceDefinition"))
    {
        return None;
    }
    if text.len() >= HEAD / 4 {
        text = match storage.read_configuration(&path) {
            Ok(text) => text,
            Err(text) => return Some(Entry { path, text, class: Class::Unreadable }),
        };
    }
    let class = classify(&path.to_string_lossy(), &name, &text);
    let is_program = text.starts_with("#!") || name == "dockerfile" || name == "makefile";
    let is_document =
        class == Class::Other && !is_configuration && !is_program && !files::is_variables(&path.to_string_lossy());
    (!is_document).then_some(Entry { path, text, class })
}

/// `name` is the file's name in lower case.
fn classify(path: &str, name: &str, text: &str) -> Class {
    let is_inventory = || {
        let is_named = name.starts_with("hosts") || name.starts_with("inventory") || path.contains("inventor");
        let is_of_kafka = |line: &str| {
            line.starts_with('[') && ["kafka", "broker"].iter().any(|word| line.to_lowercase().contains(word))
        };
        let is_other = [".toml", ".conf", ".cfg", ".sh", ".j2", ".tpl", ".tmpl"].iter().any(|end| name.ends_with(end));
        !is_other && inventory::is_ini(text) && (is_named || text.lines().any(is_of_kafka))
    };
    match name {
        "chart.yaml" => Class::Chart,
        "kustomization.yaml" | "kustomization.yml" => Class::Kustomization,
        _ if is_terraform(name) => Class::Terraform,
        _ if show::has_cluster(text) => Class::TerraformShow,
        _ if detect::is_rendered_json(text) || detect::is_manifest_template(name, text) => of_yaml(path, text),
        _ if files::is_variables(path) || detect::is_application(text) => Class::Other,
        _ if is_yaml(name) && !inventory::is_ini_content(text) => of_yaml(path, text),
        _ if name.ends_with(".sh") || text.starts_with("#!") => Class::Script,
        _ if is_inventory() => Class::Inventory,
        _ => {
            let is_plain = name.ends_with(".properties") || name.ends_with(".cfg");
            match detect::kind_of_options(path, text) {
                Some(Kind::Broker | Kind::Ensemble) if name.ends_with(".j2") || jinja::is_template(text) => {
                    Class::Template
                }
                Some(Kind::Broker) if is_plain => Class::Broker,
                Some(Kind::Ensemble)
                    if is_plain && ["dataDir", "tickTime", "server.1"].iter().any(|key| text.contains(key)) =>
                {
                    Class::Ensemble
                }
                Some(Kind::Client | Kind::MirrorMaker) if is_plain || name.contains(".conf") => Class::Client,
                _ => Class::Other,
            }
        }
    }
}

fn of_yaml(path: &str, text: &str) -> Class {
    if topics::has_only_topics(text) {
        return Class::Topics;
    }
    let Ok(documents) = node::documents(text) else {
        if let Some(repaired) = quoted::indented(text) {
            return of_yaml(path, &repaired);
        }

        // The import of such a file explains what is wrong with it.
        let has_kind = |kind: &str| text.lines().any(|line| line.trim_end().strip_prefix("kind: ") == Some(kind));
        let has_services = text.lines().any(|line| line.trim_end() == "services:");
        return match () {
            () if has_kind("Kafka") || has_kind("StatefulSet") && runs_brokers(text) => Class::Servers,
            () if detect::is_rendered_json(text) && (text.contains("\"Kafka") || runs_brokers(text)) => Class::Servers,
            () if has_kind("KafkaNodePool") => Class::Support,
            () if has_services && (runs_brokers(text) || text.contains(".properties")) => Class::Compose,
            () => Class::Other,
        };
    };
    let documents: Vec<Node> = documents.into_iter().flat_map(describe::objects).collect();
    let has = |is_it: &dyn Fn(&Node) -> bool| documents.iter().any(is_it);
    let is_broker_resource =
        |node: &Node| strimzi::is_kafka(node) || confluent::is_its(node) && !confluent::is_quorum(node);
    let has_kind = |kind: &str| has(&|node| node.text("kind") == Some(kind));
    let is_of_kafka = [path, text].iter().any(|text| text.to_lowercase().contains("kafka"));
    if has(&is_broker_resource)
        || has(&release::is_its)
        || has(&kubernetes::is_workload) && runs_brokers(text)
        || has_kind("StatefulSet") && images(text).any(is_broker_image)
    {
        Class::Servers
    } else if has(&node_pools::is_pool)
        || has(&pods::is_node)
        || has(&pods::is_scheduled) && is_of_kafka
        || has(&confluent::is_quorum)
        || has(&mirror_maker::strimzi::is_its)
        || has(&mirror_maker::connectors::is_resource)
        || has(&kubernetes::is_workload) && images(text).any(|image| image.contains("zookeeper"))
        || has_kind("ConfigMap")
            && (runs_brokers(text)
                || ["server.properties", "zoo.cfg", "zookeeper.properties"].iter().any(|name| text.contains(name)))
    {
        Class::Support
    } else if has(&topics::is_resource) {
        Class::Topics
    } else if has(&inventory::is_yaml) && !has(&compose::is_compose) {
        Class::Inventory
    } else if files::is_playbook(text) {
        Class::Playbook
    } else if has(&helm::is_values) && is_of_kafka && !path.contains("roles/") {
        Class::Values
    } else if has(&compose::is_compose) && !path.contains("values") {
        Class::Compose
    } else {
        Class::Other
    }
}

/// Returns whether a description of containers has a broker's variables or command.
pub(super) fn runs_brokers(text: &str) -> bool {
    let mut lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    lines.any(|line| OF_BROKERS.iter().any(|word| line.contains(word)))
}

fn images(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| line.trim_start_matches([' ', '-']).strip_prefix("image:")?.rsplit('/').next())
}

fn is_broker_image(image: &str) -> bool {
    (image.contains("kafka") || image.contains("cp-server")) && !programs::is_kafka_companion(image)
}

/// Returns whether a manifest outside a tree has brokers.
pub(super) fn has_servers(storage: &dyn Storage, path: &Path) -> bool {
    read(storage, path.to_owned()).is_some_and(|entry| entry.class == Class::Servers)
}

/// Returns whether a manifest may concern Kafka.
pub(super) fn concerns_kafka(storage: &dyn Storage, path: &Path) -> bool {
    // Many other manifests have `replicas`.
    let names_kafka = |entry: Entry| {
        let text = format!("{} {}", entry.path.display(), entry.text).to_lowercase();
        entry.class != Class::Other || ["kafka", "zookeeper"].iter().any(|word| text.contains(word))
    };
    read(storage, path.to_owned()).is_some_and(names_kafka)
}

/// Returns a file that the user has named, if it is the source of a program that matters.
pub(super) fn source(storage: &dyn Storage, path: &Path) -> Option<Entry> {
    let is_program = source_code::is_program(&path.to_string_lossy());
    is_program.then(|| read(storage, path.to_owned()))?.filter(|entry| entry.class == Class::Source)
}
