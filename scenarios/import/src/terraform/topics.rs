//! Topics in `.tf` files. They are not imported, so [`crate::census::accounting`] compares their lines with the first
//! cluster. If there are several clusters, or a topic names another one, it is compared here with its own instead.

use std::ops::RangeInclusive;

use faultline_scenario::yaml::node::Node;
use hcl_edit::structure::Block;

use super::owner::{Claim, DECIDING, PossibleTopic};
use super::{CLUSTER, File, Instance, Module};
use crate::assemble::separate::Group;
use crate::properties::source::has_placeholder;
use crate::remarks::findings::NoteKind;
use crate::{Findings, Place};

/// A topic resource, or one in each instance of its module.
pub(super) struct Topic {
    file: String,
    lines: RangeInclusive<usize>,
    /// Each instance, with the addresses or the ARN that it names.
    instances: Vec<(Claim, PossibleTopic)>,
}

impl Topic {
    /// Evaluates a resource. `scope` starts the addresses of the clusters in its module.
    pub(super) fn read<'a>(
        file: &'a File,
        block: &'a Block,
        address: &str,
        scope: &str,
        module: &mut Module<'a>,
    ) -> Self {
        let lines = file.lines_of(block);
        let place = format!("{}:{}", file.name, lines.start());
        let of_provider = of_provider(block, scope, module);
        let mut instances = Vec::new();
        for instance in module.instances(file, block).unwrap_or_else(|| vec![Instance::default()]) {
            module.within(instance, |module| {
                let node = module.block(file, block);
                let arn = node.text("cluster_arn").and_then(|arn| of_arn(arn, scope, module));
                let factor = node.text("replication_factor").filter(|factor| !["", "-1"].contains(factor));
                let problem = format!("{address} is not imported");
                let (factor, properties) = (factor.map(str::to_owned), properties(&node));
                let topic = PossibleTopic { place: place.clone(), problem, factor, properties };
                instances.push((arn.or_else(|| of_provider.clone()).unwrap_or(Claim::Any), topic));
            });
        }
        Self { file: file.name.clone(), lines, instances }
    }
}

/// Returns the address of a cluster's instance in a module.
pub(super) fn address(scope: &str, label: &str, key: Option<&str>) -> String {
    format!("{scope}{CLUSTER}.{label}[{}]", key.unwrap_or_default())
}

/// Reads a `cluster_arn`, which is a literal or a placeholder such as `${aws_msk_cluster.prod.arn}`.
fn of_arn(arn: &str, scope: &str, module: &mut Module<'_>) -> Option<Claim> {
    if arn.starts_with("${aws_msk_serverless_cluster.") {
        return Some(Claim::Foreign);
    }
    if arn.starts_with("arn:") && !has_placeholder(arn) {
        return Some(Claim::Arn(arn.to_owned()));
    }

    let (file, block) = module.referenced(CLUSTER, arn)?;
    let selected = module.selected(file, block, arn).map(|instance| vec![instance]);
    Some(Claim::Among(addresses(block, selected.or_else(|| module.instances(file, block)), scope)))
}

/// Finds the clusters from which the provider of a `kafka_topic` takes its `bootstrap_servers`.
fn of_provider(topic: &Block, scope: &str, module: &mut Module<'_>) -> Option<Claim> {
    let alias = topic.body.get_attribute("provider").and_then(|it| Some(super::reference(&it.value)?.0.1));
    let provider = module.files.iter().flat_map(|file| file.body.get_blocks("provider")).find(|provider| {
        provider.labels.first().is_some_and(|label| label.as_str() == "kafka")
            && provider.body.get_attribute("alias").and_then(|alias| alias.value.as_str()) == alias
    })?;
    if topic.labels.first()?.as_str() != "kafka_topic" {
        return None;
    }

    let servers = &provider.body.get_attribute("bootstrap_servers")?.value;
    let names = module.dependencies(provider, servers, |_| false).names;
    // A module's cluster cannot be told apart by its address here.
    if names.iter().any(|(kind, _)| kind == "module") && !names.iter().any(|(kind, _)| kind == CLUSTER) {
        return None;
    }
    let mut all = Vec::new();
    for (_, label) in names.iter().filter(|(kind, _)| kind == CLUSTER) {
        let (file, block) = module.referenced(CLUSTER, &format!("${{{CLUSTER}.{label}}}"))?;
        all.extend(addresses(block, module.instances(file, block), scope));
    }
    (!all.is_empty()).then_some(Claim::Among(all))
}

fn addresses(cluster: &Block, instances: Option<Vec<Instance>>, scope: &str) -> Vec<String> {
    let label = cluster.labels.get(1).map_or("", |label| label.as_str());
    let instances = instances.unwrap_or_else(|| vec![Instance::default()]);
    instances.iter().map(|instance| address(scope, label, instance.key.as_deref())).collect()
}

/// Returns a topic's deciding properties. If its properties are computed as a whole, each is a placeholder.
fn properties(topic: &Node) -> Vec<(String, String)> {
    let Some(config) = topic.get("config").or(topic.get("configs")) else { return Vec::new() };
    let whole = config.scalar().filter(|text| !text.is_empty());
    let embedded = whole.and_then(|text| faultline_scenario::yaml::node::documents(text).ok()?.pop());
    let map = embedded.as_ref().filter(|node| node.scalar().is_none()).unwrap_or(config);
    let value = |key| map.scalar().or(map.text(key)).filter(|text| !text.is_empty());
    DECIDING.into_iter().filter_map(|key| Some((key.to_owned(), value(key)?.to_owned()))).collect()
}

/// Gives each cluster the topics that may be its own.
pub(super) fn distribute(topics: Vec<Topic>, groups: &mut [Group], findings: &mut Findings) {
    let mut owners =
        Vec::from_iter(groups.iter_mut().filter_map(|group| group.findings.as_mut()?.evidence.msk.as_mut()));
    let identities = Vec::from_iter(owners.iter().map(|owner| owner.identity.clone()));
    for Topic { file, lines, instances } in topics {
        let instances = Vec::from_iter(instances.into_iter().map(|(claim, it)| (claim.candidates(&identities), it)));
        if identities.len() == 1 && instances.iter().all(|(candidates, _)| !candidates.is_empty()) {
            continue;
        }

        let place = Place { file: &file, line: *lines.start() };
        findings.note(NoteKind::Apart { last_line: *lines.end() }, place, String::new());
        for (candidates, topic) in instances {
            for index in candidates {
                owners[index].topics.push(topic.clone());
            }
        }
    }
}
