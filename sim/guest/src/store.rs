//! A guest's files on its host's simulated disk.
//!
//! Files survive restarts. A power loss takes away the changes since the last completed [`sync`]: by default it keeps a
//! random prefix of them, and may cut the last append short. Disk faults make writes and syncs slow or fail.
//!
//! All functions panic outside a guest.

use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::task::Poll;

use faultline_types::process::DiskError;

use crate::os::{self, files::Change};

/// Returns the content of a file, or `None` if it does not exist.
pub fn read(name: &str) -> Option<Vec<u8>> {
    os::with(|os| os.me().files.current.get(name).cloned())
}

/// Returns the names of all files, sorted.
pub fn list() -> Vec<String> {
    os::with(|os| os.me().files.current.keys().map(ToString::to_string).collect())
}

/// Replaces a file atomically, as writing a temporary file and renaming it does.
///
/// # Errors
/// The disk is full or failing.
pub fn write(name: &str, bytes: impl AsRef<[u8]>) -> io::Result<()> {
    change(name, Change::Replace(bytes.as_ref().to_vec()))
}

/// Appends to a file, creating it if necessary.
///
/// # Errors
/// The disk is full or failing.
pub fn append(name: &str, bytes: impl AsRef<[u8]>) -> io::Result<()> {
    change(name, Change::Append(bytes.as_ref().to_vec()))
}

/// Removes a file, if it exists.
///
/// # Errors
/// The disk is failing.
pub fn remove(name: &str) -> io::Result<()> {
    change(name, Change::Remove)
}

fn change(name: &str, change: Change) -> io::Result<()> {
    os::with(|os| {
        // A killed process runs no destructors, so what they write must not arrive.
        if os.me().incarnation.is_dying {
            return Ok(());
        }
        let before = os.me().files.current.get(name).map_or(0, Vec::len) as u64;
        let (written, freed) = match &change {
            Change::Replace(bytes) => (os.ctx().write(bytes.len() as u64), before),
            Change::Append(bytes) => (os.ctx().write(bytes.len() as u64), 0),
            Change::Remove => (os.ctx().check_dir(0), before),
        };
        written.map_err(error)?;
        os.ctx().free(freed);
        let now = os.turn.now;
        os.me().files.change(now, name, change);
        Ok(())
    })
}

/// Makes all earlier changes of all files durable. It takes the disk's `fsync` time.
///
/// # Errors
/// The disk is failing. The changes then stay unsynced.
pub async fn sync() -> io::Result<()> {
    let token = os::with(|os| {
        let token = os.me().files.begin_sync();
        os.ctx().fsync(token);
        token
    });
    poll_fn(|cx| {
        os::with(|os| {
            let files = &mut os.me().files;
            let result = files.take_result(token);
            result.map_or_else(
                || {
                    files.waiters.add(cx);
                    Poll::Pending
                },
                |result| Poll::Ready(result.map_err(error)),
            )
        })
    })
    .await
}

fn error(error: DiskError) -> io::Error {
    match error {
        DiskError::Full => ErrorKind::StorageFull.into(),
        DiskError::Io => io::Error::other("input/output error"),
    }
}
