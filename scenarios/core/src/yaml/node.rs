//! YAML or JSON as a tree of nodes with source positions. Scalars stay text; each field interprets its own.

use std::borrow::Cow;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use saphyr_parser::{Event, Parser, Span};

use super::json::{self, Refusal};

/// Maximum nesting depth. Firewall rules in a Terraform plan and the schemas of Kubernetes reach about 50 levels.
pub(super) const MAX_DEPTH: usize = 128;
/// Maximum number of nodes, including keys, in a hand-written file.
const MAX_NODES: usize = 200_000;
/// Maximum number of nodes in generated YAML. A topic in the output of `kubectl get` has about 60.
const MAX_YAML_NODES: usize = 4_000_000;
/// Maximum number of nodes in generated JSON. A plan repeats each resource six times, in about 700 nodes.
const MAX_JSON_NODES: usize = 10_000_000;
/// Maximum number of nodes that the YAML parser may buffer.
const MAX_LOOK_AHEAD: usize = 1_000_000;

/// Number of keys up to which comparing all pairs is faster than building a set.
const FEW_KEYS: usize = 64;

/// Maximum number of repairs, such as tabs after colons. Each needs another parse of the file.
const MAX_TABS: usize = 1_000;
/// The parser's error for a tab after a colon.
const TAB: &str = "':' must be followed by a valid YAML whitespace";

/// The parser's error for a closing bracket in the same column as its key.
const INDENTATION: &str = "invalid indentation";
/// The parser's error for a quoted scalar that continues in the same column as its key.
const QUOTED: &str = "invalid indentation in quoted scalar";
/// Number of spaces inserted before an under-indented closing bracket. No key is indented that far.
const BRACKET_INDENT: usize = 100;

/// The non-breaking space.
const NO_BREAK: char = '\u{a0}';

/// A node of the tree.
#[derive(Clone, Debug)]
pub struct Node {
    /// Its start position.
    pub at: Position,
    /// Its value.
    pub value: Value,
}

/// The value of a node.
#[derive(Clone, Debug)]
pub enum Value {
    /// A scalar; empty for null.
    Scalar(String),
    /// `[a, b]`.
    List(Vec<Node>),
    /// `{a: b}`, in the order of the file.
    Map(Vec<(Key, Node)>),
}

/// A key of a map.
#[derive(Clone, Debug)]
pub struct Key {
    /// Its start position.
    pub at: Position,
    /// Its text.
    pub name: String,
}

/// Line and column, from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// Line, from 1.
    pub line: usize,
    /// Column, from 1.
    pub column: usize,
}

impl From<Span> for Position {
    fn from(span: Span) -> Self {
        Self { line: span.start.line().max(1), column: span.start.col() + 1 }
    }
}

impl Node {
    /// Describes the node's type, for error messages.
    pub fn kind(&self) -> &'static str {
        match &self.value {
            Value::Scalar(text) if text.is_empty() => "nothing",
            Value::Scalar(_) => "a single value",
            Value::List(_) => "a list",
            Value::Map(_) => "a map",
        }
    }

    /// Returns the entries of a map; empty for other nodes.
    pub fn entries(&self) -> &[(Key, Node)] {
        if let Value::Map(entries) = &self.value { entries } else { &[] }
    }

    /// Returns the items of a list; empty for other nodes.
    pub fn items(&self) -> &[Node] {
        if let Value::List(items) = &self.value { items } else { &[] }
    }

    /// Looks up a key in a map.
    pub fn get(&self, name: &str) -> Option<&Self> {
        self.entries().iter().find(|(key, _)| key.name == name).map(|(_, node)| node)
    }

    /// Returns the text of a scalar.
    pub fn scalar(&self) -> Option<&str> {
        if let Value::Scalar(text) = &self.value { Some(text) } else { None }
    }

    /// Looks up a scalar in a map.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.get(name).and_then(Self::scalar)
    }

    /// Collects all scalar values in this subtree.
    pub fn scalars<'a>(&'a self, into: &mut Vec<&'a str>) {
        match &self.value {
            Value::Scalar(text) => into.push(text),
            Value::List(nodes) => nodes.iter().for_each(|node| node.scalars(into)),
            Value::Map(entries) => entries.iter().for_each(|(_, node)| node.scalars(into)),
        }
    }

    /// Returns the number of nodes in this subtree.
    fn size(&self) -> usize {
        1 + match &self.value {
            Value::Scalar(_) => 0,
            Value::List(nodes) => nodes.iter().map(Self::size).sum(),
            Value::Map(entries) => entries.iter().map(|(_, node)| node.size()).sum(),
        }
    }

    /// Returns the number of levels of containers in this subtree.
    fn depth(&self) -> usize {
        match &self.value {
            Value::Scalar(_) => 0,
            Value::List(nodes) => 1 + nodes.iter().map(Self::depth).max().unwrap_or(0),
            Value::Map(entries) => 1 + entries.iter().map(|(_, node)| node.depth()).max().unwrap_or(0),
        }
    }
}

/// An error that stops parsing: its position and message.
pub(crate) type SyntaxError = (Position, String);

pub(super) fn too_deep(at: Position) -> SyntaxError {
    (at, format!("nested deeper than {MAX_DEPTH} levels"))
}

pub(super) fn too_large(at: Position, max_nodes: usize) -> SyntaxError {
    (at, format!("more than {max_nodes} values"))
}

/// The origin of a file, which decides how large it may be.
#[derive(Clone, Copy)]
enum Origin {
    HandWritten,
    /// It may list every topic of a cluster, or every resource of an account.
    Generated,
}

/// Parses the single document in `text`. `what` names its content for error messages, such as `scenario`.
pub(super) fn read(text: &str, what: &str) -> Result<Node, SyntaxError> {
    only_document(build(text, Origin::HandWritten)?, what)
}

/// Like [`read`], for a scenario.
pub(super) fn read_scenario(text: &str) -> Result<Node, SyntaxError> {
    let has_census = text.lines().any(|line| line.starts_with("census:")) || text.contains("\"census\"");
    only_document(build(text, if has_census { Origin::Generated } else { Origin::HandWritten })?, "scenario")
}

fn only_document(Builder { documents, second, .. }: Builder, what: &str) -> Result<Node, SyntaxError> {
    if let Some(at) = second {
        return Err((at, format!("a second document begins here; a {what} file holds one")));
    }
    let missing = || (Position { line: 1, column: 1 }, format!("the file is empty; expected a {what}"));
    documents.into_iter().next().ok_or_else(missing)
}

/// Parses all documents in another tool's file. For duplicate keys the last one wins, as in the tools that allow them.
pub fn documents(text: &str) -> Result<Vec<Node>, SyntaxError> {
    let mut documents = build(text, Origin::Generated)?.documents;
    documents.iter_mut().for_each(keep_last_keys);
    Ok(documents)
}

fn keep_last_keys(node: &mut Node) {
    match &mut node.value {
        Value::Scalar(_) => {}
        Value::List(items) => items.iter_mut().for_each(keep_last_keys),
        Value::Map(entries) => {
            // Duplicates are rare, so keys are copied only if there is one.
            let is_repeated = |index: usize| entries[..index].iter().any(|(key, _)| key.name == entries[index].0.name);
            if entries.len() > FEW_KEYS || (1..entries.len()).any(is_repeated) {
                let mut seen = BTreeSet::new();
                entries.reverse();
                entries.retain(|(key, _)| seen.insert(key.name.clone()));
                entries.reverse();
            }
            entries.iter_mut().for_each(|(_, node)| keep_last_keys(node));
        }
    }
}

/// Returns a boolean in lower case, and any other text as it is.
pub(super) fn canonical(text: &str) -> &str {
    match text {
        "True" | "TRUE" => "true",
        "False" | "FALSE" => "false",
        text => text,
    }
}

fn build(text: &str, origin: Origin) -> Result<Builder, SyntaxError> {
    let Some(plain) = json::without_comments(text) else { return build_plain(text, origin) };
    build_plain(&plain, origin).or_else(|error| {
        // The slashes may have been part of a value without quotes, as in `[a, //share]`.
        let built = build_plain(text, origin).ok();
        built.filter(|built| !built.documents.iter().any(json::has_comment_in_key)).ok_or(error)
    })
}

fn build_plain(text: &str, origin: Origin) -> Result<Builder, SyntaxError> {
    let (max_json, max_yaml) = match origin {
        Origin::HandWritten => (MAX_NODES, MAX_NODES),
        // The limit grows with the text, so that the aliases of a small file still cannot fill the memory.
        Origin::Generated => (MAX_JSON_NODES, (text.len() / 2).clamp(MAX_NODES, MAX_YAML_NODES)),
    };
    let json_error = match json::documents(text, max_json) {
        Ok(documents) => {
            return Ok(Builder { second: documents.get(1).map(|node| node.at), documents, ..Builder::default() });
        }
        Err(Refusal::Final(error)) => return Err(error),
        Err(Refusal::MaybeYaml(error)) => error,
    };

    let built = check_look_ahead(text, max_yaml).and_then(|()| build_repaired(text, max_yaml));
    built.map_err(|error| json_error.unwrap_or(error))
}

/// Rejects a `{...}` or `[...]` with too many values. The parser buffers all its tokens before the first event, in case
/// it is a key, and that takes a hundred times the size of the text.
fn check_look_ahead(text: &str, max_nodes: usize) -> Result<(), SyntaxError> {
    let starts_value = |c: char| matches!(c, ',' | ':' | '[' | '{');
    let max_ahead = max_nodes.min(MAX_LOOK_AHEAD);
    if text.matches(starts_value).nth(max_ahead).is_none() {
        return Ok(());
    }
    let (ahead, line) = (Cell::new(0), Cell::new(1));
    let characters = text.chars().take_while(|c| {
        ahead.set(ahead.get() + usize::from(starts_value(*c)));
        line.set(line.get() + usize::from(*c == '\n'));
        ahead.get() <= max_ahead
    });
    // A node has at most two events, and a document two more, so the builder stops within this many.
    for event in Parser::new_from_iter(characters).take(4 * max_nodes) {
        if ahead.take() > max_ahead {
            return Err(too_large(Position { line: line.get(), column: 1 }, max_ahead));
        }
        if event.is_err() {
            break;
        }
    }
    Ok(())
}

fn build_repaired(text: &str, max_nodes: usize) -> Result<Builder, SyntaxError> {
    let mut text = Cow::Borrowed(text);
    for _ in 0..MAX_TABS {
        match build_strict(&text, max_nodes) {
            Err((at, message)) if message.ends_with(TAB) => match without_tab_before(&text, at) {
                Some(better) => text = Cow::Owned(better),
                None => return Err((at, message)),
            },
            Err((at, message)) if message.ends_with(INDENTATION) => match indent_bracket(&text, at) {
                Some(better) => text = Cow::Owned(better),
                None => return Err((at, message)),
            },
            Err((at, message)) if message.ends_with(QUOTED) => match indent_quoted_bracket(&text, at) {
                Some(better) => text = Cow::Owned(better),
                None => return Err((at, message)),
            },
            // Text copied from a web page may contain non-breaking spaces, which are not whitespace in YAML.
            Err(_) if text.contains(NO_BREAK) => text = Cow::Owned(text.replace(NO_BREAK, " ")),
            built => return built,
        }
    }
    build_strict(&text, max_nodes)
}

/// Replaces the tabs before `at` with spaces, which preserves positions. YAML allows a tab after a colon, but the
/// parser rejects it.
fn without_tab_before(text: &str, at: Position) -> Option<String> {
    let start: usize = text.split_inclusive('\n').take(at.line - 1).map(str::len).sum();
    let column = text[start..].char_indices().nth(at.column - 1).map(|(column, _)| start + column)?;
    let before = text[..column].trim_end_matches('\t');
    (before.len() < column).then(|| format!("{before}{}{}", " ".repeat(column - before.len()), &text[column..]))
}

/// Indents a closing bracket at the start of line `at`. YAML requires that indentation, but few parsers enforce it.
fn indent_bracket(text: &str, at: Position) -> Option<String> {
    let start: usize = text.split_inclusive('\n').take(at.line - 1).map(str::len).sum();
    let line = text[start..].lines().next()?;
    let indentation = line.len() - line.trim_start().len();
    let closes = line.trim_start().starts_with([']', '}']) && indentation < BRACKET_INDENT;
    closes.then(|| format!("{}{}{}", &text[..start], " ".repeat(BRACKET_INDENT), &text[start..]))
}

/// Like [`indent_bracket`], for the bracket that closes single-quoted JSON, as in Kubernetes annotations. The JSON
/// starts on line `at`.
fn indent_quoted_bracket(text: &str, at: Position) -> Option<String> {
    let closing = text.lines().skip(at.line).position(|line| line.contains('\''))?;
    indent_bracket(text, Position { line: at.line + closing + 1, column: 1 })
}

fn build_strict(text: &str, max_nodes: usize) -> Result<Builder, SyntaxError> {
    let mut builder = Builder { max_nodes, ..Builder::default() };
    let mut parser = Parser::new_from_str(text);
    while let Some(event) = parser.next_event() {
        let (event, span) = event.map_err(|error| {
            let at = Position { line: error.marker().line().max(1), column: error.marker().col() + 1 };
            (at, format!("not valid YAML: {}", error.info()))
        })?;
        builder.take(event, span.into())?;
    }
    Ok(builder)
}

/// Builds trees from parser events, with a stack of open containers.
#[derive(Default)]
struct Builder {
    open: Vec<Open>,
    documents: Vec<Node>,
    /// Start of the second document, if any.
    second: Option<Position>,
    nodes: usize,
    max_nodes: usize,
    /// Anchored nodes, by the parser's anchor id.
    anchors: BTreeMap<usize, Node>,
}

struct Open {
    at: Position,
    /// Anchor id; 0 means none.
    anchor: usize,
    items: Items,
}

enum Items {
    List(Vec<Node>),
    Map { entries: Vec<(Key, Node)>, key: Option<Key> },
}

impl Builder {
    fn take(&mut self, event: Event<'_>, at: Position) -> Result<(), SyntaxError> {
        match event {
            Event::Scalar(text, style, anchor, _) => {
                // An unquoted null is empty, like an absent value.
                let plain = style == saphyr_parser::ScalarStyle::Plain;
                let text = if plain && matches!(&*text, "~" | "null") { String::new() } else { text.into_owned() };
                self.finish(Node { at, value: Value::Scalar(text) }, anchor)
            }
            Event::SequenceStart(anchor, _) => self.open(at, anchor, Items::List(Vec::new())),
            Event::MappingStart(anchor, _) => self.open(at, anchor, Items::Map { entries: Vec::new(), key: None }),
            Event::SequenceEnd | Event::MappingEnd => self.close(),
            Event::Alias(anchor) => {
                let Some(node) = self.anchors.get(&anchor).cloned() else {
                    return Err((at, "an alias cannot be used inside its own anchor".to_owned()));
                };
                // Nested aliases grow exponentially, so copies count towards the limit.
                self.nodes += node.size();
                if self.open.len() + node.depth() > MAX_DEPTH {
                    return Err(too_deep(at));
                }
                self.place(Node { at, ..node })
            }
            Event::DocumentStart(_) if !self.documents.is_empty() => {
                self.second.get_or_insert(at);
                Ok(())
            }
            Event::DocumentStart(_) | Event::DocumentEnd | Event::StreamStart | Event::StreamEnd | Event::Nothing => {
                Ok(())
            }
        }
    }

    fn open(&mut self, at: Position, anchor: usize, items: Items) -> Result<(), SyntaxError> {
        if self.open.len() >= MAX_DEPTH {
            return Err(too_deep(at));
        }
        self.open.push(Open { at, anchor, items });
        Ok(())
    }

    fn close(&mut self) -> Result<(), SyntaxError> {
        let Some(Open { at, anchor, items }) = self.open.pop() else { return Ok(()) };
        let value = match items {
            Items::List(nodes) => Value::List(nodes),
            Items::Map { entries, .. } => Value::Map(merge(entries)),
        };
        self.finish(Node { at, value }, anchor)
    }

    fn finish(&mut self, node: Node, anchor: usize) -> Result<(), SyntaxError> {
        if anchor > 0 {
            // Each of many nested anchors copies everything below it. Only the outermost copy is free.
            if self.open.iter().any(|open| open.anchor > 0) {
                self.nodes += node.size();
            }
            self.anchors.insert(anchor, node.clone());
        }
        self.place(node)
    }

    fn place(&mut self, node: Node) -> Result<(), SyntaxError> {
        self.nodes += 1;
        if self.nodes > self.max_nodes {
            return Err(too_large(node.at, self.max_nodes));
        }
        let Some(open) = self.open.last_mut() else {
            self.documents.push(node);
            return Ok(());
        };
        match &mut open.items {
            Items::List(nodes) => nodes.push(node),
            Items::Map { entries, key } => match (key.take(), node.value) {
                (Some(key), value) => entries.push((key, Node { at: node.at, value })),
                (None, Value::Scalar(name)) => *key = Some(Key { at: node.at, name }),
                (None, _) => return Err((node.at, "a key must be a single word".to_owned())),
            },
        }
        Ok(())
    }
}

/// Applies merge keys: `<<: *defaults` adds the entries of one or more maps, unless the key is already present.
fn merge(entries: Vec<(Key, Node)>) -> Vec<(Key, Node)> {
    let (merged, mut own): (Vec<_>, Vec<_>) = entries.into_iter().partition(|(key, _)| key.name == "<<");
    if merged.is_empty() {
        return own;
    }

    let mut names: BTreeSet<String> = own.iter().map(|(key, _)| key.name.clone()).collect();
    for (_, node) in merged {
        let maps = if let Value::List(maps) = node.value { maps } else { vec![node] };
        for (key, node) in maps.iter().flat_map(Node::entries) {
            if names.insert(key.name.clone()) {
                own.push((key.clone(), node.clone()));
            }
        }
    }
    own
}

#[test]
fn aliases_resolve_to_their_targets() {
    let text = "a: &a {x: 1, y: [2]}\nb: {<<: *a, x: 3}\nc: *a\n---\nd: 1\n";
    let documents = documents(text).expect("valid");
    assert_eq!(documents.len(), 2);
    let text = |map: &str, key: &str| documents[0].get(map).and_then(|node| node.text(key)).map(str::to_owned);
    assert_eq!([text("b", "x"), text("c", "x")], [Some("3".to_owned()), Some("1".to_owned())]);
    assert!(documents[0].get("b").is_some_and(|node| node.get("y").is_some()));
    let laughs: String =
        (1..9).map(|n| format!("a{n}: &a{n} [{}]\n", vec![format!("*a{}", n - 1); 9].join(","))).collect();
    let error = read(&format!("a0: &a0 ha\n{laughs}"), "test").unwrap_err();
    assert!(error.1.starts_with("more than"), "{error:?}");
}
