//! The one reader of the user's files. Each read enters the writer's [`ledger`], so that no output replaces the file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use faultline_import::HEAD;
use faultline_record::writer::ledger::{self, Input};

use super::{STANDARD_INPUT, own_output};

static TRACE: Mutex<Trace> = Mutex::new(Trace::new());

/// The facts about this command's reads that the ledger does not hold.
struct Trace {
    /// The content of pipes and of what a tool has printed, by name.
    streams: BTreeMap<PathBuf, Vec<u8>>,
    /// The files that a search has dismissed.
    unrelated: BTreeSet<PathBuf>,
    /// The files of which more than a search's first look was needed.
    used: BTreeSet<PathBuf>,
    listed: BTreeSet<PathBuf>,
}

impl Trace {
    const fn new() -> Self {
        Self { streams: BTreeMap::new(), unrelated: BTreeSet::new(), used: BTreeSet::new(), listed: BTreeSet::new() }
    }
}

fn trace() -> MutexGuard<'static, Trace> {
    TRACE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Forgets the reads of an earlier command of this process.
pub(crate) fn forget() {
    *trace() = Trace::new();
    own_output::set_plan_directory(None);
}

/// Reads a whole file or pipe.
pub(crate) fn read(path: &Path) -> io::Result<Vec<u8>> {
    if path == Path::new(STANDARD_INPUT) || !path.is_file() {
        return stream(path);
    }
    let bytes = fs::read(path)?;
    protect(path, &bytes);
    trace().used.insert(path.to_owned());
    Ok(bytes)
}

/// Reads the first [`HEAD`] bytes of a file.
pub(crate) fn head(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(HEAD as u64).read_to_end(&mut bytes)?;
    protect(path, &bytes);
    Ok(bytes)
}

/// Makes a file an input, unless it is Faultline's own: `--cluster .` also reads the outputs of the previous command,
/// and the next one must be able to replace them. A file that the user has named is in the ledger already.
fn protect(path: &Path, bytes: &[u8]) {
    if !own_output::is_output(path, &String::from_utf8_lossy(&bytes[..bytes.len().min(HEAD)])) {
        ledger::note_input(path);
    }
}

/// Lists a directory.
pub(super) fn list(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = dir.read_dir()?;
    trace().listed.insert(dir.to_owned());
    Ok(entries.filter_map(|entry| Some(entry.ok()?.path())).collect())
}

/// Returns all of standard input or of a pipe, such as `<(kafka-topics --describe)`. It is cached, since it can be read
/// only once.
fn stream(path: &Path) -> io::Result<Vec<u8>> {
    let mut trace = trace();
    if let Some(bytes) = trace.streams.get(path) {
        return Ok(bytes.clone());
    }
    let mut bytes = Vec::new();
    if path == Path::new(STANDARD_INPUT) {
        // The shell may have opened a file for it.
        let file = Path::new("/dev/stdin");
        ledger::add_input(file).map_err(io::Error::other)?;
        trace.unrelated.insert(file.to_owned());
        io::stdin().read_to_end(&mut bytes)?;
    } else {
        bytes = fs::read(path)?;
    }
    trace.streams.insert(path.to_owned(), bytes.clone());
    Ok(bytes)
}

/// Records a file, or all files below a directory, that Helm, Kustomize or Java reads for this command. Like them, it
/// follows links.
pub(crate) fn note_read_by_tool(root: &Path) {
    let mut seen = BTreeSet::new();
    let mut pending = vec![root.to_owned()];
    // The tool reports what cannot be read.
    while let Some(path) = pending.pop() {
        if path.is_file() && head(&path).is_ok() {
            trace().used.insert(path);
        } else if path.is_dir() && !path.ends_with(".git") && path.canonicalize().is_ok_and(|real| seen.insert(real)) {
            pending.extend(list(&path).unwrap_or_default());
        }
    }
}

/// Records what a tool has printed, if that may depend on more than local files.
pub(super) fn note_printed(command: &str, text: &str) {
    trace().streams.insert(command.into(), text.into());
}

/// Records that a file has no bearing on the import, although it has been read.
pub(super) fn note_unrelated(path: &Path) {
    trace().unrelated.insert(path.to_owned());
}

/// Everything that has gone into this command's scenario.
pub(crate) struct Reads {
    pub files: Vec<Input>,
    /// The content of pipes and of what a tool has printed, by name.
    pub streams: BTreeMap<PathBuf, Vec<u8>>,
    /// The directories that were listed.
    pub directories: BTreeSet<PathBuf>,
}

/// Returns the reads so far, without the files that turned out to be unrelated.
pub(crate) fn reads() -> Reads {
    let trace = trace();
    let mut files = ledger::inputs();
    files.retain(|file| trace.used.contains(&file.path) || !trace.unrelated.contains(&file.path));
    Reads { files, streams: trace.streams.clone(), directories: trace.listed.clone() }
}
