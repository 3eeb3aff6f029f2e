//! The file in which an observer records each change before making it, so that another process can undo it.
//!
//! Each line is a complete [`Record`] without credentials, and the last whole line counts. The observer holds a lock on
//! the file for as long as it runs, and deletes the file once it has verified its rollback.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::properties::Property;
use crate::Error;

/// One observer's part in a run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) pid: u32,
    /// The observer's host in the inventory. Hosts may share a file system.
    pub(crate) host: String,
    /// The inventory's endpoints of the servers. One host may observe the clusters of several inventories.
    pub(crate) endpoints: Vec<String>,
    /// The changes that may be in effect, by the cluster's name.
    pub(crate) clusters: BTreeMap<String, Changes>,
}

/// The changes to one cluster.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Changes {
    pub(crate) cluster_id: String,
    /// The brokers' advertised listeners.
    pub(crate) servers: Vec<String>,
    pub(crate) topics: Vec<String>,
    /// The topics that MirrorMaker creates for the run.
    pub(crate) remote_topics: Vec<String>,
    pub(crate) properties: Vec<Property>,
}

/// A record, with its locked file if it has one.
#[derive(Debug, Default)]
pub(crate) struct Journal {
    pub(crate) record: Record,
    file: Option<(PathBuf, File)>,
}

impl Journal {
    /// Creates the file.
    pub(crate) fn create(&mut self, name: &str) -> Result<(), Error> {
        let directory = directory().ok_or_else(|| Error::Invalid("the user has no home directory".to_owned()))?;
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(true).create(&directory).map_err(about(&directory))?;
        let path = directory.join(format!("{name}.jsonl"));
        let file = File::create_new(&path).map_err(about(&path))?;
        if let Err(error) = file.lock().and_then(|()| append(&file, &self.record)) {
            remove(&path)?;
            return Err(about(&path)(error));
        }
        self.file = Some((path, file));
        Ok(())
    }

    /// Takes over the file of an observer that has exited. Returns `None` if the observer has deleted it, and
    /// [`Error::Unavailable`] while it runs.
    pub(crate) fn adopt(path: &Path) -> Result<Option<Self>, Error> {
        let Some(file) = if_exists(File::options().append(true).open(path)).map_err(about(path))? else {
            return Ok(None);
        };
        file.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => Error::Unavailable("it is still running".to_owned()),
            TryLockError::Error(error) => about(path)(error),
        })?;
        file.set_len(whole_lines(path)?.len() as u64).map_err(about(path))?;
        Ok(read(path)?.map(|record| Self { record, file: Some((path.to_owned(), file)) }))
    }

    pub(crate) fn path(&self) -> Option<&Path> {
        self.file.as_ref().map(|(path, _)| path.as_path())
    }

    /// Updates the changes to a cluster, and syncs them to the disk.
    pub(crate) fn update(&mut self, cluster: &str, update: impl FnOnce(&mut Changes)) -> Result<(), Error> {
        update(self.record.clusters.entry(cluster.to_owned()).or_default());
        self.file.as_ref().map_or(Ok(()), |(path, file)| append(file, &self.record).map_err(about(path)))
    }

    pub(crate) fn is_asked_to_stop(&self) -> bool {
        self.path().is_some_and(|path| stop_file(path).exists())
    }

    pub(crate) fn delete(self) -> Result<(), Error> {
        self.path().map_or(Ok(()), |path| remove(path).and_then(|()| remove(&stop_file(path))))
    }
}

/// Asks the observer of a journal to roll back and exit.
pub(super) fn ask_to_stop(path: &Path) -> Result<(), Error> {
    fs::write(stop_file(path), "").map_err(about(path))
}

/// Returns whether the observer of a journal is running.
pub(super) fn is_active(path: &Path) -> Result<bool, Error> {
    match if_exists(File::open(path)).map_err(about(path))?.map(|file| file.try_lock_shared()) {
        None | Some(Ok(())) => Ok(false),
        Some(Err(TryLockError::WouldBlock)) => Ok(true),
        Some(Err(TryLockError::Error(error))) => Err(about(path)(error)),
    }
}

fn stop_file(path: &Path) -> PathBuf {
    path.with_extension("stop")
}

/// Returns the journals of this user on this machine, newest first.
pub(super) fn all() -> Result<Vec<PathBuf>, Error> {
    let Some(directory) = directory() else { return Ok(Vec::new()) };
    let entries = if_exists(fs::read_dir(&directory)).map_err(about(&directory))?.into_iter().flatten();
    let paths: io::Result<Vec<_>> = entries.map(|entry| Ok(entry?.path())).collect();
    let mut paths = paths.map_err(about(&directory))?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "jsonl"));
    paths.sort_by(|a, b| b.cmp(a));
    Ok(paths)
}

/// Returns the current record of a journal; `None` if it has been deleted or has none yet.
pub(super) fn read(path: &Path) -> Result<Option<Record>, Error> {
    let text = whole_lines(path)?;
    let Some((index, line)) = text.lines().enumerate().last() else { return Ok(None) };
    serde_json::from_str(line).map(Some).map_err(|error| {
        Error::Invalid(format!(
            "{}:{}: the journal is damaged at column {}; undo the changes that it lists, and delete it",
            path.display(),
            index + 1,
            error.column()
        ))
    })
}

/// Omits a torn last line, whose change was never sent.
fn whole_lines(path: &Path) -> Result<String, Error> {
    let mut text = if_exists(fs::read_to_string(path)).map_err(about(path))?.unwrap_or_default();
    text.truncate(text.rfind('\n').map_or(0, |end| end + 1));
    Ok(text)
}

fn append(mut file: &File, record: &Record) -> io::Result<()> {
    file.write_all((serde_json::to_string(record)? + "\n").as_bytes())?;
    file.sync_all()
}

fn directory() -> Option<PathBuf> {
    let given = std::env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|path| path.is_absolute());
    Some(given.or_else(|| Some(std::env::home_dir()?.join(".local/state")))?.join("faultline"))
}

fn remove(path: &Path) -> Result<(), Error> {
    if_exists(fs::remove_file(path)).map(drop).map_err(about(path))
}

fn if_exists<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => Ok(None),
        result => result.map(Some),
    }
}

fn about(path: &Path) -> impl Fn(io::Error) -> Error {
    move |error| Error::Invalid(format!("{}: {error}", path.display()))
}
