//! Follows the references in a plan's `configuration`, through the variables and outputs of modules.
//!
//! The ARN of a resource that a plan creates is unknown, so only a reference shows who uses it. The plan has no local
//! values and no `dynamic` blocks, so some references lead nowhere.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::yaml::node::Node;

use super::resources::{Output, Resource, list};

/// Maximum number of references that are followed for one expression.
const MAX_STEPS: usize = 1_000;

/// The resources and data sources that an expression depends on.
#[derive(Default)]
pub(super) struct Targets {
    /// Their addresses. One without a key stands for all instances, and that of a module for all its resources.
    addresses: Vec<String>,
    /// Whether it may depend on others too.
    is_open: bool,
    /// Whether it selects an instance by the key of its own resource.
    uses_own_key: bool,
}

impl Targets {
    /// Returns those of the `candidates` that an expression of `user` may mean.
    pub(super) fn select<'a>(&self, user: &Resource, candidates: Vec<&'a Resource>) -> Vec<&'a Resource> {
        let is_named = |resource: &&Resource| {
            let is_under = |address: &String| is_prefix(address, &resource.address);
            self.addresses.iter().any(is_under)
        };
        let named = Vec::from_iter(candidates.iter().copied().filter(is_named));
        if named.is_empty() {
            return if self.is_open { candidates } else { Vec::new() };
        }

        // `a.b[each.key]` names one block, and its instance with the same key. A condition names several blocks.
        let is_one_block = named.iter().all(|it| (&it.module, &it.name) == (&named[0].module, &named[0].name));
        let same_key = named.iter().find(|it| it.index.is_some() && it.index == user.index);
        match same_key {
            Some(same) if self.uses_own_key && is_one_block => vec![same],
            _ => named,
        }
    }

    /// Returns whether it certainly depends only on resources of one type.
    pub(super) fn are_only(&self, kind: &str) -> bool {
        let has_kind = |address: &String| steps(address).contains(&kind);
        !self.is_open && !self.addresses.is_empty() && self.addresses.iter().all(has_kind)
    }
}

impl Output {
    /// Returns the expression of a resource's attribute. The `path` leads through nested blocks.
    pub(super) fn expression(&self, resource: &Resource, path: &[&str]) -> Option<&Node> {
        let mut node = self.block(resource)?.get("expressions")?;
        for key in path {
            node = node.items().first().unwrap_or(node).get(key)?;
        }
        Some(node)
    }

    /// Returns what an attribute depends on.
    pub(super) fn targets(&self, resource: &Resource, path: &[&str]) -> Targets {
        self.follow(&resource.module, self.expression(resource, path), self.block(resource))
    }

    /// Returns the expression of an argument of a resource's provider, and what it depends on.
    pub(super) fn of_provider(&self, resource: &Resource, argument: &str) -> Option<(&Node, Targets)> {
        let key = self.block(resource)?.text("provider_config_key")?;
        let provider = self.configuration.as_ref()?.get("provider_config")?.get(key)?;
        let expression = provider.get("expressions")?.get(argument)?;
        let module = provider.text("module_address").unwrap_or_default();
        Some((expression, self.follow(module, Some(expression), None)))
    }

    /// Finds the block of each resource in the configuration.
    pub(super) fn find_blocks(&mut self) {
        let mut positions = BTreeMap::new();
        for module in BTreeSet::from_iter(self.resources.iter().map(|resource| resource.module.as_str())) {
            let blocks = self.module(module).map_or(&[][..], |it| list(it, "resources")).iter().enumerate();
            for (position, block) in blocks.filter(|(_, block)| block.text("mode") != Some("data")) {
                positions.insert((module, block.text("type"), block.text("name")), position);
            }
        }

        let position = |it: &Resource| positions.get(&(&*it.module, Some(&*it.kind), Some(&*it.name))).copied();
        let found = Vec::from_iter(self.resources.iter().map(position));
        for (resource, position) in self.resources.iter_mut().zip(found) {
            resource.block = position;
        }
    }

    fn block(&self, resource: &Resource) -> Option<&Node> {
        list(self.module(&resource.module)?, "resources").get(resource.block?)
    }

    /// Returns the configuration of the module with this address.
    fn module(&self, address: &str) -> Option<&Node> {
        let mut module = self.configuration.as_ref()?.get("root_module")?;
        for name in steps(address).into_iter().skip(1).step_by(2) {
            module = module.get("module_calls")?.get(without_key(name))?.get("module")?;
        }
        Some(module)
    }

    /// Follows an expression of a `block` in the module with the address `module`.
    fn follow(&self, module: &str, expression: Option<&Node>, block: Option<&Node>) -> Targets {
        let mut targets = Targets::default();
        let mut pending = vec![(module.to_owned(), expression, block)];
        for step in 0..MAX_STEPS {
            let Some((module, expression, block)) = pending.pop() else { return targets };
            let Some(expression) = expression else {
                targets.is_open = true;
                continue;
            };

            let within = |words: &[&str]| {
                let parts = [module.as_str()].into_iter().chain(words.iter().copied());
                Vec::from_iter(parts.filter(|part| !part.is_empty())).join(".")
            };
            for reference in longest_references(expression) {
                let words = steps(reference);
                match words[..] {
                    ["each", "key", ..] | ["count", ..] => targets.uses_own_key |= step == 0,
                    ["each", ..] => {
                        pending.push((module.clone(), block.and_then(|it| it.get("for_each_expression")), None));
                    }
                    // The variables of the root module are known, and so never hold a new ARN.
                    ["var", _, ..] if module.is_empty() => {}
                    ["var", name, ..] => {
                        let path = steps(&module);
                        let [outer @ .., _, own] = &path[..] else { continue };
                        let caller = outer.join(".");
                        let call = self.module(&caller).and_then(|it| it.get("module_calls")?.get(without_key(own)));
                        // Without an argument, the variable has its constant default.
                        let argument = call.and_then(|call| call.get("expressions")?.get(without_key(name)));
                        if argument.is_some() || call.is_none() {
                            pending.push((caller, argument, call));
                        }
                    }
                    ["module", _, output, ..] => {
                        let called = within(&words[..2]);
                        let output = self.module(&called).and_then(|it| it.get("outputs")?.get(without_key(output)));
                        pending.push((called, output.and_then(|output| output.get("expression")), None));
                    }
                    ["local", ..] => targets.is_open = true,
                    ["path" | "terraform", ..] => {}
                    ["data", _, _, ..] => targets.addresses.push(within(&words[..3])),
                    [_, _, ..] => targets.addresses.push(within(&words[..2])),
                    _ => targets.is_open = true,
                }
            }
        }
        Targets { is_open: true, ..Targets::default() }
    }
}

/// Returns the references of an expression. Terraform follows each with all its prefixes, which are dropped.
fn longest_references(expression: &Node) -> Vec<&str> {
    let all = Vec::from_iter(list(expression, "references").iter().filter_map(Node::scalar));
    let is_longest = |index: &usize| *index == 0 || !is_prefix(all[*index], all[*index - 1]);
    (0..all.len()).filter(is_longest).map(|index| all[index]).collect()
}

/// Returns whether `address` is `prefix`, or one of its instances or parts.
fn is_prefix(prefix: &str, address: &str) -> bool {
    address.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

/// Splits an address at the dots that are not in a key.
fn steps(address: &str) -> Vec<&str> {
    let (mut is_quoted, mut is_escaped) = (false, false);
    let is_dot = |c: char| {
        is_quoted ^= c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        c == '.' && !is_quoted
    };
    address.split(is_dot).filter(|step| !step.is_empty()).collect()
}

fn without_key(step: &str) -> &str {
    step.split('[').next().unwrap_or(step)
}
