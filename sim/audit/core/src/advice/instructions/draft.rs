//! A working copy of a user's file. Several changes to one line become one edit.

use std::ops::Range;

use super::{Edit, InputFile, Kind, Origin};

/// A line of a working copy.
#[derive(Clone)]
struct Line {
    /// Number of the original line that it replaces; `None` if it is appended.
    origin: Option<usize>,
    text: String,
}

/// A file with the changes so far. Lines are numbered from 1, as they are now.
#[derive(Clone)]
pub(super) struct Draft<'a> {
    pub(super) name: &'a str,
    pub(super) kind: Option<Kind>,
    pub(super) original: &'a str,
    pub(super) file: &'a InputFile,
    /// The input to which the file belongs, which can parse it.
    pub(super) input: &'a dyn Origin,
    lines: Vec<Line>,
}

impl<'a> Draft<'a> {
    pub(super) fn new(file: &'a InputFile, input: &'a dyn Origin) -> Self {
        let InputFile { name, text: original, kind, .. } = file;
        let line = |(number, text): (usize, &str)| Line { origin: Some(number), text: text.to_owned() };
        Self { name, kind: *kind, original, file, input, lines: (1..).zip(original.lines()).map(line).collect() }
    }

    pub(super) fn text(&self) -> String {
        self.lines.iter().flat_map(|line| [&line.text, "\n"]).collect()
    }

    pub(super) fn numbers(&self) -> Range<usize> {
        1..self.lines.len() + 1
    }

    /// Returns a line; empty beyond the end.
    pub(super) fn line(&self, number: usize) -> &str {
        self.lines.get(number - 1).map_or("", |line| &line.text)
    }

    /// Returns the number that a line has in the user's file.
    pub(super) fn origin(&self, number: usize) -> Option<usize> {
        self.lines.get(number - 1)?.origin
    }

    /// Replaces a line with one or more. Returns `None` if there is no such line.
    pub(super) fn replace(&mut self, number: usize, text: &str) -> Option<()> {
        let origin = self.lines.get(number - 1)?.origin;
        self.lines.splice(number - 1..number, text.split('\n').map(|text| Line { origin, text: text.to_owned() }));
        Some(())
    }

    /// Inserts a line above another, with the same indentation.
    pub(super) fn insert(&mut self, number: usize, text: &str) -> Option<()> {
        let old = self.line(number);
        self.replace(number, &format!("{}{text}\n{old}", &old[..indentation(old)]))
    }

    pub(super) fn append(&mut self, text: String) {
        self.lines.push(Line { origin: None, text });
    }

    /// Returns the lines within `range` that set one of `names`, each with `value` filled in. The syntax may be that
    /// of properties, YAML or a container's environment.
    pub(super) fn assignments(&self, range: Range<usize>, names: &[String], value: &str) -> Vec<(usize, String)> {
        let assignment = |number: usize, name: &str| {
            let at = |number, key| Some((number, with_value(self.line(number), key, value)?));
            let line = self.line(number);
            // Kubernetes lists variables as `name` and `value`.
            if with_value(line, "name", name).is_some_and(|same| same == line) {
                at(number, "value").or_else(|| at(number + 1, "value"))
            } else {
                at(number, name)
            }
        };

        let code = range.filter(|number| !is_comment(self.line(*number)));
        code.filter_map(|number| names.iter().find_map(|name| assignment(number, name))).collect()
    }

    /// Applies [`Draft::assignments`], and returns their number.
    pub(super) fn assign(&mut self, range: Range<usize>, names: &[String], value: &str) -> usize {
        self.assignments(range, names, value).iter().filter_map(|(number, text)| self.replace(*number, text)).count()
    }

    /// Replaces a host name everywhere but in comments.
    pub(super) fn rename(&mut self, old: &str, new: &str) {
        for Line { text, .. } in self.lines.iter_mut().filter(|line| !is_comment(&line.text)) {
            for at in find_word(text, old).into_iter().rev() {
                text.replace_range(at..at + old.len(), new);
            }
        }
    }

    /// Returns the differences from the original.
    pub(super) fn edits(&self) -> Vec<Edit> {
        let original: Vec<&str> = self.original.lines().collect();
        let edit = |lines: &[Line]| Edit {
            file: Some(self.name.to_owned()),
            line: lines[0].origin,
            text: lines.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join("\n"),
            keeps_line: lines[0].origin.is_some_and(|number| original[number - 1] == lines[lines.len() - 1].text),
        };
        let all = self.lines.chunk_by(|a, b| a.origin.is_some() && a.origin == b.origin).map(edit);
        all.filter(|edit| edit.line.is_none_or(|number| original[number - 1] != edit.text)).collect()
    }
}

/// Returns a property's name, and those of the variables that set it in containers.
pub(super) fn spellings(key: &str) -> Vec<String> {
    vec![key.to_owned(), variable("KAFKA_", key), variable("KAFKA_CFG_", key)]
}

pub(super) fn variable(prefix: &str, key: &str) -> String {
    format!("{prefix}{}", key.to_uppercase().replace('.', "_"))
}

pub(super) fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

pub(super) fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with(['#', '!'])
}

fn find_word(line: &str, word: &str) -> Vec<usize> {
    let is_part = |c: char| c.is_alphanumeric() || matches!(c, '.' | '_' | '-');
    let starts = line.match_indices(word).map(|(at, _)| at);
    starts.filter(|at| !line[..*at].ends_with(is_part) && !line[at + word.len()..].starts_with(is_part)).collect()
}

/// Returns the line with a new value for `key`, or `None` if it does not set that key.
pub(super) fn with_value(line: &str, key: &str, new: &str) -> Option<String> {
    let after = line[find_word(line, key).first()? + key.len()..].trim_start_matches([' ', '\t', '"', '\'']);
    let rest = after.strip_prefix(['=', ':'])?.trim_start_matches([' ', '\t', '"', '\'']);

    // A placeholder such as `${A:-1}` or `{{ a }}` is replaced as a whole.
    let mut depth = 0;
    let end = rest.find(|c| {
        depth += i32::from(c == '{') - i32::from(c == '}');
        depth < 0 || depth == 0 && matches!(c, ' ' | '\t' | '"' | '\'' | '\\' | ']' | '/')
    });
    let value = rest[..end.unwrap_or(rest.len())].trim_end_matches(',');

    // A pattern of `sed` or `grep` is not an assignment.
    if value.is_empty() || value.contains('*') {
        return None;
    }
    Some(format!("{}{new}{}", &line[..line.len() - rest.len()], &rest[value.len()..]))
}

#[test]
fn a_value_is_replaced_in_any_syntax_and_only_for_its_own_key() {
    let two = |line, key| with_value(line, key, "2");
    assert_eq!(two("min.insync.replicas = 3", "min.insync.replicas").as_deref(), Some("min.insync.replicas = 2"));
    assert_eq!(two("options: {acks: 1, retries: 0}", "acks").as_deref(), Some("options: {acks: 2, retries: 0}"));
    assert_eq!(two("  KAFKA_ACKS: \"1\"", "KAFKA_ACKS").as_deref(), Some("  KAFKA_ACKS: \"2\""));
    assert_eq!(two("{A: ${A:-1}}", "A").as_deref(), Some("{A: 2}"));
    assert_eq!(two("acks={{ acks | default(1) }}", "acks").as_deref(), Some("acks=2"));
    assert_eq!(two("zookeeper.session.timeout.ms=1", "session.timeout.ms"), None);
}
