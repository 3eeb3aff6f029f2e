//! Detects the kind of a file from its content.

use faultline_experiments::containers_started;
use faultline_experiments::document::without_copy_artefacts;
use faultline_scenario::yaml::node;

use super::describe;
use crate::ansible::{files, inventory, jinja};
use crate::compose::scripts;
use crate::kubernetes::helm;
use crate::properties::script;
use crate::terraform::show;
use crate::{clients, is_terraform, is_topics, properties, setup};

/// Returns whether a text is a scenario that `sim import` wrote, by the summary in its first line.
pub(crate) fn is_earlier_import(text: &str) -> bool {
    text.starts_with("# topology: ") && text.contains("\ntopology:\n")
}

/// The kind of an imported file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A broker: `server.properties`.
    Broker,
    /// ZooKeeper servers: `zoo.cfg`, or the file that its `dynamicConfigFile` names.
    Ensemble,
    /// Producers or consumers. See [`crate::clients()`].
    Client,
    /// A description of a whole cluster, or part of one.
    Description,
    /// Flows between clusters: `connect-mirror-maker.properties`.
    MirrorMaker,
    /// Hosts and variables for templates of the files above: an Ansible inventory and related files.
    Deployment,
    /// Topics: the output of `kafka-topics --describe`, or Strimzi's `KafkaTopic` resources. See [`crate::topics()`].
    Topics,
}

/// Properties of companion programs that have `listeners` or `zookeeper.connect` like a broker: old consumers, Kafka
/// Connect workers, schema registries and proxies.
const COMPANION_PROPERTIES: &[&str] = &["bootstrap.servers", "group.id", "key.converter", "kafkastore.", "ksql."];

/// The ending that marks YAML from a pipe, which has no name of its own.
pub(crate) const PIPED_YAML: &str = " (YAML)";

/// Whether a file configures an application in a framework's own format: Spring Boot, Quarkus or Micronaut.
pub(crate) fn is_application(text: &str) -> bool {
    let starts = ["spring.", "spring:", "quarkus.", "quarkus:", "mp.messaging.", "micronaut.", "micronaut:"];
    text.lines().any(|line| starts.iter().any(|start| line.starts_with(start)))
}

/// Whether a file has a YAML extension.
pub fn is_yaml(file: &str) -> bool {
    [".yaml", ".yml", ".YAML", ".YML", PIPED_YAML].iter().any(|end| file.ends_with(end))
}

/// Whether a file is the template of a cluster's manifest, such as the `kafka.yaml.tpl` that Terraform fills in.
pub(crate) fn is_manifest_template(file: &str, text: &str) -> bool {
    let kinds =
        ["Kafka", "KafkaNodePool", "KafkaTopic", "KafkaMirrorMaker2", "KRaftController", "Zookeeper", "StatefulSet"];
    let is_kind =
        |line: &str| line.strip_prefix("kind:").is_some_and(|kind| kinds.contains(&kind.trim_matches([' ', '"'])));
    [".tpl", ".tftpl", ".tmpl", ".template", ".j2"].iter().any(|end| file.ends_with(end))
        && text.lines().any(is_kind)
        && !helm::is_template(text)
}

/// Whether a file has the extension of JSON.
pub(crate) fn is_json(file: &str) -> bool {
    std::path::Path::new(file).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("json"))
}

/// Whether a text is, or starts, the JSON of Kubernetes objects or of `terraform show`.
pub(crate) fn is_rendered_json(text: &str) -> bool {
    let has_keys = || text.contains("\"apiVersion\"") && text.contains("\"kind\"") && text.contains("\"metadata\"");
    text.trim_start().starts_with('{') && has_keys() || show::is_its(text)
}

/// Whether a script only sets up brokers and injects no faults, so that it describes a cluster, not an experiment.
pub fn is_setup(file: &str, script: &str) -> bool {
    if is_terraform(file) || show::is_its(script) {
        return true;
    }

    match kind(file, script) {
        // A listing may start with the command that printed it.
        Some(Kind::Topics) => true,
        Some(Kind::Description) => scripts::only_starts(script),
        Some(Kind::Broker | Kind::Ensemble) if !script::is_script(file, script) => false,
        // A drill may change an option before it restarts a broker.
        Some(Kind::Broker | Kind::Ensemble) => setup::names_a_node(script) || containers_started(script).1 == 0,
        _ => false,
    }
}

/// Whether the text holds values of a supported Helm chart, whose templates therefore need not be rendered.
pub fn is_values_of_known_chart(text: &str) -> bool {
    node::documents(text).is_ok_and(|documents| documents.iter().any(helm::is_values))
}

/// Detects a file's kind from its properties and, for YAML, its name. Returns `None` for unrelated files.
pub fn kind(file: &str, text: &str) -> Option<Kind> {
    if !is_terraform(file) && is_topics(file, text) {
        return Some(Kind::Topics);
    }
    match kind_as_written(file, text) {
        // Try the file as a setup script first: a script that writes a systemd unit looks like an inventory.
        other @ (None | Some(Kind::Client | Kind::Deployment)) => setup::kind(file, text).or(other),
        known => known,
    }
}

/// Like `kind`, but a script has only the kind of the files that it writes.
pub(crate) fn kind_as_written(file: &str, text: &str) -> Option<Kind> {
    if is_terraform(file) || is_rendered_json(text) || is_manifest_template(file, text) {
        return Some(Kind::Description);
    }
    if file.ends_with("ansible.cfg") || is_application(text) {
        return None;
    }
    if is_yaml(file) && !inventory::is_ini_content(text) {
        let is_of_ansible = describe::is_unknown(&without_copy_artefacts(text), files::is_its);
        return Some(if is_of_ansible { Kind::Deployment } else { Kind::Description });
    }

    if is_json(file)
        && !files::is_variables(file)
        && let Some(kind) = kind_of_json(text)
    {
        return Some(kind);
    }
    if scripts::as_description(text).is_some() {
        return Some(Kind::Description);
    }
    if inventory::is_ini(text) || files::is_variables(file) {
        return Some(Kind::Deployment);
    }
    if script::is_script(file, text) { script::kind(file, text) } else { kind_of_options(file, text) }
}

/// Detects the formats that are usually YAML. Most JSON next to a cluster is neither, so only the content counts.
fn kind_of_json(text: &str) -> Option<Kind> {
    let [root] = &node::documents(text).ok()?[..] else { return None };
    let is_service = |(_, service): &(node::Key, node::Node)| service.get("image").is_some();
    if helm::is_values(root) || root.get("services").is_some_and(|all| all.entries().iter().any(is_service)) {
        Some(Kind::Description)
    } else {
        inventory::is_yaml(root).then_some(Kind::Deployment)
    }
}

/// Detects the kind of a property file.
pub(crate) fn kind_of_options(file: &str, text: &str) -> Option<Kind> {
    let (properties, _) = properties::read(file, text);
    let has = |keys: &[&str]| properties.iter().any(|property| keys.iter().any(|key| property.key.starts_with(key)));
    // `zookeeper-client.properties`, with which Kafka's tools reach ZooKeeper.
    let is_of_tools =
        || has(&["zookeeper.ssl."]) && properties.iter().all(|property| property.key.starts_with("zookeeper."));
    let is_named =
        |alias: &str| properties.iter().any(|property| property.key == format!("{}.bootstrap.servers", alias.trim()));

    // ZooKeeper ignores a stray `log.dirs`, and a broker needs `zookeeper.connect` or `process.roles`.
    let is_of_servers = has(&["dataDir"]) && !has(&["zookeeper.connect", "process.roles"]);
    let clusters = properties.iter().find(|property| property.key == "clusters");
    if clusters.is_some_and(|list| list.value.split([',', ' ']).any(is_named)) {
        Some(Kind::MirrorMaker)
    } else if is_of_servers {
        Some(Kind::Ensemble)
    } else if has(&["broker.id", "log.dirs", "process.roles"])
        || has(&["zookeeper.connect", "listeners"]) && !has(COMPANION_PROPERTIES) && !is_of_tools()
    {
        Some(Kind::Broker)
    } else if has(&["server.", "dataDir", "clientPort", "tickTime"]) {
        Some(Kind::Ensemble)
    } else if file.contains("server.properties") && jinja::is_template(text) {
        // Trust the file name, since a template's properties may all come from includes or variables.
        Some(Kind::Broker)
    } else {
        clients::is_client_file(has).then_some(Kind::Client)
    }
}

/// Returns the `dynamicConfigFile` of a `zoo.cfg`, which lists its servers.
pub fn dynamic_config_file(zoo_cfg: &str) -> Option<String> {
    let (properties, _) = properties::read("", zoo_cfg);
    properties.into_iter().rev().find(|property| property.key == "dynamicConfigFile").map(|property| property.value)
}
