//! Helpers for reading YAML or JSON resources and reporting on their fields.

use std::borrow::Cow;

use faultline_scenario::nearest::{after_hint, nearest};
use faultline_scenario::yaml::node::{self, Node, Position, Value};
use faultline_types::time::Span;

use super::action::{Refusal, ToolAction};
use super::step::{Hit, Remark, Severity, Step, Verdict};
use super::timeline::Effect;
use super::{Given, Problem};

/// A file of resources, with the steps and faults found in it so far.
pub(super) struct Source<'a> {
    lines: Vec<&'a str>,
    pub steps: Vec<Step>,
    pub hits: Vec<Hit>,
    /// Whether the caller knows when objects are deleted, so that a missing `duration` needs no warning.
    pub tracks_deletion: bool,
}

/// Parses all documents of a file.
pub(super) fn documents(text: &str) -> Result<Vec<Node>, Problem> {
    node::documents(text).map_err(|(at, text)| Problem { line: at.line, text })
}

/// Removes artefacts of copying: a Markdown code fence, and `//` comments in front of JSON. Line numbers are preserved.
pub fn without_copy_artefacts(text: &str) -> Cow<'_, str> {
    let first = text.trim_start();
    let is_commented = first.starts_with("//") && text.lines().any(|line| line.starts_with(['{', '[']));
    if !first.starts_with("```") && !is_commented {
        return Cow::Borrowed(text);
    }
    let mut fences = 0;
    let mut begun = false;
    let kept = text.lines().map(|line| {
        fences += usize::from(line.starts_with("```"));
        begun |= !line.trim().is_empty() && !line.starts_with(['`', '/']);
        let is_content = fences < 2 && !line.starts_with("```") && (begun || !line.starts_with("//"));
        if is_content { line } else { "" }
    });
    Cow::Owned(kept.collect::<Vec<_>>().join("\n"))
}

#[test]
fn code_fences_and_leading_comments_are_removed() {
    assert_eq!(without_copy_artefacts("```yaml\na: 1\n```\nmore"), "\na: 1\n\n");
    assert_eq!(without_copy_artefacts("// today\n[1]\n// end"), "\n[1]\n// end");
    assert_eq!(without_copy_artefacts("a: 1\n```\n"), "a: 1\n```\n");
}

/// Substitutes template values such as `{{ .Values.latency }}`, matched by their full name or its last component.
pub(super) fn filled(text: &str, given: &Given) -> String {
    if !text.contains("{{") {
        return text.to_owned();
    }
    let mut filled = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, behind)) = rest.split_once("{{") {
        let Some((inner, after)) = behind.split_once("}}") else { break };
        let name = inner.trim().trim_matches('-').trim();
        let last = name.split('|').next().unwrap_or_default().trim().rsplit('.').next().unwrap_or_default();
        filled.push_str(before);
        match given.values.get(name).or_else(|| given.values.get(last)) {
            Some(value) => filled.push_str(value),
            None => filled.push_str(&format!("${last}")),
        }
        rest = after;
    }
    filled.push_str(rest);
    filled
}

impl<'a> Source<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { lines: text.lines().collect(), steps: Vec::new(), hits: Vec::new(), tracks_deletion: false }
    }

    /// Whether the value at `at` is quoted. A strict parser does not accept an unquoted number as a string.
    pub(super) fn is_quoted(&self, at: Position) -> bool {
        let line = self.lines.get(at.line.saturating_sub(1));
        line.and_then(|line| line.chars().nth(at.column.saturating_sub(1))).is_some_and(|c| "\"'|>".contains(c))
    }

    /// Adds a remark about a line.
    pub(super) fn remark(&mut self, at: Position, severity: Severity, text: impl Into<String>) {
        let remark = Remark { severity, text: text.into() };
        let words = super::shortened(self.lines.get(at.line.saturating_sub(1)).copied().unwrap_or_default());
        self.steps.push(Step { line: at.line, words, verdict: Verdict::Aside, remarks: vec![remark] });
    }

    pub(super) fn wrong(&mut self, at: Position, text: impl Into<String>) {
        self.remark(at, Severity::Error, text);
    }

    /// Reports a limit that leaves the experiment incomplete.
    pub(super) fn give_up(&mut self, at: Position, what: impl std::fmt::Display) {
        self.wrong(at, faultline_scenario::limits::reached(what));
    }

    pub(super) fn warn(&mut self, at: Position, text: impl Into<String>) {
        self.remark(at, Severity::Warning, text);
    }

    /// Records the outcome of importing a resource.
    pub(super) fn step(&mut self, at: Position, words: impl Into<String>, verdict: Verdict) {
        let words = super::shortened(&words.into());
        // Its faults were recorded just before.
        self.hits.iter_mut().rev().take_while(|hit| hit.words.is_empty()).for_each(|hit| hit.words.clone_from(&words));
        self.steps.push(Step { line: at.line, words, verdict, remarks: Vec::new() });
    }

    /// Records the faults of the action at `place`.
    pub(super) fn inject(&mut self, place: Position, action: &ToolAction, at: Span, until: Option<Span>) {
        for Effect { fault, whom: selector, toward } in action.effects.iter().cloned() {
            self.hits.push(Hit { line: place.line, words: String::new(), at, until, fault, whom: selector, toward });
        }
    }

    /// Records the outcome of importing an action, with its remarks.
    pub(super) fn outcome(&mut self, at: Position, words: String, action: Result<ToolAction, Refusal>) {
        let (remarks, verdict) = match action {
            Ok(action) => (action.remarks, Verdict::imported(&action.differences)),
            Err(refusal) => (Vec::from_iter(refusal.remark()), Verdict::Refused(refusal.text)),
        };
        remarks.into_iter().for_each(|remark| self.remark(at, remark.severity, remark.text));
        self.step(at, words, verdict);
    }

    /// Records a resource that injects nothing. An unknown kind in the tool's own API `group` is an error.
    pub(super) fn other_kind(&mut self, object: &Node, group: &str, kind: &str, known: &[&str]) {
        let at = object.get("kind").map_or(object.at, |kind| kind.at);
        if object.text("apiVersion").is_some_and(|version| version.starts_with(group)) && !known.contains(&kind) {
            let hint = faultline_scenario::nearest::hint(kind, known.iter().copied());
            self.wrong(
                at,
                format!("`kind: {kind}` is not valid{} {}", after_hint(&hint, "expected one of"), known.join(", ")),
            );
        }
        self.step(at, kind, Verdict::Aside);
    }

    /// Reports unknown fields, with the nearest known name.
    pub(super) fn only(&mut self, node: &Node, known: &[&str], what: &str) {
        for (key, _) in node.entries() {
            if known.contains(&key.name.as_str()) {
                continue;
            }
            let hint = nearest(&key.name, known.iter().copied());
            let hint = hint.map(|near| format!("; did you mean `{near}`?")).unwrap_or_default();
            self.wrong(key.at, format!("{what} has no field `{}`{hint}", key.name));
        }
    }

    /// Returns a string field. Reports an unquoted number, which the API server rejects.
    pub(super) fn text<'n>(&mut self, node: &'n Node, name: &str) -> Option<&'n str> {
        let value = node.get(name)?;
        let Some(text) = value.scalar().filter(|text| !text.is_empty()) else {
            self.wrong(value.at, format!("`{name}`: expected a string, found {}", value.kind()));
            return None;
        };
        let is_number = super::units::is_number(text) || matches!(text, "true" | "false");
        if is_number && !self.is_quoted(value.at) {
            self.wrong(value.at, format!("`{name}` must be a string: write `{name}: \"{text}\"`"));
        }
        Some(text)
    }

    /// Parses a field with `read`. If that fails, reports what is `expected`.
    pub(super) fn value<T>(
        &mut self,
        node: &Node,
        name: &str,
        expected: &str,
        read: impl Fn(&str) -> Option<T>,
    ) -> Option<T> {
        let value = node.get(name)?;
        let found = value.scalar().and_then(&read);
        if found.is_none() {
            let text = match value.scalar() {
                Some(text) if text.contains('$') => {
                    format!(
                        "`{name}`: the value of `{text}` is unknown; set it with `--set {}=VALUE`",
                        super::netem::variable(text)
                    )
                }
                Some(text) => format!("`{name}: {text}` is not valid; expected {expected}"),
                None => format!("`{name}`: expected {expected}, found {}", value.kind()),
            };
            self.wrong(value.at, text);
        }
        found
    }
}

/// Returns the scalars of a list, or a single scalar as a list of one.
pub(super) fn list(node: Option<&Node>) -> Vec<&str> {
    match node.map(|node| &node.value) {
        Some(Value::List(nodes)) => nodes.iter().filter_map(Node::scalar).collect(),
        Some(Value::Scalar(text)) if !text.is_empty() => vec![text],
        _ => Vec::new(),
    }
}

/// Returns the items of a list.
pub(super) fn items(node: Option<&Node>) -> &[Node] {
    node.map_or(&[], Node::items)
}
