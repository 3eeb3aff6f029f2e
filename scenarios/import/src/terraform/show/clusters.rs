//! Restates the clusters in HCL, each with the revision of the configuration that it uses.

use std::collections::BTreeMap;

use faultline_scenario::census::Fact;
use faultline_scenario::yaml::node::Node;

use super::resources::{Output, Resource, is_unknown, known, list};
use super::topics::claim;
use super::{CLUSTER, CONFIGURATION, UNKNOWN};
use crate::remarks::findings::Hidden;
use crate::terraform::owner::Identity;
use crate::{Findings, Place};

/// Clusters and their configurations in HCL.
pub(in crate::terraform) struct Code {
    pub(in crate::terraform) text: String,
    /// The offset in `text` that each line of the JSON corresponds to.
    pub(in crate::terraform) lines: Vec<usize>,
    /// By the label of their block.
    pub(in crate::terraform) clusters: BTreeMap<String, Identity>,
    pub(in crate::terraform) has_topics: bool,
}

/// Restates the clusters in HCL, or reports why that fails.
pub(in crate::terraform) fn code(file: &str, json: &str, findings: &mut Findings) -> Option<Code> {
    let output = match Output::read(json) {
        Ok(output) => output,
        Err((at, why)) => {
            findings.error(Place { file, line: at.line }, why);
            return None;
        }
    };
    if output.of(CLUSTER).next().is_none() {
        findings.error(Place { file, line: 1 }, format!("expected an `{CLUSTER}` in this output of `terraform show`"));
        return None;
    }
    if let Some(line) = output.incomplete_at {
        let hidden = Hidden::Facts(&[Fact::ReplicationFactor, Fact::MinIsr], "Pass a complete plan, or the state.");
        findings.unread(Place { file, line }, hidden, "the plan is incomplete, so it may lack topics");
    }

    // The files of a directory share one namespace of resources.
    let name = file.rsplit('/').next().unwrap_or(file).replace(|c: char| !c.is_ascii_alphanumeric(), "_");
    let mut blocks = Vec::new();
    let mut clusters = BTreeMap::new();
    for (index, resource) in output.resources.iter().enumerate().filter(|(_, resource)| resource.kind == CLUSTER) {
        let label = format!("msk_{name}_{index}");
        let mut body = cluster(resource, &output);
        match properties(resource, &output) {
            None => {}
            Some(Ok(properties)) => {
                let text = quoted(properties.scalar().filter(|text| *text != UNKNOWN));
                let block = format!("resource \"{CONFIGURATION}\" \"{label}\" {{\nserver_properties = {text}\n}}\n");
                blocks.push((properties.at.line, block));
                body += &format!("configuration_info {{\narn = {CONFIGURATION}.{label}.arn\n}}\n");
            }
            Some(Err(why)) => body += &format!("configuration_info {{\nunread = {}\n}}\n", quoted(Some(&why))),
        }
        blocks.push((resource.values.at.line, format!("resource \"{CLUSTER}\" \"{label}\" {{\n{body}}}\n")));
        clusters.insert(label, identity(file, resource));
    }

    blocks.sort_by_key(|(line, _)| *line);
    let identities = Vec::from_iter(clusters.values().cloned());
    let has_topics = output.topics().any(|topic| !claim(file, topic, &output).candidates(&identities).is_empty());
    let mut code = Code { text: String::new(), lines: vec![0], clusters, has_topics };
    for (line, block) in blocks {
        code.lines.resize(line.max(code.lines.len()), code.text.len());
        code.text += &block;
    }
    Some(code)
}

pub(super) fn identity(file: &str, cluster: &Resource) -> Identity {
    Identity {
        address: format!("{file}:{}", cluster.address),
        name: known(&cluster.values, "cluster_name").map(str::to_owned),
        arn: known(&cluster.values, "arn").map(str::to_owned),
    }
}

/// Returns a string in HCL, or an expression that evaluates to [`UNKNOWN`].
fn quoted(text: Option<&str>) -> String {
    let Some(text) = text else { return UNKNOWN.trim_matches(['$', '{', '}']).to_owned() };
    serde_json::Value::from(text.replace("${", "$${").replace("%{", "%%{")).to_string()
}

fn cluster(resource: &Resource, output: &Output) -> String {
    let values = &resource.values;
    let mut body = String::new();
    for key in ["cluster_name", "kafka_version", "number_of_broker_nodes"] {
        body += &format!("{key} = {}\n", quoted(known(values, key)));
    }
    // The provider computes a storage mode that is not configured, so a new cluster's is unknown although it is local.
    let mode = known(values, "storage_mode");
    if mode.is_some() || is_unknown(values, "storage_mode") && output.expression(resource, &["storage_mode"]).is_some()
    {
        body += &format!("storage_mode = {}\n", quoted(mode));
    }

    let group = list(values, "broker_node_group_info").first();
    // MSK needs each subnet in its own zone, so only their number matters.
    let subnets = match group.map_or(0, |group| list(group, "client_subnets").len()) {
        0 => quoted(None),
        count => format!("[{}]", vec!["\"subnet\""; count].join(", ")),
    };
    body += &format!("broker_node_group_info {{\nclient_subnets = {subnets}\n");
    if let Some(instance) = group.map_or(Some(UNKNOWN), |group| group.scalar().or(group.text("instance_type"))) {
        body += &format!("instance_type = {}\n", quoted(Some(instance).filter(|text| *text != UNKNOWN)));
    }
    body + "}\n"
}

/// Returns the `server_properties` that a cluster uses, or why they are unknown. `None` if it has no configuration.
pub(super) fn properties<'a>(cluster: &Resource, output: &'a Output) -> Option<Result<&'a Node, String>> {
    // A cluster without a configuration has an empty list. A plan omits the list if it is not yet known.
    let Some(info) = list(&cluster.values, "configuration_info").first() else {
        let is_omitted = cluster.values.get("configuration_info").is_none();
        let is_open = is_omitted || is_unknown(&cluster.values, "configuration_info");
        return is_open.then(|| Err("it is known only after the plan is applied".to_owned()));
    };

    let properties = configuration(cluster, info, output).and_then(|configuration| {
        let values = revision(cluster, info, configuration, output)?;
        let unknown =
            || format!("`server_properties` of `{}` is known only after the plan is applied", configuration.address);
        values.get("server_properties").filter(|node| node.scalar() != Some(UNKNOWN)).ok_or_else(unknown)
    });
    Some(properties)
}

/// Returns the configuration that a cluster names.
fn configuration<'a>(cluster: &Resource, info: &Node, output: &'a Output) -> Result<&'a Resource, String> {
    let arn = known(info, "arn");
    let mut candidates = Vec::from_iter(output.of(CONFIGURATION).filter(|it| known(&it.values, "arn") == arn));
    if arn.is_none() {
        candidates = output.targets(cluster, &["configuration_info", "arn"]).select(cluster, candidates);
        // Without references, a module is taken to use its own configuration.
        if candidates.len() > 1 {
            candidates.retain(|configuration| configuration.module == cluster.module);
        }
    }
    match (&candidates[..], arn) {
        ([only], _) | ([only, ..], Some(_)) => Ok(only),
        (_, Some(_)) => Err(format!("its `arn` is not that of an `{CONFIGURATION}` in this file")),
        (_, None) => Err("its `arn` is known only after the plan is applied".to_owned()),
    }
}

/// Returns the attributes of the revision that a cluster uses. Terraform keeps only those of the latest one, and a plan
/// also has those that it replaces.
fn revision<'a>(
    cluster: &Resource,
    info: &Node,
    configuration: &'a Resource,
    output: &Output,
) -> Result<&'a Node, String> {
    let Resource { values, before, address, .. } = configuration;
    let number = |values: &Node, key| known(values, key)?.parse::<u32>().ok();
    let latest = number(values, "latest_revision");
    let is_new = known(values, "arn").is_none();
    let Some(used) = number(info, "revision") else {
        // The usual `latest_revision` is unknown exactly if the plan creates or changes the configuration.
        let targets = output.targets(cluster, &["configuration_info", "revision"]);
        // A plan that was trimmed of its expressions does not show that, but a new configuration has only one revision.
        let can_tell = is_new || cluster.block.is_some();
        let is_latest = can_tell && latest.is_none() && !targets.select(cluster, vec![configuration]).is_empty();
        return if is_latest {
            Ok(values)
        } else {
            Err("its `revision` is known only after the plan is applied".to_owned())
        };
    };

    // A new configuration starts at 1, and an update adds one revision.
    let before = before.as_ref().filter(|_| !is_new);
    let former = before.and_then(|before| number(before, "latest_revision"));
    let next = if is_new { Some(1) } else { former.map(|former| former.saturating_add(1)) };
    match before {
        _ if latest.or(next) == Some(used) || latest.is_none() && !output.is_plan => Ok(values),
        Some(before) if former == Some(used) => Ok(before),
        _ => Err(format!("the cluster uses revision {used} of `{address}`, whose properties are not in this file")),
    }
}
