//! The files that the running command reads and writes, so that no output replaces an input or another output.
//!
//! A command declares its outputs first, and reads its inputs before it simulates. A collision is therefore found before
//! the work begins. The ledger is closed until [`open`] is called, so a library's user can still rewrite a file in place.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::Metadata;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use thiserror::Error;

use super::Destination;

static LEDGER: Mutex<Option<Ledger>> = Mutex::new(None);

/// Two uses of one file, of which one would destroy the other.
#[derive(Debug, Error)]
pub enum Collision {
    /// An output is also an input.
    #[error("{output}: would overwrite the input file {input}; choose another name")]
    Input {
        /// The output, with its option.
        output: String,
        /// The input, as it was named.
        input: PathBuf,
    },
    /// Two outputs, each with its option, are one file.
    #[error("{0} and {1} are the same file; choose another name for one")]
    Outputs(String, String),
}

/// The identity of a regular file, whatever the spelling of its path.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Identity {
    /// Device and inode. Unlike a path, they see through hard links, bind mounts and names that ignore case.
    #[cfg(unix)]
    Inode(u64, u64),
    /// A path without links.
    Path(PathBuf),
}

impl Identity {
    fn of(path: &Path) -> Option<Self> {
        #[cfg(unix)]
        if let Ok(found) = path.metadata()
            && found.is_file()
        {
            use std::os::unix::fs::MetadataExt;
            return Some(Self::Inode(found.dev(), found.ino()));
        }
        match Destination::of(path) {
            Ok(Destination::File(file)) => Some(Self::Path(file)),
            Ok(Destination::Descriptor(_) | Destination::Special) => None,
            // The command may be about to create its directory.
            Err(_) => std::path::absolute(path).ok().map(Self::Path),
        }
    }
}

/// Returns whether two paths lead to one regular file that exists.
pub fn is_same_file(path: &Path, other: &Path) -> bool {
    path.is_file() && other.is_file() && Identity::of(path).is_some_and(|file| Identity::of(other) == Some(file))
}

/// A file that the command has read.
#[derive(Clone, Debug)]
pub struct Input {
    /// The file, as it was named.
    pub path: PathBuf,
    when_read: Metadata,
}

impl Input {
    /// Returns whether the file, which now has `length` bytes, has not been written since the command first read it.
    pub fn is_as_read(&self, length: usize) -> bool {
        let is_as_old = |now: Metadata| now.modified().ok() == self.when_read.modified().ok();
        length as u64 == self.when_read.len() && self.path.metadata().is_ok_and(is_as_old)
    }
}

#[derive(Default)]
struct Ledger {
    inputs: BTreeMap<Identity, PathBuf>,
    /// The inputs under each of their names.
    names: BTreeMap<PathBuf, Input>,
    /// The description of each declared output.
    outputs: BTreeMap<Identity, String>,
    /// The paths that the command has written. Reading one back does not make it an input.
    written: BTreeSet<PathBuf>,
}

impl Ledger {
    fn input(&self, identity: &Identity) -> Option<&PathBuf> {
        // A new file may get the inode of an input that has been deleted.
        self.inputs.get(identity).filter(|path| Identity::of(path).as_ref() == Some(identity))
    }
}

fn with_ledger<T>(action: impl FnOnce(&mut Ledger) -> Option<T>) -> Option<T> {
    LEDGER.lock().unwrap_or_else(PoisonError::into_inner).as_mut().and_then(action)
}

/// Keeps the ledger open until it is dropped.
#[derive(Debug)]
#[must_use]
pub struct Open(());

impl Drop for Open {
    fn drop(&mut self) {
        *LEDGER.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

/// Opens an empty ledger for a command.
pub fn open() -> Open {
    *LEDGER.lock().unwrap_or_else(PoisonError::into_inner) = Some(Ledger::default());
    Open(())
}

/// Records an input. The caller must [`check`] before its work begins.
pub fn note_input(path: &Path) {
    with_ledger(|ledger| {
        let when_read = path.metadata().ok().filter(Metadata::is_file)?;
        if ledger.written.contains(path) {
            return None;
        }
        ledger.names.entry(path.to_owned()).or_insert_with(|| Input { path: path.to_owned(), when_read });
        ledger.inputs.insert(Identity::of(path)?, path.to_owned())
    });
}

/// Records an input.
///
/// # Errors
/// A declared output is an input.
pub fn add_input(path: &Path) -> Result<(), Collision> {
    note_input(path);
    check()
}

/// Returns the inputs so far.
pub fn inputs() -> Vec<Input> {
    with_ledger(|ledger| Some(ledger.names.values().cloned().collect())).unwrap_or_default()
}

/// Allows an input to be replaced. The caller has kept a copy of it.
pub fn release(path: &Path) {
    with_ledger(|ledger| ledger.inputs.remove(&Identity::of(path)?));
}

/// Declares an output. `label` names it in errors, as in `--json`.
///
/// # Errors
/// The file is an input, or another output.
pub fn add_output(label: &str, path: &Path) -> Result<(), Collision> {
    let description = format!("{label} {}", path.display());
    let other = with_ledger(|ledger| ledger.outputs.insert(Identity::of(path)?, description.clone()));
    // Outputs to one descriptor follow each other.
    let is_appended = matches!(Destination::of(path), Ok(Destination::Descriptor(_)));
    match other {
        Some(other) if other != description && !is_appended => Err(Collision::Outputs(other, description)),
        _ => check(),
    }
}

/// Compares the declared outputs with the inputs.
///
/// # Errors
/// An output is an input.
pub fn check() -> Result<(), Collision> {
    let collision = with_ledger(|ledger| {
        ledger.outputs.iter().find_map(|(identity, output)| {
            Some(Collision::Input { input: ledger.input(identity)?.clone(), output: output.clone() })
        })
    });
    collision.map_or(Ok(()), Err)
}

/// Refuses to write to an input. This also covers the outputs whose names follow from the work.
pub(super) fn check_write(path: &Path) -> io::Result<()> {
    let input = with_ledger(|ledger| {
        let identity = Identity::of(path)?;
        // The file is about to get another inode.
        ledger.outputs.remove(&identity);
        ledger.written.insert(path.to_owned());
        ledger.input(&identity).cloned()
    });
    match input {
        Some(input) => Err(io::Error::other(format!("would overwrite the input file {}", input.display()))),
        None => Ok(()),
    }
}
