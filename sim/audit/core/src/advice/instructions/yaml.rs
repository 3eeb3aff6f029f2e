//! Edits YAML in place, so that the rest of the file keeps its layout and comments.

use std::ops::Range;

use faultline_scenario::yaml::node::{self, Key, Node, Position, Value};

use super::draft::{Draft, indentation, is_comment, with_value};

pub(super) fn find<'a>(node: &'a Node, path: &[&str]) -> Option<&'a Node> {
    path.iter().try_fold(node, |node, name| node.get(name))
}

fn key<'a>(node: &'a Node, path: &[&str]) -> Option<&'a Key> {
    let (last, parents) = path.split_last()?;
    find(node, parents)?.entries().iter().map(|(key, _)| key).find(|key| key.name == *last)
}

impl Draft<'_> {
    /// Returns its documents, with the items of a Kubernetes list in place of the list. A template has none.
    pub(super) fn objects(&self) -> Vec<Node> {
        if !self.file.is_yaml {
            return Vec::new();
        }

        let mut objects = Vec::new();
        for document in node::documents(&self.text()).unwrap_or_default() {
            match document.get("items") {
                Some(list) => objects.extend_from_slice(list.items()),
                None => objects.push(document),
            }
        }
        objects
    }

    /// Returns the lines of the entry at `path`; none if it is missing.
    pub(super) fn extent(&self, object: &Node, path: &[&str]) -> Range<usize> {
        let Some(Key { at, .. }) = key(object, path) else { return 1..1 };
        let is_inside = |line: &str| {
            let depth = indentation(line) + usize::from(line.trim_start().starts_with("- "));
            depth >= at.column || line.trim().is_empty() || is_comment(line)
        };
        let end = self.numbers().end;
        at.line..(at.line + 1..end).find(|number| !is_inside(self.line(*number))).unwrap_or(end)
    }

    fn split(&self, at: Position) -> Option<(&str, &str)> {
        let line = self.line(at.line);
        Some(line.split_at(line.char_indices().nth(at.column - 1)?.0))
    }

    /// Sets the value at `path`, and creates missing maps. Returns `None` if the layout does not allow it. The
    /// positions of `object` and of later objects are outdated afterwards.
    pub(super) fn set_yaml(&mut self, object: &Node, path: &[&str], value: &str) -> Option<()> {
        let (depth, node) = (0..=path.len()).rev().find_map(|depth| Some((depth, find(object, &path[..depth])?)))?;
        let nested = |path: &[&str]| path.iter().rfold(value.to_owned(), |inner, key| format!("{{{key}: {inner}}}"));
        if let Some((first, _)) = node.entries().first() {
            let entry = format!("{}: {}", path.get(depth)?, nested(&path[depth + 1..]));
            let (before, after) = self.split(first.at)?;
            let is_flow = before.trim_end().ends_with(['{', ',']) || self.split(node.at)?.1.starts_with('{');
            let separator = if is_flow { ", ".to_owned() } else { format!("\n{}", " ".repeat(first.at.column - 1)) };
            return self.replace(first.at.line, &format!("{before}{entry}{separator}{after}"));
        }

        let key = key(object, &path[..depth])?;
        let (before, entry) = self.split(key.at)?;
        let (name, old) = entry.split_once(':')?;
        let old = old.trim_start();

        let empty = ["{}", "[]", "\"\"", "''", "null", "~"].iter().find_map(|empty| old.strip_prefix(empty));
        let is_null = node.scalar() == Some("") && (old.is_empty() || old.starts_with('#'));
        let after_empty = if is_null { Some("") } else { empty };
        let entry = match (after_empty, &node.value) {
            (Some(rest), _) => format!("{name}: {}{rest}", nested(&path[depth..])),
            (None, Value::Scalar(_)) if depth == path.len() && !old.starts_with(['|', '>', '&']) => {
                with_value(entry, &key.name, value)?
            }
            _ => return None,
        };
        self.replace(key.at.line, &format!("{before}{entry}"))
    }

    /// Adds an item to the list at `path`.
    pub(super) fn add_item(&mut self, object: &Node, path: &[&str], item: &str) -> Option<()> {
        let Some(first) = find(object, path).and_then(|list| list.items().first()) else {
            return self.set_yaml(object, path, &format!("[{item}]"));
        };
        let (before, after) = self.split(first.at)?;
        match before.trim() {
            "-" => self.insert(first.at.line, &format!("- {item}")),
            open if open.ends_with('[') => self.replace(first.at.line, &format!("{before}{item}, {after}")),
            _ => None,
        }
    }

    /// Adds a line to the text at `path`.
    pub(super) fn add_text(&mut self, object: &Node, path: &[&str], line: &str) -> Option<()> {
        if find(object, path).is_none_or(|text| text.scalar() == Some("")) {
            return self.set_yaml(object, path, &format!("\"{line}\""));
        }

        let at = key(object, path)?.at;
        let (before, entry) = self.split(at)?;
        let (name, old) = entry.split_once(':')?;
        if let Some(rest) = old.trim_start().strip_prefix('"') {
            return self.replace(at.line, &format!("{before}{name}: \"{line}\\n{rest}"));
        }

        // Of the other styles, only a literal block keeps a line break.
        if !old.trim_start().starts_with('|') {
            return None;
        }
        let first = self.extent(object, path).skip(1).find(|number| !self.line(*number).trim().is_empty());
        self.insert(first?, line)
    }
}
