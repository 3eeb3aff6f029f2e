//! Wraps and colours reports for a terminal.

use std::borrow::Cow;
use std::io::{self, Write};

use faultline_report::report::command::program;
use textwrap::{Options, WordSplitter};

use super::paint::painted;

/// Minimum terminal width for wrapping. Narrower output is left as it is.
const MIN_WIDTH: usize = 40;

/// A writer that wraps lines at word boundaries. Tables, plots and commands are not wrapped, so that they stay aligned
/// and can be pasted.
pub(super) struct Wrapped<W: Write> {
    to: W,
    /// Wrapping width; `None` disables wrapping.
    width: Option<usize>,
    colours: bool,
    /// The incomplete current line.
    line: Vec<u8>,
    /// Prefix that identifies a command line.
    program: String,
}

impl<W: Write> Wrapped<W> {
    pub(super) fn new(to: W, width: Option<usize>, colours: bool) -> Self {
        let width = width.filter(|width| *width >= MIN_WIDTH);
        Self { to, width, colours, line: Vec::new(), program: format!("{} ", program()) }
    }

    fn write_line(&mut self) -> io::Result<()> {
        let line = std::mem::take(&mut self.line);
        let Ok(text) = str::from_utf8(&line) else { return self.to.write_all(&line) };
        let is_whole = text.contains('|') || text.contains(&self.program);
        let text = match self.width {
            Some(width) if !is_whole => wrapped(text, width),
            _ => text.into(),
        };
        let text = if self.colours { painted(&text) } else { text };
        self.to.write_all(text.as_bytes())
    }
}

impl<W: Write> Write for Wrapped<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.width.is_none() && !self.colours {
            return self.to.write(bytes);
        }
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.line.extend_from_slice(part);
            if part.ends_with(b"\n") {
                self.write_line()?;
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        // Write the incomplete line too, because a prompt has no trailing newline.
        self.write_line()?;
        self.to.flush()
    }
}

impl<W: Write> Drop for Wrapped<W> {
    fn drop(&mut self) {
        // `Stdout` records write errors itself.
        let _ = self.flush();
    }
}

/// Wraps a line that is longer than `width`, indenting the continuation lines to its text column.
fn wrapped(line: &str, width: usize) -> Cow<'_, str> {
    let text = line.trim_end_matches('\n');
    if textwrap::core::display_width(text) <= width {
        return line.into();
    }
    let indent = " ".repeat(text_column(text, width / 2));
    let options = Options::new(width).subsequent_indent(&indent).break_words(false);
    let lines = textwrap::wrap(text, options.word_splitter(WordSplitter::NoHyphenation));
    let end = &line[text.len()..];
    format!("{}{end}", lines.join("\n")).into()
}

/// Returns the column after the last gap of two or more spaces within the first `max_column` columns.
fn text_column(text: &str, max_column: usize) -> usize {
    let mut column = 0;
    let mut blanks = 2;
    for (at, c) in text.chars().take(max_column + 1).enumerate() {
        if c == ' ' {
            blanks += 1;
            continue;
        }
        if blanks >= 2 {
            column = at;
        }
        blanks = 0;
    }
    column
}

#[cfg(test)]
mod tests {
    use super::*;

    fn printed(text: &str, width: usize) -> String {
        let mut out = Vec::new();
        let mut wrapped = Wrapped::new(&mut out, Some(width), false);
        // Write in pieces, as `write!` does.
        text.as_bytes().chunks(7).for_each(|piece| wrapped.write_all(piece).unwrap());
        drop(wrapped);
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn continuation_lines_are_indented_to_the_text_column() {
        let timeline = "     +39.960  clients    1024 records of producer-london-2 end without an outcome\n";
        let expected = "     +39.960  clients    1024 records of\n                         producer-london-2 end\n\
                        \x20                        without an outcome\n";
        assert_eq!(printed(timeline, 50), expected);
        assert_eq!(printed("> ", 50), "> ");
        assert_eq!(
            printed("Größe: viele kleine Wörter, die niemand liest\n", 45).lines().count(),
            1,
            "columns, not bytes"
        );
    }

    #[test]
    fn commands_and_tables_are_not_wrapped() {
        for line in [
            format!("  run it again     {} run 'my own cluster.yaml' --seed 1\n", program()),
            "| variant | a table with a long row | and a second long cell |\n".to_owned(),
            "a-name-without-any-blank-that-is-longer-than-the-terminal-is-wide\n".to_owned(),
        ] {
            assert_eq!(printed(&line, 40), line);
        }
    }
}
