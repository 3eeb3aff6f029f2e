//! Standard output and standard error, which may be gone before the command has ended.
//!
//! Scripts read the exit status, so `sim run X | head` and `sim run X > /full/disk` have to come to their verdict all the same.
//! Writing never fails here: after the first error everything is dropped, and [`lost`] tells of it.

use std::fmt::Display;
use std::io::{self, ErrorKind, IsTerminal, StdoutLock, Write};
use std::path::Path;
use std::sync::OnceLock;

use super::Failure;
use super::args::Format;
use super::wrap::Wrapped;

/// Why standard output ended early.
static LOST: OnceLock<io::Error> = OnceLock::new();

/// Standard output, locked.
pub(super) fn stdout() -> Stdout {
    Stdout(io::stdout().lock())
}

/// See [`stdout`].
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

/// Standard output for a report. Where people read it on a terminal, long lines are wrapped at its width and some words have
/// colours, unless `NO_COLOR` is set.
pub(super) fn report(format: Format) -> Wrapped<Stdout> {
    let is_text = format == Format::Text;
    Wrapped::new(stdout(), width().filter(|_| is_text), is_text && console::colors_enabled())
}

/// The columns of the terminal that standard output goes to; `None` where it goes elsewhere.
pub(super) fn width() -> Option<usize> {
    let size = io::stdout().is_terminal().then(|| console::Term::stdout().size_checked()).flatten();
    size.map(|(_, columns)| columns.into())
}

fn or_lost<T>(done: io::Result<T>, otherwise: T) -> io::Result<T> {
    done.or_else(|error| match error.kind() {
        ErrorKind::Interrupted => Err(error),
        _ => {
            // Only the first error is the cause.
            let _ = LOST.set(error);
            Ok(otherwise)
        }
    })
}

/// Writes out what is held back. Returns what kept standard output from taking everything, unless its reader simply had enough.
pub(super) fn lost() -> Option<&'static io::Error> {
    let _ = stdout().flush();
    LOST.get().filter(|error| error.kind() != ErrorKind::BrokenPipe)
}

/// Writes a page where one is wanted, and says so.
///
/// # Errors
/// The file cannot be written.
pub(super) fn page(path: Option<&Path>, html: impl FnOnce() -> String) -> Result<(), Failure> {
    let Some(path) = path else { return Ok(()) };
    faultline_record::file::write_whole(path, html().as_bytes()).map_err(|error| Failure::Input(error.to_string()))?;
    say(format_args!("{} shows it", path.display()));
    Ok(())
}

/// A line on standard error. Where even that is closed there is nobody to tell.
pub(super) fn say(line: impl Display) {
    let _ = writeln!(io::stderr(), "{line}");
}
