//! The contents of a file during setup, with the origin of each line.

use std::convert::Infallible;
use std::rc::Rc;

/// Maximum number of lines in a text, and of bytes in a line. A loop may double either in each iteration.
const MAX_LINES: usize = 2_000;
const MAX_LENGTH: usize = 20_000;

/// A location in one of the user's files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Origin {
    pub(crate) file: Rc<str>,
    pub(crate) line: usize,
}

impl Origin {
    pub(crate) fn new(file: &str, line: usize) -> Self {
        Self { file: file.into(), line }
    }

    /// Returns another line of the same file.
    pub(crate) fn at(&self, line: usize) -> Self {
        Self { file: Rc::clone(&self.file), line }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    pub(crate) text: String,
    pub(crate) origin: Origin,
}

/// The contents of a file, or the output of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Text {
    pub(crate) lines: Vec<Line>,
    /// Whether the text started as a default file of Kafka or ZooKeeper, of which only the properties are modelled.
    pub(crate) is_shipped: bool,
    /// Whether part of the text is unknown.
    pub(crate) has_gap: bool,
}

impl Text {
    /// Describes the size beyond which lines are dropped.
    pub(crate) fn limit() -> String {
        format!("only the first {MAX_LINES} lines of a file are read, and no line of more than {MAX_LENGTH} bytes")
    }

    /// Returns a text that is entirely unknown.
    pub(crate) fn unknown() -> Self {
        Self { has_gap: true, ..Self::default() }
    }

    /// Returns a text all of whose lines come from the command at `origin`.
    pub(crate) fn written(text: &str, origin: &Origin) -> Self {
        Self::numbered(text, |_| origin.clone())
    }

    /// Returns a text that appears in a file, starting at the line `first`.
    pub(crate) fn standing(text: &str, first: &Origin) -> Self {
        Self::numbered(text, |index| first.at(first.line + index))
    }

    /// Returns a text whose origins are given by line index.
    pub(crate) fn numbered(text: &str, origin: impl Fn(usize) -> Origin) -> Self {
        let lines = text.trim_start_matches('\u{feff}').lines().enumerate().take(MAX_LINES + 1);
        let lines = lines.map(|(index, text)| Line { text: text.to_owned(), origin: origin(index) }).collect();
        let mut all = Self::default();
        all.append(Self { lines, ..Self::default() });
        all
    }

    pub(crate) fn append(&mut self, other: Self) {
        self.insert(self.lines.len(), other);
    }

    /// Inserts another text before the line with index `at`.
    pub(crate) fn insert(&mut self, at: usize, mut other: Self) {
        let given = other.lines.len();
        other.lines.retain(|line| line.text.len() <= MAX_LENGTH);
        other.lines.truncate(MAX_LINES.saturating_sub(self.lines.len()));
        self.has_gap |= other.has_gap || other.lines.len() < given;
        self.is_shipped |= other.is_shipped;
        self.lines.splice(at..at, other.lines);
    }

    /// Returns a copy in which each line is replaced by the result of `change`, if any. An empty result deletes the
    /// line.
    pub(crate) fn changed(&self, origin: &Origin, mut change: impl FnMut(usize, &str) -> Option<String>) -> Self {
        let Ok(new) = self.try_changed(origin, |index, line| Ok::<_, Infallible>(change(index, line)));
        new
    }

    /// Like [`Self::changed`], but stops at the first error.
    pub(crate) fn try_changed<E>(
        &self,
        origin: &Origin,
        mut change: impl FnMut(usize, &str) -> Result<Option<String>, E>,
    ) -> Result<Self, E> {
        let mut new = Self { lines: Vec::new(), ..*self };
        for (index, line) in self.lines.iter().enumerate() {
            match change(index, &line.text)?.filter(|text| *text != line.text || text.is_empty()) {
                Some(text) => new.append(Self::written(&text, origin)),
                None => new.append(Self { lines: vec![line.clone()], ..Self::default() }),
            }
        }
        Ok(new)
    }

    /// Returns the lines as a string, without a final newline.
    pub(crate) fn plain(&self) -> String {
        self.lines.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join("\n")
    }
}
