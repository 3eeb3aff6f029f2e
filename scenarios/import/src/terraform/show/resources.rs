//! The resources that concern Kafka, as a plan would leave them.
//!
//! A plan's values omit what is unknown, so an unknown entry of a map looks like an unset one. Only `after_unknown` in
//! `resource_changes` tells them apart.

use std::collections::BTreeMap;

use faultline_scenario::yaml::node::{self, Key, Node, Position, Value};

use super::{CLUSTER, CONFIGURATION, TOPICS, UNKNOWN};

/// An instance of a managed resource.
pub(super) struct Resource {
    pub(super) kind: String,
    /// Its label in the configuration.
    pub(super) name: String,
    /// Such as `module.log["eu"].aws_msk_cluster.main[0]`.
    pub(super) address: String,
    /// Its `each.key` or `count.index`.
    pub(super) index: Option<String>,
    /// The address of its module; empty for the root.
    pub(super) module: String,
    /// Its attributes, with [`UNKNOWN`] for those that are marked as unknown.
    pub(super) values: Node,
    /// Its attributes before the plan is applied.
    pub(super) before: Option<Node>,
    /// Its position among the resources in the configuration of its module.
    pub(super) block: Option<usize>,
}

/// A state or a plan.
#[derive(Default)]
pub(super) struct Output {
    /// In the order of the text.
    pub(super) resources: Vec<Resource>,
    /// A plan's `configuration`, which has the references of each expression.
    pub(super) configuration: Option<Node>,
    pub(super) is_plan: bool,
    /// The line which says that the plan lacks resources, after an error or with `-target`.
    pub(super) incomplete_at: Option<usize>,
}

impl Output {
    pub(super) fn read(text: &str) -> Result<Self, (Position, String)> {
        let mut documents = node::documents(text)?.into_iter();
        let Some(mut root) = documents.next() else { return Ok(Self::default()) };
        if let Some(second) = documents.next() {
            return Err((second.at, "a second document begins here; pass each state or plan as a file".to_owned()));
        }

        let configuration = take(&mut root, "configuration");
        let flag = |key, value| Some(root.get(key).filter(|node| node.scalar() == Some(value))?.at.line);
        let incomplete_at = flag("errored", "true").or(flag("complete", "false"));
        // A deposed object shares its address with the one that has replaced it.
        let current = list(&root, "resource_changes").iter().filter(|change| known(change, "deposed").is_none());
        let changes: BTreeMap<&str, &Node> =
            current.filter_map(|change| Some((change.text("address")?, change.get("change")?))).collect();

        let planned = root.get("planned_values");
        let mut modules = Vec::from_iter(planned.or(root.get("values")).and_then(|values| values.get("root_module")));
        let mut resources = Vec::new();
        while let Some(module) = modules.pop() {
            modules.extend(list(module, "child_modules"));
            let address = module.text("address").unwrap_or_default();
            resources.extend(list(module, "resources").iter().filter_map(|it| Resource::read(it, address, &changes)));
        }
        resources.sort_by_key(|resource| (resource.values.at.line, resource.values.at.column));
        let mut output = Self { resources, configuration, is_plan: planned.is_some(), incomplete_at };
        output.find_blocks();
        Ok(output)
    }

    /// Returns the resources of one type.
    pub(super) fn of(&self, kind: &'static str) -> impl Iterator<Item = &Resource> {
        self.resources.iter().filter(move |resource| resource.kind == kind)
    }

    pub(super) fn topics(&self) -> impl Iterator<Item = &Resource> {
        self.resources.iter().filter(|resource| TOPICS.contains(&resource.kind.as_str()))
    }
}

impl Resource {
    fn read(node: &Node, module: &str, changes: &BTreeMap<&str, &Node>) -> Option<Self> {
        let kind = node.text("type").filter(|kind| [CLUSTER, CONFIGURATION].contains(kind) || TOPICS.contains(kind))?;
        if node.text("mode") == Some("data") {
            return None;
        }

        let change = node.text("address").and_then(|address| changes.get(address));
        // Terraform omits `values` if it knows none of them.
        let mut values = node.get("values").cloned().unwrap_or(Node { at: node.at, value: Value::Map(Vec::new()) });
        if let Some(marks) = change.and_then(|change| change.get("after_unknown")) {
            mark(&mut values, marks);
        }
        Some(Self {
            kind: kind.to_owned(),
            name: node.text("name").unwrap_or_default().to_owned(),
            address: known(node, "address")
                .map_or_else(|| format!("{kind}.at_{}_{}", node.at.line, node.at.column), str::to_owned),
            index: known(node, "index").map(str::to_owned),
            module: module.to_owned(),
            values,
            before: change.and_then(|change| change.get("before")).cloned(),
            block: None,
        })
    }
}

/// Puts [`UNKNOWN`] wherever `marks` has `true`.
fn mark(node: &mut Node, marks: &Node) {
    let mut all = Vec::new();
    marks.scalars(&mut all);
    if !all.contains(&"true") {
        return;
    }

    let at = node.at;
    let null = || Node { at, value: Value::Scalar(String::new()) };
    node.value = match (std::mem::replace(node, null()).value, &marks.value) {
        (_, Value::Scalar(_)) => Value::Scalar(UNKNOWN.to_owned()),
        (value, Value::List(marks)) => {
            let mut items = if let Value::List(items) = value { items } else { Vec::new() };
            // Old versions of Terraform drop the unknown items of a set.
            items.resize_with(items.len().max(marks.len()), null);
            for (item, marks) in items.iter_mut().zip(marks) {
                mark(item, marks);
            }
            Value::List(items)
        }
        (value, Value::Map(marks)) => {
            let entries = if let Value::Map(entries) = value { entries } else { Vec::new() };
            let mut pending: BTreeMap<&str, &Node> = marks.iter().map(|(key, it)| (key.name.as_str(), it)).collect();
            let mut marked = Vec::new();
            for (key, mut value) in entries {
                if let Some(marks) = pending.remove(key.name.as_str()) {
                    mark(&mut value, marks);
                }
                marked.push((key, value));
            }
            for (name, marks) in pending {
                let mut value = null();
                mark(&mut value, marks);
                marked.push((Key { at, name: name.to_owned() }, value));
            }
            Value::Map(marked)
        }
    };
}

fn take(map: &mut Node, name: &str) -> Option<Node> {
    let Value::Map(entries) = &mut map.value else { return None };
    entries.extract_if(.., |(key, _)| key.name == name).next().map(|(_, node)| node)
}

/// Returns the items of a list in a map.
pub(super) fn list<'a>(map: &'a Node, key: &str) -> &'a [Node] {
    map.get(key).map_or(&[], Node::items)
}

/// Returns an attribute unless it is missing, null or unknown.
pub(super) fn known<'a>(values: &'a Node, key: &str) -> Option<&'a str> {
    values.text(key).filter(|text| !["", "null", UNKNOWN].contains(text))
}

/// Returns whether an attribute is marked as unknown.
pub(super) fn is_unknown(values: &Node, key: &str) -> bool {
    values.text(key) == Some(UNKNOWN)
}
