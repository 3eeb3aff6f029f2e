//! YAML as a tree in which everything has a position. Scalars stay text: what they mean is for the field to say.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use saphyr_parser::{Event, Parser, Span};

/// Deepest nesting; scenario files need six.
const MAX_DEPTH: usize = 32;
/// Most nodes of a file.
const MAX_NODES: usize = 200_000;

/// Most tabs after colons; each costs another look at the file.
const MAX_TABS: usize = 1_000;
/// What the parser says of such a tab.
const TAB: &str = "':' must be followed by a valid YAML whitespace";

/// What the parser says of a bracket that closes a list on the column of its key.
const INDENTATION: &str = "invalid indentation";
/// The same of a text in quotes that goes on there.
const QUOTED: &str = "invalid indentation in quoted scalar";
/// How far such a bracket is moved: further than any key stands.
const ROOM: usize = 100;

/// The blank at which no line is broken.
const NO_BREAK: char = '\u{a0}';

/// A node of the tree.
#[derive(Clone, Debug)]
pub struct Node {
    /// Where it begins.
    pub at: Position,
    /// What it is.
    pub value: Value,
}

/// What a node holds.
#[derive(Clone, Debug)]
pub enum Value {
    /// A word, a number, a text; empty for nothing.
    Scalar(String),
    /// `[a, b]`.
    List(Vec<Node>),
    /// `{a: b}`, in the order of the file.
    Map(Vec<(Key, Node)>),
}

/// A key of a map.
#[derive(Clone, Debug)]
pub struct Key {
    /// Where it begins.
    pub at: Position,
    /// The word.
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
    /// What kind of node it is, for messages.
    pub fn kind(&self) -> &'static str {
        match &self.value {
            Value::Scalar(text) if text.is_empty() => "nothing",
            Value::Scalar(_) => "a single value",
            Value::List(_) => "a list",
            Value::Map(_) => "a map",
        }
    }

    /// The entries of a map; none if it is none.
    pub fn entries(&self) -> &[(Key, Node)] {
        if let Value::Map(entries) = &self.value { entries } else { &[] }
    }

    /// The items of a list; none if it is none.
    pub fn items(&self) -> &[Node] {
        if let Value::List(items) = &self.value { items } else { &[] }
    }

    /// What a map holds under a key.
    pub fn get(&self, name: &str) -> Option<&Self> {
        self.entries().iter().find(|(key, _)| key.name == name).map(|(_, node)| node)
    }

    /// A single value's text.
    pub fn scalar(&self) -> Option<&str> {
        if let Value::Scalar(text) = &self.value { Some(text) } else { None }
    }

    /// The text that a map holds under a key.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.get(name).and_then(Self::scalar)
    }

    /// All single values in it.
    pub fn scalars<'a>(&'a self, into: &mut Vec<&'a str>) {
        match &self.value {
            Value::Scalar(text) => into.push(text),
            Value::List(nodes) => nodes.iter().for_each(|node| node.scalars(into)),
            Value::Map(entries) => entries.iter().for_each(|(_, node)| node.scalars(into)),
        }
    }

    /// How many values it is made of.
    fn size(&self) -> usize {
        1 + match &self.value {
            Value::Scalar(_) => 0,
            Value::List(nodes) => nodes.iter().map(Self::size).sum(),
            Value::Map(entries) => entries.iter().map(|(_, node)| node.size()).sum(),
        }
    }
}

/// What stops the reading of a file.
pub(crate) type SyntaxError = (Position, String);

/// Reads the one document of `text`, which holds `what`, such as `scenario`.
pub(super) fn read(text: &str, what: &str) -> Result<Node, SyntaxError> {
    let Builder { documents, second, .. } = build(text)?;
    if let Some(at) = second {
        return Err((at, format!("a second document begins here; a {what} file holds one")));
    }
    let missing = || (Position { line: 1, column: 1 }, format!("the file is empty; expected a {what}"));
    documents.into_iter().next().ok_or_else(missing)
}

/// Reads all documents of a file of another tool. Of a key that stands twice the last one counts, as for those of them that allow it.
pub fn documents(text: &str) -> Result<Vec<Node>, SyntaxError> {
    let mut documents = build(text)?.documents;
    documents.iter_mut().for_each(keep_last_keys);
    Ok(documents)
}

fn keep_last_keys(node: &mut Node) {
    match &mut node.value {
        Value::Scalar(_) => {}
        Value::List(items) => items.iter_mut().for_each(keep_last_keys),
        Value::Map(entries) => {
            let mut seen = BTreeSet::new();
            entries.reverse();
            entries.retain(|(key, _)| seen.insert(key.name.clone()));
            entries.reverse();
            entries.iter_mut().for_each(|(_, node)| keep_last_keys(node));
        }
    }
}

fn build(text: &str) -> Result<Builder, SyntaxError> {
    let mut text = Cow::Borrowed(text);
    for _ in 0..MAX_TABS {
        match build_as_it_is(&text) {
            Err((at, message)) if message.ends_with(TAB) => match without_tab_before(&text, at) {
                Some(better) => text = Cow::Owned(better),
                None => return Err((at, message)),
            },
            Err((at, message)) if message.ends_with(INDENTATION) => match with_room_before(&text, at) {
                Some(better) => text = Cow::Owned(better),
                None => return Err((at, message)),
            },
            Err((at, message)) if message.ends_with(QUOTED) => match with_room_in_quotes(&text, at) {
                Some(better) => text = Cow::Owned(better),
                None => return Err((at, message)),
            },
            // Texts that were copied from a page have blanks that are none for YAML.
            Err(_) if text.contains(NO_BREAK) => text = Cow::Owned(text.replace(NO_BREAK, " ")),
            built => return built,
        }
    }
    build_as_it_is(&text)
}

/// The parser refuses a tab between a colon and a word, which YAML allows: the text with blanks in place of the tabs before
/// `at`, which moves nothing.
fn without_tab_before(text: &str, at: Position) -> Option<String> {
    let start: usize = text.split_inclusive('\n').take(at.line - 1).map(str::len).sum();
    let column = text[start..].char_indices().nth(at.column - 1).map(|(column, _)| start + column)?;
    let before = text[..column].trim_end_matches('\t');
    (before.len() < column).then(|| format!("{before}{}{}", " ".repeat(column - before.len()), &text[column..]))
}

/// The text with a bracket moved to the right that begins the line `at`. YAML asks for that, and hardly any reader does.
fn with_room_before(text: &str, at: Position) -> Option<String> {
    let start: usize = text.split_inclusive('\n').take(at.line - 1).map(str::len).sum();
    let line = text[start..].lines().next()?;
    let indentation = line.len() - line.trim_start().len();
    let closes = line.trim_start().starts_with([']', '}']) && indentation < ROOM;
    closes.then(|| format!("{}{}{}", &text[..start], " ".repeat(ROOM), &text[start..]))
}

/// The same of the bracket that closes JSON in the single quotes which begin on the line `at`, as annotations of Kubernetes have it.
fn with_room_in_quotes(text: &str, at: Position) -> Option<String> {
    let closing = text.lines().skip(at.line).position(|line| line.contains('\''))?;
    with_room_before(text, Position { line: at.line + closing + 1, column: 1 })
}

fn build_as_it_is(text: &str) -> Result<Builder, SyntaxError> {
    let mut builder = Builder::default();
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

/// Puts events together. Containers that are still open stand on a stack.
#[derive(Default)]
struct Builder {
    open: Vec<Open>,
    documents: Vec<Node>,
    /// Where a second document begins.
    second: Option<Position>,
    nodes: usize,
    /// What `*name` stands for, by the parser's number of `&name`.
    anchors: BTreeMap<usize, Node>,
}

struct Open {
    at: Position,
    /// 0 is none.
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
                // An unquoted null is nothing, as an absent value is.
                let plain = style == saphyr_parser::ScalarStyle::Plain;
                let text = if plain && matches!(&*text, "~" | "null") { String::new() } else { text.into_owned() };
                self.finish(Node { at, value: Value::Scalar(text) }, anchor)
            }
            Event::SequenceStart(anchor, _) => self.open(at, anchor, Items::List(Vec::new())),
            Event::MappingStart(anchor, _) => self.open(at, anchor, Items::Map { entries: Vec::new(), key: None }),
            Event::SequenceEnd | Event::MappingEnd => self.close(),
            Event::Alias(anchor) => {
                let Some(node) = self.anchors.get(&anchor).cloned() else {
                    return Err((at, "the alias stands inside of what it names".to_owned()));
                };
                // Aliases of aliases grow without bound, so the copies count.
                self.nodes += node.size();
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
            return Err((at, format!("nested deeper than {MAX_DEPTH} levels")));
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
            self.anchors.insert(anchor, node.clone());
        }
        self.place(node)
    }

    fn place(&mut self, node: Node) -> Result<(), SyntaxError> {
        self.nodes += 1;
        if self.nodes > MAX_NODES {
            return Err((node.at, format!("more than {MAX_NODES} values")));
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

/// Carries out the merge key: `<<: *defaults` adds the entries of another map, or of several, that the map has not itself.
fn merge(entries: Vec<(Key, Node)>) -> Vec<(Key, Node)> {
    let (merged, mut own): (Vec<_>, Vec<_>) = entries.into_iter().partition(|(key, _)| key.name == "<<");
    for (_, node) in merged {
        let maps = if let Value::List(maps) = node.value { maps } else { vec![node] };
        for (key, node) in maps.iter().flat_map(Node::entries) {
            if !own.iter().any(|(other, _)| other.name == key.name) {
                own.push((key.clone(), node.clone()));
            }
        }
    }
    own
}

#[test]
fn aliases_stand_for_what_they_name() {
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
