//! Standard output and standard error, which may be closed before the command ends.
//!
//! Scripts read the exit status, so `sim run X | head` and `sim run X > /full/disk` must still reach their verdict.
//! Writes therefore never fail here: after the first error all output is dropped, and [`lost`] returns the error.

pub(crate) mod advice;
pub(crate) mod collisions;
pub(crate) mod kafka_log;
pub(crate) mod logging;
mod paint;
pub(crate) mod progress_line;
pub(crate) mod recording;
pub(crate) mod reruns;
pub(crate) mod table;
pub(crate) mod tally;
pub(crate) mod wrap;

use std::borrow::Cow;
use std::fmt::Display;
use std::io::{self, ErrorKind, IsTerminal, StdoutLock, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use faultline_import::escape_controls;

use self::wrap::Wrapped;
use super::Failure;
use crate::options::args::Format;

/// The first write error on standard output.
static LOST: OnceLock<io::Error> = OnceLock::new();

/// Locks and returns standard output.
pub(super) fn stdout() -> Stdout {
    Stdout(io::stdout().lock())
}

/// Standard output that records a write error instead of returning it.
pub(super) struct Stdout(StdoutLock<'static>);

impl Write for Stdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if LOST.get().is_some() {
            return Ok(bytes.len());
        }
        or_lost(self.0.write(bytes), bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if LOST.get().is_some() {
            return Ok(());
        }
        or_lost(self.0.flush(), ())
    }
}

/// Returns standard output for a report. On a terminal, text is wrapped to its width and coloured, unless `NO_COLOR` is
/// set.
pub(super) fn report(format: Format) -> Wrapped<Stdout> {
    match format {
        Format::Text => Wrapped::new(stdout(), width(), console::colors_enabled()),
        Format::Json => Wrapped::verbatim(stdout()),
    }
}

/// Returns the terminal width in columns, or `None` if standard output is not a terminal.
pub(super) fn width() -> Option<usize> {
    let size = io::stdout().is_terminal().then(|| console::Term::stdout().size_checked()).flatten();
    size.map(|(_, columns)| columns.into())
}

fn or_lost<T>(done: io::Result<T>, otherwise: T) -> io::Result<T> {
    done.or_else(|error| match error.kind() {
        ErrorKind::Interrupted => Err(error),
        _ => {
            // Keep only the first error; later ones are its consequences.
            let _ = LOST.set(error);
            Ok(otherwise)
        }
    })
}

/// Flushes standard output and returns its first write error, unless the reader merely closed the pipe.
pub(super) fn lost() -> Option<&'static io::Error> {
    let _ = stdout().flush();
    LOST.get().filter(|error| error.kind() != ErrorKind::BrokenPipe)
}

/// Writes an HTML report if `path` is given, and prints where it went.
///
/// # Errors
/// The file cannot be written.
pub(super) fn page(path: Option<&Path>, html: impl FnOnce() -> String) -> Result<(), Failure> {
    let Some(path) = path else { return Ok(()) };
    faultline_record::file::write_whole(path, html().as_bytes()).map_err(|error| Failure::Input(error.to_string()))?;
    print_stderr(format_args!("Wrote {}", path.display()));
    Ok(())
}

/// Prints a line to standard error, ignoring write errors.
pub(super) fn print_stderr(line: impl Display) {
    let text: String = line.to_string().split_inclusive('\n').map(inert).collect();
    let _ = writeln!(io::stderr(), "{text}");
}

/// Escapes what a terminal or a CI runner would obey in a line, which may quote the user's files.
pub(super) fn inert(line: &str) -> Cow<'_, str> {
    let (text, end) = line.strip_suffix('\n').map_or((line, ""), |text| (text.trim_end_matches('\r'), "\n"));
    let mut escaped = escape_controls(text);
    // GitHub's runner ignores indentation. Its older syntax, and that of Azure Pipelines, may be anywhere in a line.
    if escaped.trim_start().starts_with("::") {
        escaped = escaped.replacen("::", "\\::", 1).into();
    }
    if escaped.contains("##") {
        escaped = escaped.replace("##[", "##\\[").replace("##vso[", "##vso\\[").into();
    }
    if escaped == text { line.into() } else { format!("{escaped}{end}").into() }
}

/// Returns whether a path leads to a pipe, a device or an open descriptor, where a second write appends to the first.
pub(super) fn is_stream(path: &Path) -> bool {
    /// Linux's limit on a chain of links.
    const MAX_LINKS: usize = 40;
    let follow = |link: &PathBuf| Some(link.with_file_name(link.read_link().ok()?));
    let mut chain = std::iter::successors(Some(path.to_owned()), follow).take(MAX_LINKS);
    // A descriptor that is redirected to a file looks like that file.
    chain.any(|path| path.starts_with("/dev/fd") || path.starts_with("/proc"))
        || path.metadata().is_ok_and(|found| !found.is_file())
}

/// Checks that a file can be created, before work that cannot be repeated.
///
/// # Errors
/// `path` is a directory, or its directory does not exist.
pub(super) fn check_path(path: &Path) -> Result<(), Failure> {
    if path.is_dir() || path.parent().is_some_and(|parent| !parent.as_os_str().is_empty() && !parent.is_dir()) {
        return Err(Failure::Input(format!("{}: expected a file in an existing directory", path.display())));
    }
    Ok(())
}

/// Returns `fields` as a line of JSON output.
pub(super) fn typed(kind: &str, fields: serde_json::Value) -> serde_json::Value {
    let mut line = serde_json::json!({"type": kind});
    fields.as_object().into_iter().flatten().for_each(|(name, value)| line[name] = value.clone());
    line
}
