//! Wraps and colours reports for a terminal.

use std::borrow::Cow;
use std::io::{self, Write};

use faultline_import::escape_controls;
use faultline_report::text::command::program;
use textwrap::core::display_width;
use textwrap::{Options, WordSplitter};

use super::inert;
use super::paint::painted;

/// Minimum terminal width for wrapping. Narrower output is left as it is.
const MIN_WIDTH: usize = 40;
/// Fewest cells in a row of a table. A line of the timeline has up to three.
const MIN_COLUMNS: usize = 4;
/// Parts of the commands that make a fix.
const TOOL_MARKS: [&str; 4] = [".sh --bootstrap-server ", ".sh --zookeeper ", "  # on ", " echo '"];

/// A writer that wraps lines at word boundaries. A wide table is wrapped within its cells. Plots and commands stay
/// whole, so that they stay aligned and can be pasted. Control characters are escaped.
pub(crate) struct Wrapped<W: Write> {
    to: W,
    /// Wrapping width; `None` disables wrapping.
    width: Option<usize>,
    colours: bool,
    /// Whether all bytes pass unchanged.
    is_verbatim: bool,
    /// The incomplete current line.
    line: Vec<u8>,
    /// The rows of the current table, which are written when it ends.
    table: Vec<String>,
    /// Prefix that identifies a command line.
    program: String,
}

impl<W: Write> Wrapped<W> {
    pub(crate) fn new(to: W, width: Option<usize>, colours: bool) -> Self {
        let width = width.filter(|width| *width >= MIN_WIDTH);
        Self {
            to,
            width,
            colours,
            is_verbatim: false,
            line: Vec::new(),
            table: Vec::new(),
            program: format!("{} ", program()),
        }
    }

    /// Creates a writer for a format that has its own escapes.
    pub(super) fn verbatim(to: W) -> Self {
        let mut writer = Self::new(to, None, false);
        writer.is_verbatim = true;
        writer
    }

    /// Writes commands for a CI runner, one per line. They are neither wrapped nor made inert.
    pub(crate) fn write_annotations(&mut self, text: &str) -> io::Result<()> {
        self.flush()?;
        text.lines().try_for_each(|line| writeln!(self.to, "{}", escape_controls(line)))
    }

    fn write_line(&mut self) -> io::Result<()> {
        let line = std::mem::take(&mut self.line);
        let line = String::from_utf8_lossy(&line);
        let text = &*inert(&line);
        if self.width.is_some() && text.ends_with('\n') && cells(text).len() >= MIN_COLUMNS {
            self.table.push(text.to_owned());
            return Ok(());
        }
        self.write_table()?;
        self.write_text(text)
    }

    fn write_table(&mut self) -> io::Result<()> {
        let rows = std::mem::take(&mut self.table);
        match self.width.and_then(|width| fitted(&rows, width)) {
            Some(table) => self.to.write_all(table.as_bytes()),
            None => rows.iter().try_for_each(|row| self.write_text(row)),
        }
    }

    fn write_text(&mut self, text: &str) -> io::Result<()> {
        let is_command = text.contains(&self.program) || TOOL_MARKS.iter().any(|mark| text.contains(mark));
        let is_whole = text.contains('|') || is_command;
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
        if self.is_verbatim {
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

/// Splits a row of a Markdown table, or one whose cells are at least two spaces apart.
fn cells(line: &str) -> Vec<&str> {
    match line.trim().strip_prefix('|').and_then(|row| row.strip_suffix('|')) {
        Some(row) => row.split('|').map(str::trim).collect(),
        None => line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect(),
    }
}

/// Lays out a table within `width` columns; `None` if it fits already, or if the lines are no table. Where even single
/// words do not fit, each row becomes a block with a line per cell.
fn fitted(lines: &[String], width: usize) -> Option<String> {
    let is_wide = lines.iter().any(|line| display_width(line.trim_end()) > width);
    let mut rows = Vec::from_iter(lines.iter().filter(|line| !line.starts_with("|--")).map(|line| cells(line)));
    let count = rows.first()?.len();
    if !is_wide || rows.len() < 2 || rows.iter().any(|row| row.len() > count || row.len() + 1 < count) {
        return None;
    }
    // The last cell of a row may be empty.
    rows.iter_mut().for_each(|row| row.resize(count, ""));

    let column = |index: usize| rows.iter().map(move |row| row[index]);
    let mut widths = Vec::from_iter((0..count).map(|index| column(index).map(display_width).max().unwrap_or(0)));
    let narrowest = |index| column(index).flat_map(str::split_whitespace).map(display_width).max().unwrap_or(0);
    let narrowest = Vec::from_iter((0..count).map(narrowest));
    let mut out = String::new();
    while widths.iter().map(|width| width + 2).sum::<usize>() > width {
        let Some(widest) = (0..count).filter(|it| widths[*it] > narrowest[*it]).max_by_key(|it| widths[*it]) else {
            let label = rows[0].iter().map(|head| display_width(head)).max().unwrap_or(0);
            for row in &rows[1..] {
                out.extend(
                    rows[0]
                        .iter()
                        .zip(row)
                        .map(|(head, cell)| wrapped(&format!("  {head:<label$}  {cell}\n"), width).into_owned()),
                );
                out.push('\n');
            }
            return Some(out);
        };
        widths[widest] -= 1;
    }

    for row in &rows {
        let wrap = |(cell, width): (&&'_ str, &usize)| {
            Vec::from_iter(textwrap::wrap(cell, options(*width)).into_iter().map(Cow::into_owned))
        };
        let parts = Vec::from_iter(row.iter().zip(&widths).map(wrap));
        for line in 0..parts.iter().map(Vec::len).max().unwrap_or(0) {
            let cell =
                |(part, width): (&Vec<String>, &usize)| format!("  {:<width$}", part.get(line).map_or("", |it| it));
            out += parts.iter().zip(&widths).map(cell).collect::<String>().trim_end();
            out.push('\n');
        }
    }
    Some(out)
}

fn options(width: usize) -> Options<'static> {
    Options::new(width).break_words(false).word_splitter(WordSplitter::NoHyphenation)
}

/// Wraps a line that is longer than `width`, indenting the continuation lines to its text column.
fn wrapped(line: &str, width: usize) -> Cow<'_, str> {
    let text = line.trim_end_matches('\n');
    if display_width(text) <= width {
        return line.into();
    }
    let indent = " ".repeat(text_column(text, width / 2));
    let lines = textwrap::wrap(text, options(width).subsequent_indent(&indent));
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
    fn a_wide_table_is_wrapped_within_its_cells_or_becomes_blocks() {
        let table = "| variant | 10s | 1m | 5m |\n|---|---|---|---|\n| cut | no outage | writes stall for 61 s | sends fail |\n";
        assert_eq!(printed(table, 80), table);
        let expected = "  variant  10s        1m          5m\n  cut      no outage  writes      sends fail\n\
                        \x20                     stall for\n                      61 s\n";
        assert_eq!(printed(table, 44), expected);
        let long = table.replace("no outage", &"x".repeat(30));
        assert!(printed(&long, 44).starts_with("  variant  cut\n  10s      xxx"));
    }

    #[test]
    fn commands_and_single_rows_are_not_wrapped() {
        for line in [
            format!("  run it again     {} run 'my own cluster.yaml' --seed 1\n", program()),
            "| variant | a table with a long row | and a second long cell |\n".to_owned(),
            "a-name-without-any-blank-that-is-longer-than-the-terminal-is-wide\n".to_owned(),
        ] {
            assert_eq!(printed(&line, 40), line);
        }
    }
}
