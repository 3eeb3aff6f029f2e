//! The text of a file that is being set up: each line knows who wrote it.

use std::convert::Infallible;
use std::rc::Rc;

/// Most lines of a text, and most bytes of a line. A loop may double either in each round.
const MAX_LINES: usize = 2_000;
const MAX_LENGTH: usize = 20_000;

/// A line of one of the operator's files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::import) struct Origin {
    pub(in crate::import) file: Rc<str>,
    pub(in crate::import) line: usize,
}

impl Origin {
    pub(in crate::import) fn new(file: &str, line: usize) -> Self {
        Self { file: file.into(), line }
    }

    /// Another line of the same file.
    pub(in crate::import) fn at(&self, line: usize) -> Self {
        Self { file: Rc::clone(&self.file), line }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::import) struct Line {
    pub(in crate::import) text: String,
    pub(in crate::import) origin: Origin,
}

/// What stands in a file, or what a command prints.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::import) struct Text {
    pub(in crate::import) lines: Vec<Line>,
    /// Whether it began as a file that Kafka or ZooKeeper ships. Of those the options are known here, and not the comments.
    pub(in crate::import) is_shipped: bool,
    /// Whether a part of it comes from something that was not followed.
    pub(in crate::import) has_gap: bool,
}

impl Text {
    /// Describes the size beyond which lines are dropped.
    pub(in crate::import) fn limit() -> String {
        format!("only the first {MAX_LINES} lines of a file are read, and no line of more than {MAX_LENGTH} bytes")
    }

    /// What nobody knows.
    pub(in crate::import) fn unknown() -> Self {
        Self { has_gap: true, ..Self::default() }
    }

    /// A text that one command writes.
    pub(in crate::import) fn written(text: &str, origin: &Origin) -> Self {
        Self::numbered(text, |_| origin.clone())
    }

    /// A text that stands in a file, from `first` on.
    pub(in crate::import) fn standing(text: &str, first: &Origin) -> Self {
        Self::numbered(text, |index| first.at(first.line + index))
    }

    /// A text with the origin of each line, by its index.
    pub(in crate::import) fn numbered(text: &str, origin: impl Fn(usize) -> Origin) -> Self {
        let lines = text.trim_start_matches('\u{feff}').lines().enumerate().take(MAX_LINES + 1);
        let lines = lines.map(|(index, text)| Line { text: text.to_owned(), origin: origin(index) }).collect();
        let mut all = Self::default();
        all.append(Self { lines, ..Self::default() });
        all
    }

    pub(in crate::import) fn append(&mut self, other: Self) {
        self.insert(self.lines.len(), other);
    }

    /// Puts another text before the line with that index.
    pub(in crate::import) fn insert(&mut self, at: usize, mut other: Self) {
        let given = other.lines.len();
        other.lines.retain(|line| line.text.len() <= MAX_LENGTH);
        other.lines.truncate(MAX_LINES.saturating_sub(self.lines.len()));
        self.has_gap |= other.has_gap || other.lines.len() < given;
        self.is_shipped |= other.is_shipped;
        self.lines.splice(at..at, other.lines);
    }

    /// The same with other lines in place of some: those for which `change` has a text, which may be empty.
    pub(in crate::import) fn changed(
        &self,
        origin: &Origin,
        mut change: impl FnMut(usize, &str) -> Option<String>,
    ) -> Self {
        let Ok(new) = self.try_changed(origin, |index, line| Ok::<_, Infallible>(change(index, line)));
        new
    }

    /// Like [`Self::changed`], but stops at the first error.
    pub(in crate::import) fn try_changed<E>(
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

    /// Without origins, and without a break at the end.
    pub(in crate::import) fn plain(&self) -> String {
        self.lines.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join("\n")
    }
}
