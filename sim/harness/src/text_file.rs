//! Reads the text files that an application writes.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

/// Bytes at the end of a log in which its last lines are looked for.
const TAIL: u64 = 16 << 10;
/// Maximum number of characters of a quoted line.
const MAX_QUOTED: usize = 300;

/// Returns the last `count` lines that are not blank, without control characters. A long line ends with `...`.
pub(crate) fn last_lines(path: &Path, count: usize) -> io::Result<Vec<String>> {
    let mut file = File::open(path).map_err(at(path))?;
    file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(TAIL)))?;
    let mut bytes = Vec::new();
    file.take(TAIL).read_to_end(&mut bytes)?;
    let quote = |line: &str| {
        let kept: String = line.chars().take(MAX_QUOTED).collect();
        let rest = if kept.len() < line.len() { "..." } else { "" };
        kept.replace(char::is_control, " ") + rest
    };
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    Ok(lines[lines.len().saturating_sub(count)..].iter().copied().map(quote).collect())
}

/// Returns the line that best explains why a process exited: the last that is not a frame of a stack trace.
pub(crate) fn last_message(path: &Path) -> io::Result<Option<String>> {
    // The JVM and Node print an exception first, and then its frames, indented. Node ends with its version.
    let is_trace = |line: &String| line.starts_with([' ', '}']) || line.starts_with("Node.js v");
    let mut lines = last_lines(path, usize::MAX)?;
    Ok(lines.iter().rfind(|line| !is_trace(line)).cloned().or_else(|| lines.pop()))
}

/// Returns a function that adds `path` to an error.
pub(crate) fn at(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}

/// Follows a file that is being appended to.
#[derive(Debug)]
pub(crate) struct Follower {
    path: PathBuf,
    position: u64,
}

impl Follower {
    pub(crate) fn new(path: PathBuf) -> Self {
        Self { path, position: 0 }
    }

    /// Starts again at the first line.
    pub(crate) fn rewind(&mut self) {
        self.position = 0;
    }

    /// Passes each new complete line to `on_line`. The file need not exist yet.
    pub(crate) fn read(&mut self, mut on_line: impl FnMut(&[u8])) -> io::Result<()> {
        let mut file = match File::open(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            opened => opened.map_err(at(&self.path))?,
        };
        let length = file.metadata()?.len();
        if length < self.position {
            self.rewind();
        }
        file.seek(SeekFrom::Start(self.position))?;
        let mut reader = BufReader::new(file.take(length - self.position));
        let mut line = Vec::new();
        while reader.read_until(b'\n', &mut line).map_err(at(&self.path))? > 0 && line.ends_with(b"\n") {
            self.position += line.len() as u64;
            on_line(&line);
            line.clear();
        }
        Ok(())
    }
}

#[test]
fn the_last_message_of_a_stack_trace_is_its_exception() {
    let log = tempfile::NamedTempFile::new().unwrap();
    for (text, expected) in [
        ("started\nCaused by: NoSuchFile\n\tat Main.main(Main.java:6)\n\t... 3 more\n", Some("Caused by: NoSuchFile")),
        (
            "Error: timeout\n    at run (main.js:3:1) {\n  retriable: false\n}\n\nNode.js v20.1.0\n",
            Some("Error: timeout"),
        ),
        ("  indented\n", Some("  indented")),
        ("", None),
    ] {
        std::fs::write(&log, text).unwrap();
        assert_eq!(last_message(log.path()).unwrap().as_deref(), expected);
    }
}
