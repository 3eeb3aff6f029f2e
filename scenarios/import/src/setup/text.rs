//! The contents of a file during setup, with the origin of each line.

use std::convert::Infallible;
use std::rc::Rc;

use super::doubts::{self, Doubt};

/// Maximum number of lines in a text, and of bytes in a line. A loop may double either in each iteration.
const MAX_LINES: usize = 2_000;
const MAX_LENGTH: usize = 20_000;
/// Number of doubts beyond which those of a text are merged.
const MAX_DOUBTS: usize = 64;

/// A location in one of the user's files.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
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
    /// Number of the text's doubts that are older than the line and lie before it, so that it overrides them.
    pub(super) settles: usize,
}

/// The contents of a file, or the output of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Text {
    pub(crate) lines: Vec<Line>,
    /// Whether the text started as a default file of Kafka or ZooKeeper, of which only the properties are modelled.
    pub(crate) is_shipped: bool,
    /// Whether part of the text is unknown.
    pub(crate) has_gap: bool,
    /// Whether the last line has no newline, so that appended output continues it.
    pub(crate) lacks_newline: bool,
    /// The changes that may have happened and that the lines do not show, oldest first.
    pub(crate) doubts: Vec<Doubt>,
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

    /// Like [`Self::written`], for output in which a final newline is significant.
    pub(super) fn printed(text: &str, origin: &Origin) -> Self {
        Self { lacks_newline: lacks_newline(text), ..Self::written(text, origin) }
    }

    /// Returns a text that appears in a file, starting at the line `first`.
    pub(crate) fn standing(text: &str, first: &Origin) -> Self {
        Self { lacks_newline: lacks_newline(text), ..Self::numbered(text, |index| first.at(first.line + index)) }
    }

    /// Returns a text whose origins are given by line index.
    pub(crate) fn numbered(text: &str, origin: impl Fn(usize) -> Origin) -> Self {
        let lines = text.trim_start_matches('\u{feff}').lines().enumerate().take(MAX_LINES + 1);
        let lines =
            lines.map(|(index, text)| Line { text: text.to_owned(), origin: origin(index), settles: 0 }).collect();
        let mut all = Self::default();
        all.append(Self { lines, ..Self::default() });
        all
    }

    pub(crate) fn append(&mut self, other: Self) {
        self.insert(self.lines.len(), other);
    }

    /// Appends output as `>>` does: without starting a new line.
    pub(super) fn concatenate(&mut self, mut other: Self) {
        let lacks_newline = if other.lines.is_empty() { self.lacks_newline } else { other.lacks_newline };
        if self.lacks_newline
            && !other.lines.is_empty()
            && let Some(last) = self.lines.last_mut()
        {
            last.text.push_str(&other.lines.remove(0).text);
            if last.text.len() > MAX_LENGTH {
                self.lines.pop();
                self.has_gap = true;
            }
        }
        self.append(other);
        self.lacks_newline = lacks_newline;
    }

    /// Records a change that the lines do not show.
    pub(super) fn doubt(&mut self, doubt: Doubt) {
        self.doubts.push(doubt);
        if self.doubts.len() > MAX_DOUBTS {
            let keys = self.doubts.iter().flat_map(|doubt| &doubt.keys).copied().collect();
            self.doubts = vec![Doubt { keys, is_blind: false, ..self.doubts[MAX_DOUBTS].clone() }];
            self.lines.iter_mut().for_each(|line| line.settles = 0);
        }
    }

    /// Inserts another text before the line with index `at`.
    pub(crate) fn insert(&mut self, at: usize, mut other: Self) {
        let given = other.lines.len();
        other.lines.retain(|line| line.text.len() <= MAX_LENGTH);
        other.lines.truncate(MAX_LINES.saturating_sub(self.lines.len()));
        self.has_gap |= other.has_gap || other.lines.len() < given;
        self.is_shipped |= other.is_shipped;
        let is_at_end = at == self.lines.len();
        self.lacks_newline &= !is_at_end || other.lines.is_empty();
        for line in &mut other.lines {
            line.settles = if is_at_end { line.settles + self.doubts.len() } else { 0 };
        }
        self.lines.splice(at..at, other.lines);
        other.doubts.into_iter().for_each(|doubt| self.doubt(doubt));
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
        let mut lines = Vec::new();
        for (index, line) in self.lines.iter().enumerate() {
            match change(index, &line.text)? {
                Some(text) if text.is_empty() => {}
                Some(text) => lines.extend(line.replaced(&text, origin)),
                None => lines.push(line.clone()),
            }
            lines.truncate(MAX_LINES + 1);
        }
        Ok(self.with_lines(lines))
    }

    /// Returns a copy that has other lines, and the same doubts.
    pub(super) fn with_lines(&self, mut lines: Vec<Line>) -> Self {
        let given = lines.len();
        lines.retain(|line| line.text.len() <= MAX_LENGTH);
        lines.truncate(MAX_LINES);
        Self { has_gap: self.has_gap || lines.len() < given, lines, doubts: self.doubts.clone(), ..*self }
    }

    /// Returns the lines as a string, without a final newline.
    pub(crate) fn plain(&self) -> String {
        self.lines.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join("\n")
    }
}

impl Line {
    /// Returns the lines of `text`, with which the command at `origin` replaces this one.
    pub(super) fn replaced(&self, text: &str, origin: &Origin) -> Vec<Self> {
        if text == self.text {
            return vec![self.clone()];
        }
        let line = |text: &str| {
            // Another key may also occur in the unknown lines, and those may have been moved behind this one.
            let settles = if doubts::key(text) == doubts::key(&self.text) { self.settles } else { 0 };
            Self { text: text.to_owned(), origin: origin.clone(), settles }
        };
        text.split('\n').take(MAX_LINES + 1).map(line).collect()
    }
}

fn lacks_newline(text: &str) -> bool {
    !text.is_empty() && !text.ends_with('\n')
}
