//! Finds the expressions that a value depends on, without evaluating them.

use std::collections::BTreeSet;

use hcl_edit::expr::{Expression, TraversalOperator};
use hcl_edit::structure::{Block, Body};
use hcl_edit::visit::{Visit, visit_expr};

use super::Module;

/// The names that an expression starts with, such as `data`, `aws_subnets`, `private` and `ids`.
type Path = Vec<String>;

/// Collects references, and tests each expression.
struct Search {
    test: fn(&Expression) -> bool,
    is_found: bool,
    pending: Vec<Path>,
}

impl Search {
    fn new(test: fn(&Expression) -> bool) -> Self {
        Self { test, is_found: false, pending: Vec::new() }
    }
}

impl Visit for Search {
    fn visit_expr(&mut self, expression: &Expression) {
        self.is_found |= (self.test)(expression);
        if let Expression::Traversal(traversal) = expression
            && let Some(root) = traversal.expr.as_variable()
        {
            let names = traversal.operators.iter().filter_map(|operator| match operator.value() {
                TraversalOperator::GetAttr(name) => Some(name.as_str().to_owned()),
                _ => None,
            });
            self.pending.push([root.as_str().to_owned()].into_iter().chain(names).collect());
        }
        visit_expr(self, expression);
    }
}

/// The result of following an expression.
#[derive(Default)]
pub(super) struct Dependencies {
    /// Whether it, or anything that it depends on, satisfies the test.
    pub(super) is_found: bool,
    /// The first two names of each reference, such as `var` and `zones`.
    pub(super) names: BTreeSet<(String, String)>,
    /// Whether it refers to a value or a block that these files lack.
    pub(super) is_incomplete: bool,
}

impl Module<'_> {
    /// Follows an expression of `block` through this module's values, resources, data sources and calls.
    pub(super) fn dependencies(
        &self,
        block: &Block,
        start: &Expression,
        test: fn(&Expression) -> bool,
    ) -> Dependencies {
        let mut found = Dependencies::default();
        let mut search = Search::new(test);
        search.visit_expr(start);
        let mut seen = BTreeSet::new();
        while let Some(path) = search.pending.pop() {
            if !seen.insert(path.clone()) {
                continue;
            }
            let path = Vec::from_iter(path.iter().map(String::as_str));
            let [kind, name, ..] = path[..] else { continue };
            found.names.insert((kind.to_owned(), name.to_owned()));

            let (ident, labels) = match path[..] {
                ["each", ..] => {
                    if let Some(each) = block.body.get_attribute("for_each") {
                        search.visit_expr(&each.value);
                    }
                    continue;
                }
                ["var" | "local", ..] => {
                    match self.values.get(&(kind, name)) {
                        Some((_, value)) => search.visit_expr(value),
                        None => found.is_incomplete |= kind == "local",
                    }
                    continue;
                }
                ["data", _, _, ..] => ("data", &path[1..3]),
                ["module", ..] => ("module", &path[1..2]),
                // The type of a resource has an underscore, unlike `path`, `count` and most variables of a `for`.
                _ if kind.contains('_') => ("resource", &path[..2]),
                _ => continue,
            };
            let Some(target) = self.find(ident, labels) else {
                found.is_incomplete = true;
                continue;
            };
            match path[..] {
                ["module", _, output, ..] => visit_call(&mut search, &target.body, output),
                _ => search.visit_body(&target.body),
            }
        }
        found.is_found = search.is_found;
        found
    }

    /// Returns the first two names of every reference in the module.
    pub(super) fn mentioned(&self) -> BTreeSet<(String, String)> {
        let mut search = Search::new(|_| false);
        for file in &self.files {
            search.visit_body(&file.body);
        }
        search.pending.iter().filter_map(|path| Some((path.first()?.clone(), path.get(1)?.clone()))).collect()
    }

    /// Returns whether a variable or local value that these files do not use satisfies `test`.
    pub(super) fn has_unused(&self, test: fn(&Expression) -> bool) -> bool {
        let mentioned = self.mentioned();
        let mut search = Search::new(test);
        for ((kind, name), (_, value)) in &self.values {
            if !mentioned.contains(&((*kind).to_owned(), (*name).to_owned())) {
                search.visit_expr(value);
            }
        }
        search.is_found
    }

    /// Finds a block by its identifier and labels.
    fn find(&self, ident: &str, labels: &[&str]) -> Option<&Block> {
        let mut blocks = self.files.iter().flat_map(|file| file.body.blocks());
        blocks.find(|it| it.has_ident(ident) && it.labels.iter().map(|label| label.as_str()).eq(labels.iter().copied()))
    }
}

/// Visits the arguments of a module that its `output` may depend on. A VPC has several independent sets of subnets.
fn visit_call(search: &mut Search, arguments: &Body, output: &str) {
    let is_other_set = |name: &str| name.ends_with("_subnets") && output.ends_with("_subnets") && name != output;
    for argument in arguments.attributes().filter(|argument| !is_other_set(argument.key.as_str())) {
        search.visit_expr(&argument.value);
    }
}
