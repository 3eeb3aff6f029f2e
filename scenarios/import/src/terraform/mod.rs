//! Evaluates Terraform files, using only literal values, local values and variables.
//!
//! [`msk`] is the entry point, and builds clusters from the evaluated resources. [`modules`] loads local modules, and
//! [`show`] restates the output of `terraform show -json` in HCL. [`dependencies`] follows what cannot be evaluated.
//! [`owner`] matches topics to clusters, and [`topics`] reads those of `.tf` files. [`embedded`] finds Strimzi's
//! clusters, which are not read, and [`machines`] the virtual machines that are spread over zones. [`templates`]
//! fills the manifests that `templatefile` renders.

mod dependencies;
pub(crate) mod embedded;
pub(crate) mod machines;
mod modules;
pub(crate) mod msk;
pub(crate) mod owner;
pub(crate) mod show;
pub(crate) mod templates;
mod topics;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use faultline_scenario::yaml::node::{Key, Node, Position, Value};
use hcl_edit::expr::{Expression, ObjectKey, TraversalOperator};
use hcl_edit::structure::{Block, Body, Structure};
use hcl_edit::template::Element;
use hcl_edit::{Decorated, Span};

use super::{Beside, Findings, Place};
use crate::compose::project::{normal, sibling_path};

const CLUSTER: &str = "aws_msk_cluster";
const CONFIGURATION: &str = "aws_msk_configuration";

/// Maximum file size in bytes.
const MAX_FILE: usize = 2 << 20;
/// Maximum combined nesting depth of expressions and references. The parser has the same limit for expressions alone.
const MAX_DEPTH: usize = 64;
/// Maximum total size of evaluated values in bytes. Values that refer to each other can grow exponentially.
const MAX_BYTES: usize = 8 << 20;
/// Overhead in bytes that is counted for each value.
const VALUE_BYTES: usize = 64;

/// Whether a file has a Terraform extension.
pub fn is_terraform(file: &str) -> bool {
    [".tf", ".tfvars", ".tofu"].iter().any(|end| file.to_ascii_lowercase().ends_with(end))
}

/// A parsed file.
pub(super) struct File {
    pub(super) name: String,
    text: String,
    /// Offset of each line.
    lines: Vec<usize>,
    body: Body,
    /// The clusters of a state or a plan, by their label.
    clusters: BTreeMap<String, owner::Identity>,
    has_topics: bool,
}

impl File {
    /// Parses a file, or reports why that fails.
    pub(super) fn parse(name: &str, text: &str, findings: &mut Findings) -> Option<Self> {
        if show::is_its(text) {
            let show::Code { text, lines, clusters, has_topics } = show::code(name, text, findings)?;
            return Some(Self { lines, clusters, has_topics, ..Self::parse(name, &text, findings)? });
        }
        if text.len() > MAX_FILE {
            let message = format!("the file has {} bytes; the limit for a Terraform file is {MAX_FILE}", text.len());
            findings.error(Place { file: name, line: 1 }, message);
            return None;
        }

        // The parser does not accept blanks after the delimiters of a here-document.
        let text: String =
            text.trim_start_matches('\u{feff}').lines().flat_map(|line| [line.trim_end(), "\n"]).collect();
        let body = match hcl_edit::parser::parse_body(&text) {
            Ok(body) => body,
            Err(error) => {
                let place = Place { file: name, line: error.location().line() };
                findings.error(place, format!("not valid HCL: {}", error.message()));
                return None;
            }
        };

        let lines = [0].into_iter().chain(text.match_indices('\n').map(|(offset, _)| offset + 1)).collect();
        let file = Self { name: name.to_owned(), body, text, lines, clusters: BTreeMap::new(), has_topics: false };
        let has_topics = file.resources().any(|(kind, ..)| msk::is_topic(kind));
        Some(Self { has_topics, ..file })
    }

    /// Returns the resources with their type and name.
    pub(super) fn resources(&self) -> impl Iterator<Item = (&str, &str, &Block)> {
        self.body.get_blocks("resource").filter_map(|block| match &block.labels[..] {
            [kind, name] => Some((kind.as_str(), name.as_str(), block)),
            _ => None,
        })
    }

    /// Returns the module calls with their `source`.
    pub(super) fn modules(&self) -> impl Iterator<Item = (&str, &Block)> {
        self.body
            .get_blocks("module")
            .filter_map(|block| Some((block.body.get_attribute("source")?.value.as_str()?, block)))
    }

    /// Returns the first and the last line of a block.
    fn lines_of(&self, block: &Block) -> RangeInclusive<usize> {
        let end = block.span().map_or(0, |span| span.end.saturating_sub(1));
        self.place(block).line..=self.lines.partition_point(|start| *start <= end)
    }

    /// Returns the place at which an item begins.
    pub(super) fn place(&self, item: &impl Span) -> Place<'_> {
        let offset = item.span().map_or(0, |span| span.start);
        Place { file: &self.name, line: self.lines.partition_point(|start| *start <= offset) }
    }

    fn position(&self, item: &impl Span) -> Position {
        Position { line: self.place(item).line, column: 1 }
    }

    /// Returns an expression that cannot be evaluated as a placeholder with its source text.
    fn unknown(&self, expression: &Expression) -> Value {
        let text = expression.span().and_then(|span| self.text.get(span)).unwrap_or("expression");
        let text: String = text.trim().chars().take(200).collect();
        Value::Scalar(format!("${{{}}}", text.split_whitespace().collect::<Vec<_>>().join(" ")))
    }
}

/// A multi-line value, and where its lines are.
pub(super) struct Text {
    pub(super) file: String,
    pub(super) text: String,
    /// Line of `file` on which the text begins.
    first: usize,
    /// Whether each line of the text is a line of `file`, as in a here-document.
    is_verbatim: bool,
}

impl Text {
    /// Returns the line of the file for a line of the text, both from 1.
    pub(super) fn line(&self, line: usize) -> usize {
        if self.is_verbatim { self.first + line - 1 } else { self.first }
    }
}

/// The value of a variable or a local, with its file.
type Declared<'a> = (&'a File, &'a Expression);

/// One instance of a block: the values of `each` or `count`. The default is that of a block with neither.
#[derive(Clone, Default)]
pub(super) struct Instance {
    /// `each.key` or `count.index`.
    pub(super) key: Option<String>,
    /// `each.value`.
    value: Option<Node>,
}

/// The files of one directory, which share their variables.
pub(super) struct Module<'a> {
    files: Vec<&'a File>,
    /// By `var` or `local`, and name.
    values: BTreeMap<(&'a str, &'a str), Declared<'a>>,
    /// The evaluated block that calls this module. Its arguments override the variables' defaults.
    call: Option<Node>,
    /// The instance that is being evaluated.
    instance: Instance,
    read_file: Beside<'a>,
    /// Bytes evaluated so far.
    bytes: usize,
    /// First place at which evaluation exceeded a limit.
    exceeded: Option<Place<'a>>,
}

impl<'a> Module<'a> {
    /// Collects the values of `files`. If a name is declared twice, the first declaration wins. If two `.tfvars` files
    /// set it, the last one wins.
    pub(super) fn new(files: Vec<&'a File>, call: Option<Node>, read_file: Beside<'a>) -> Self {
        let mut values = BTreeMap::new();
        for file in files.iter().copied().rev() {
            for block in file.body.get_blocks("variable") {
                if let (Some(name), Some(default)) = (block.labels.first(), block.body.get_attribute("default")) {
                    values.insert(("var", name.as_str()), (file, &default.value));
                }
            }
            let locals = file.body.get_blocks("locals").flat_map(|block| block.body.attributes());
            values.extend(locals.map(|local| (("local", local.key.as_str()), (file, &local.value))));
        }

        for file in files.iter().copied().filter(|file| file.name.ends_with(".tfvars")) {
            values.extend(file.body.attributes().map(|value| (("var", value.key.as_str()), (file, &value.value))));
        }
        values.retain(|(kind, name), _| *kind != "var" || call.as_ref().is_none_or(|call| call.get(name).is_none()));
        Self { files, values, call, instance: Instance::default(), read_file, bytes: 0, exceeded: None }
    }

    /// Returns the instances of a block, or `None` if its `for_each` or `count` cannot be evaluated.
    pub(super) fn instances(&mut self, file: &'a File, block: &'a Block) -> Option<Vec<Instance>> {
        let instance = |key: &str, value: Option<&Node>| Instance { key: Some(key.to_owned()), value: value.cloned() };
        if let Some(count) = block.body.get_attribute("count") {
            let count: u16 = self.evaluate(file, &count.value, 0).scalar()?.parse().ok()?;
            return Some((0..count).map(|index| instance(&index.to_string(), None)).collect());
        }

        let Some(each) = block.body.get_attribute("for_each") else { return Some(vec![Instance::default()]) };
        let each = self.evaluate(file, &each.value, 0);
        let entries: BTreeMap<&str, &Node> = match &each.value {
            Value::Scalar(_) => return None,
            Value::List(items) => items.iter().map(|item| Some((item.scalar()?, item))).collect::<Option<_>>()?,
            Value::Map(entries) => entries.iter().map(|(key, value)| (key.name.as_str(), value)).collect(),
        };
        Some(entries.into_iter().map(|(key, value)| instance(key, Some(value))).collect())
    }

    /// Returns the instance of `block` that a placeholder such as `${aws_msk_configuration.c[each.key].arn}` selects.
    pub(super) fn selected(&mut self, file: &'a File, block: &'a Block, reference: &str) -> Option<Instance> {
        let key = match reference.split(['[', ']']).nth(1)?.trim() {
            "each.key" | "count.index" => self.instance.key.clone()?,
            "each.value" => self.instance.value.as_ref()?.scalar()?.to_owned(),
            literal => literal.trim_matches('"').to_owned(),
        };
        self.instances(file, block)?.into_iter().find(|instance| instance.key.as_ref() == Some(&key))
    }

    /// Calls `evaluate` with the values of another instance.
    pub(super) fn within<T>(&mut self, instance: Instance, evaluate: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.instance, instance);
        let result = evaluate(self);
        self.instance = outer;
        result
    }

    /// Finds the resource that a placeholder such as `${aws_subnet.a.id}` refers to, if it has the type `kind`.
    pub(super) fn referenced(&self, kind: &str, value: &str) -> Option<(&'a File, &'a Block)> {
        let name = value.strip_prefix("${")?.strip_prefix(kind)?.strip_prefix('.')?.split(['.', '[', '}']).next()?;
        self.files.iter().find_map(|file| {
            file.resources().find(|resource| (resource.0, resource.1) == (kind, name)).map(|found| (*file, found.2))
        })
    }

    /// Reports an evaluation that was cut short.
    pub(super) fn finish(self, findings: &mut Findings) {
        if let Some(place) = self.exceeded {
            let message = format!(
                "this value refers to itself, is nested more than {MAX_DEPTH} levels deep, or expands to more than \
                 {MAX_BYTES} bytes"
            );
            findings.error(place, message);
        }
    }

    /// Evaluates a block into a map of its attributes and nested blocks.
    pub(super) fn block(&mut self, file: &'a File, block: &'a Block) -> Node {
        let entry = |structure: &'a Structure| {
            let (name, node) = match structure {
                Structure::Attribute(attribute) => {
                    (attribute.key.as_str().to_owned(), self.evaluate(file, &attribute.value, 0))
                }
                Structure::Block(nested) => {
                    let words =
                        [nested.ident.as_str()].into_iter().chain(nested.labels.iter().map(|label| label.as_str()));
                    (words.collect::<Vec<_>>().join(" "), self.block(file, nested))
                }
            };
            (Key { at: file.position(structure), name }, node)
        };
        Node { at: file.position(block), value: Value::Map(block.body.iter().map(entry).collect()) }
    }

    /// Evaluates a string, and finds the file and lines in which it is written.
    pub(super) fn text(&mut self, file: &'a File, expression: &'a Expression) -> Option<Text> {
        let mut file = file;
        let mut expression = expression;
        for _ in 0..MAX_DEPTH {
            let Some((declared, [])) = self.declaration(expression) else { break };
            (file, expression) = declared;
        }
        if let Some((file, text)) = self.included(file, expression, 0) {
            return Some(Text { file, text, first: 1, is_verbatim: true });
        }

        let text = self.evaluate(file, expression, 0).scalar()?.to_owned();
        let is_verbatim = matches!(expression, Expression::HeredocTemplate(_));
        let first = file.place(expression).line + usize::from(is_verbatim);
        Some(Text { file: file.name.clone(), text, first, is_verbatim })
    }

    /// Looks up `var.NAME` or `local.NAME`. Returns its declaration and the accessors that follow the name.
    fn declaration(&self, expression: &'a Expression) -> Option<(Declared<'a>, &'a [Decorated<TraversalOperator>])> {
        let (name, accessors) = reference(expression)?;
        Some((*self.values.get(&name)?, accessors))
    }

    /// Looks up an argument of the module's call, or a value of the current instance.
    fn argument(&mut self, name: (&str, &str)) -> Option<Node> {
        let node = match name {
            ("var", name) => self.call.as_ref()?.get(name)?.clone(),
            ("each", "value") => self.instance.value.clone()?,
            ("each", "key") | ("count", "index") => {
                Node { at: Position::default(), value: Value::Scalar(self.instance.key.clone()?) }
            }
            _ => return None,
        };
        self.bytes += size(&node);
        Some(node)
    }

    /// Returns path and text for a call of `file()`.
    fn included(&mut self, file: &'a File, expression: &'a Expression, depth: usize) -> Option<(String, String)> {
        let call = expression.as_func_call().filter(|call| call.name.name.as_str() == "file")?;
        let path = self.evaluate(file, call.args.get(0)?, depth + 1);
        let path = normal(&sibling_path(&file.name, &path.scalar()?.replace("${path.module}", ".")));
        let text = (self.read_file)(&path)?;
        Some((path, text))
    }

    fn evaluate(&mut self, file: &'a File, expression: &'a Expression, depth: usize) -> Node {
        if depth > MAX_DEPTH || self.bytes > MAX_BYTES {
            self.exceeded.get_or_insert(file.place(expression));
        }
        let value = if self.exceeded.is_some() { None } else { self.value(file, expression, depth + 1) };
        let node = Node { at: file.position(expression), value: value.unwrap_or_else(|| file.unknown(expression)) };
        self.bytes += VALUE_BYTES + node.scalar().map_or(0, str::len);
        node
    }

    fn value(&mut self, file: &'a File, expression: &'a Expression, depth: usize) -> Option<Value> {
        Some(match expression {
            Expression::Null(_) => Value::Scalar(String::new()),
            Expression::Bool(value) => Value::Scalar(value.value().to_string()),
            Expression::Number(value) => Value::Scalar(value.value().to_string()),
            Expression::String(value) => Value::Scalar(value.value().clone()),
            Expression::Parenthesis(inner) => self.evaluate(file, inner.inner(), depth).value,
            Expression::Array(items) => {
                Value::List(items.iter().map(|item| self.evaluate(file, item, depth)).collect())
            }
            Expression::Object(object) => {
                let mut entries = Vec::new();
                for (key, value) in object.iter() {
                    let name = match key {
                        ObjectKey::Ident(name) => name.as_str().to_owned(),
                        ObjectKey::Expression(name) => self.evaluate(file, name, depth).scalar()?.to_owned(),
                    };
                    let node = self.evaluate(file, value.expr(), depth);
                    entries.push((Key { at: node.at, name }, node));
                }
                Value::Map(entries)
            }
            Expression::StringTemplate(template) => self.template(file, template.iter(), depth)?,
            Expression::HeredocTemplate(heredoc) => self.template(file, heredoc.template.iter(), depth)?,
            Expression::Traversal(_) => {
                let (name, accessors) = reference(expression)?;
                let whole = match self.values.get(&name).copied() {
                    Some((declared_in, declared)) => self.evaluate(declared_in, declared, depth),
                    None => self.argument(name)?,
                };
                let mut node = &whole;
                for accessor in accessors {
                    let key = match accessor.value() {
                        TraversalOperator::GetAttr(name) => name.as_str().to_owned(),
                        TraversalOperator::Index(index) => self.evaluate(file, index, depth).scalar()?.to_owned(),
                        _ => return None,
                    };
                    node = node.get(&key).or_else(|| node.items().get(key.parse::<usize>().ok()?))?;
                }
                node.value.clone()
            }
            Expression::FuncCall(call) if matches!(call.name.name.as_str(), "toset" | "tomap") => {
                self.evaluate(file, call.args.get(0)?, depth).value
            }
            Expression::FuncCall(call) if call.name.name.as_str() == "join" => {
                let separator = self.evaluate(file, call.args.get(0)?, depth);
                let list = self.evaluate(file, call.args.get(1)?, depth);
                let items: Vec<&str> = list.items().iter().map(Node::scalar).collect::<Option<_>>()?;
                if items.is_empty() {
                    return None;
                }
                let separator = separator.scalar()?;
                self.bytes += separator.len() * items.len();
                Value::Scalar(items.join(if self.bytes > MAX_BYTES { "" } else { separator }))
            }
            _ => Value::Scalar(self.included(file, expression, depth)?.1),
        })
    }

    /// Evaluates a template. Unknown interpolations stay placeholders; with a directive the whole text is unknown.
    fn template(&mut self, file: &'a File, elements: impl Iterator<Item = &'a Element>, depth: usize) -> Option<Value> {
        let mut text = String::new();
        for element in elements {
            match element {
                Element::Literal(literal) => text.push_str(literal.value()),
                Element::Interpolation(interpolation) => {
                    text.push_str(self.evaluate(file, &interpolation.expr, depth).scalar()?);
                }
                Element::Directive(_) => return None,
            }
        }
        Some(Value::Scalar(text))
    }
}

/// The first two words of an expression such as `var.zones[0]`, and the accessors that follow them.
type Reference<'a> = ((&'a str, &'a str), &'a [Decorated<TraversalOperator>]);

fn reference(expression: &Expression) -> Option<Reference<'_>> {
    let Expression::Traversal(traversal) = expression else { return None };
    let (first, rest) = traversal.operators.split_first()?;
    let TraversalOperator::GetAttr(name) = first.value() else { return None };
    Some(((traversal.expr.as_variable()?.as_str(), name.as_str()), rest))
}

/// Returns the bytes that a copy of `node` counts towards [`MAX_BYTES`].
fn size(node: &Node) -> usize {
    let entries = node.entries().iter().map(|(key, value)| key.name.len() + size(value));
    VALUE_BYTES + node.scalar().map_or(0, str::len) + entries.chain(node.items().iter().map(size)).sum::<usize>()
}
