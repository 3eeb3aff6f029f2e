//! The output of `terraform show -json`, for a state or a plan.
//!
//! Terraform has evaluated everything, so the resources are restated as literals for the importers of MSK and of topics.

use faultline_scenario::yaml::node::{self, Key, Node, Position, Value};

use crate::census::statements::{self, Setting, Statement};
use crate::{Findings, Place};

const CLUSTER: &str = "aws_msk_cluster";
const CONFIGURATION: &str = "aws_msk_configuration";
const TOPICS: [&str; 2] = ["kafka_topic", "aws_msk_topic"];
/// Stands for a value that a plan omits.
const UNKNOWN: &str = "known.after_apply";

/// Returns whether a text is, or starts, such output.
pub(crate) fn is_its(text: &str) -> bool {
    text.trim_start().starts_with('{') && text.contains("\"format_version\"") && text.contains("\"root_module\"")
}

/// Returns whether a text is such output with a cluster. An invalid one counts, so that its import reports the error.
pub(crate) fn has_cluster(text: &str) -> bool {
    is_its(text)
        && TOPICS.iter().chain([&CLUSTER]).any(|kind| text.contains(kind))
        && resources(text).ok().is_none_or(|all| all.iter().any(|resource| resource.kind == CLUSTER))
}

/// An instance of a managed resource.
struct Resource {
    kind: String,
    /// The address of its module; empty for the root.
    module: String,
    values: Node,
}

/// Returns the resources that concern Kafka, in the order of the text. Those of a plan are as it would leave them.
fn resources(text: &str) -> Result<Vec<Resource>, (Position, String)> {
    let documents = node::documents(text)?;
    let roots = documents
        .iter()
        .filter_map(|document| document.get("planned_values").or(document.get("values"))?.get("root_module"));
    let mut modules = Vec::from_iter(roots);
    let mut all = Vec::new();
    while let Some(module) = modules.pop() {
        let list = |key| module.get(key).map_or(&[][..], Node::items);
        modules.extend(list("child_modules"));
        for resource in list("resources").iter().filter(|resource| resource.text("mode") != Some("data")) {
            if let (Some(kind), Some(values)) = (resource.text("type"), resource.get("values"))
                && ([CLUSTER, CONFIGURATION].contains(&kind) || TOPICS.contains(&kind))
            {
                let module = module.text("address").unwrap_or_default().to_owned();
                all.push(Resource { kind: kind.to_owned(), module, values: values.clone() });
            }
        }
    }
    all.sort_by_key(|resource| (resource.values.at.line, resource.values.at.column));
    Ok(all)
}

/// Returns an attribute unless it is missing or null.
fn known<'a>(values: &'a Node, key: &str) -> Option<&'a str> {
    values.text(key).filter(|text| !["", "null"].contains(text))
}

fn block<'a>(values: &'a Node, key: &str) -> Option<&'a Node> {
    values.get(key)?.items().first()
}

/// Returns an attribute in HCL.
fn literal(values: &Node, key: &str) -> String {
    let Some(text) = known(values, key) else { return UNKNOWN.to_owned() };
    serde_json::Value::from(text.replace("${", "$${").replace("%{", "%%{")).to_string()
}

/// Clusters and their configurations in HCL.
pub(crate) struct Code {
    pub(crate) text: String,
    /// The offset in `text` that each line of the JSON corresponds to.
    pub(crate) lines: Vec<usize>,
}

/// Restates the clusters in HCL, or reports why that fails.
pub(crate) fn code(file: &str, json: &str, findings: &mut Findings) -> Option<Code> {
    let all = match resources(json) {
        Ok(all) => all,
        Err((at, why)) => {
            findings.error(Place { file, line: at.line }, why);
            return None;
        }
    };
    if !all.iter().any(|resource| resource.kind == CLUSTER) {
        findings.error(Place { file, line: 1 }, format!("expected an `{CLUSTER}` in this output of `terraform show`"));
        return None;
    }

    // The files of a directory share one namespace of resources.
    let name = file.rsplit('/').next().unwrap_or(file);
    let label = |index: usize| format!("{}_{index}", name.replace(|c: char| !c.is_ascii_alphanumeric(), "_"));
    let mut code = Code { text: String::new(), lines: vec![0] };
    for (index, resource) in all.iter().enumerate() {
        let Resource { kind, values, .. } = resource;
        let mut body = match kind.as_str() {
            CLUSTER => cluster(values),
            CONFIGURATION => format!("server_properties = {}\n", literal(values, "server_properties")),
            _ => continue,
        };
        // A cluster without a configuration has an empty list. A plan omits the list if it is not yet known.
        if kind == CLUSTER && values.get("configuration_info").is_none_or(|list| !list.items().is_empty()) {
            let arn = configuration(resource, &all).map(|index| format!("{CONFIGURATION}.msk_{}.arn", label(index)));
            body += &format!("configuration_info {{\narn = {}\n}}\n", arn.as_deref().unwrap_or(UNKNOWN));
        }
        let line = values.get("server_properties").unwrap_or(values).at.line;
        code.lines.resize(line.max(code.lines.len()), code.text.len());
        code.text += &format!("resource \"{kind}\" \"msk_{}\" {{\n{body}}}\n", label(index));
    }
    Some(code)
}

fn cluster(values: &Node) -> String {
    let mut body = String::new();
    for key in ["cluster_name", "kafka_version", "number_of_broker_nodes"] {
        body += &format!("{key} = {}\n", literal(values, key));
    }
    if known(values, "storage_mode").is_some() {
        body += &format!("storage_mode = {}\n", literal(values, "storage_mode"));
    }

    if let Some(group) = block(values, "broker_node_group_info") {
        // MSK needs each subnet in its own zone, so only their number matters.
        let subnets = match group.get("client_subnets").map_or(0, |list| list.items().len()) {
            0 => UNKNOWN.to_owned(),
            count => format!("[{}]", vec!["\"subnet\""; count].join(", ")),
        };
        let instance = literal(group, "instance_type");
        body += &format!("broker_node_group_info {{\ninstance_type = {instance}\nclient_subnets = {subnets}\n}}\n");
    }
    body
}

/// Returns the index of the resource that holds a cluster's properties.
fn configuration(cluster: &Resource, all: &[Resource]) -> Option<usize> {
    let info = block(&cluster.values, "configuration_info")?;
    let arn = known(info, "arn");
    let mut candidates = Vec::from_iter(all.iter().enumerate());
    candidates.retain(|(_, resource)| resource.kind == CONFIGURATION && known(&resource.values, "arn") == arn);

    // The configurations that a plan creates have no ARN yet.
    if candidates.len() > 1 {
        candidates.retain(|(_, resource)| resource.module == cluster.module);
    }
    let [(index, only)] = candidates[..] else { return None };

    // Terraform keeps only the properties of the latest revision.
    let revisions = known(info, "revision").zip(known(&only.values, "latest_revision"));
    if revisions.is_some_and(|(used, latest)| used != latest) { None } else { Some(index) }
}

/// Restates the topics as `KafkaTopic` resources.
pub(crate) fn topics(json: &str) -> Vec<Node> {
    let all = resources(json).unwrap_or_default();
    all.iter()
        .filter(|resource| TOPICS.contains(&resource.kind.as_str()))
        .map(|resource| topic(&resource.values))
        .collect()
}

fn topic(values: &Node) -> Node {
    let at = values.at;
    let scalar = |text: &str| Node { at, value: Value::Scalar(text.to_owned()) };
    let map = |entries: Vec<(&str, Node)>| {
        let entries = entries.into_iter().map(|(name, node)| (Key { at, name: name.to_owned() }, node));
        Node { at, value: Value::Map(entries.collect()) }
    };
    let unknown = format!("${{{UNKNOWN}}}");
    let attribute = |keys: &[&str]| match keys.iter().find_map(|key| known(values, key)) {
        // The brokers' default applies.
        Some("-1") => scalar(""),
        value => scalar(value.unwrap_or(&unknown)),
    };

    // `aws_msk_topic` has its properties as JSON in a string.
    let embedded = known(values, "configs").and_then(|text| node::documents(text).ok()?.pop());
    let properties = embedded.as_ref().or(values.get("config")).map_or(&[][..], Node::entries);
    let config = properties.iter().filter_map(|(key, value)| Some((key.name.as_str(), scalar(value.scalar()?))));
    let spec = map(vec![
        ("topicName", attribute(&["name"])),
        ("partitions", attribute(&["partitions", "partition_count"])),
        ("replicas", attribute(&["replication_factor"])),
        ("config", map(config.collect())),
    ]);
    map(vec![("apiVersion", scalar("kafka.strimzi.io/v1")), ("kind", scalar("KafkaTopic")), ("spec", spec)])
}

/// Returns the statements of the resources. A scan of the text would also find the values that a plan replaces.
pub(crate) fn statements(json: &str) -> Vec<Statement> {
    let mut all = Vec::new();
    for Resource { kind, values, .. } in resources(json).unwrap_or_default() {
        if let Some(properties) = values.get("server_properties") {
            let own = statements::scan(properties.scalar().unwrap_or_default());
            all.extend(own.into_iter().map(|statement| Statement { line: properties.at.line, ..statement }));
        }
        if TOPICS.contains(&kind.as_str()) {
            let mut add = |setting, value: Option<&str>| {
                let value = value.filter(|text| text.parse::<u16>().is_ok()).map(str::to_owned);
                all.push(Statement { line: values.at.line, setting, value, is_assignment: false });
            };
            add(Setting::TopicFactor, known(&values, "replication_factor"));
            if let Some(value) = values.get("config").and_then(|config| known(config, Setting::MinIsr.property())) {
                add(Setting::TopicMinIsr, Some(value));
            }
        }
    }
    all
}
