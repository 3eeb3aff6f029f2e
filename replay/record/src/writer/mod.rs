//! The writer of output files. It replaces a file atomically, keeps the links that lead to it, and refuses the inputs in
//! the [`ledger`].

pub mod ledger;

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// Most symbolic links that are followed, as on Linux (`MAXSYMLINKS`).
const MAX_LINKS: usize = 40;
/// Most names that are tried for a temporary file. Only a killed writer leaves one behind.
const MAX_TEMPORARY_NAMES: u32 = 1_000;

/// The end of a chain of symbolic links.
enum Destination {
    /// A regular file, which may not exist yet.
    File(PathBuf),
    /// An open descriptor, such as `/dev/fd/1`. Its owner would lose a file that was replaced.
    Descriptor(PathBuf),
    /// A device, pipe, socket or directory.
    Special,
}

impl Destination {
    fn of(path: &Path) -> io::Result<Self> {
        let mut path = std::path::absolute(path)?;
        for _ in 0..MAX_LINKS {
            let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else { return Ok(Self::Special) };
            let directory = fs::canonicalize(parent)?;
            let resolved = directory.join(name);
            if directory == Path::new("/dev/fd") || directory.starts_with("/proc") && directory.ends_with("fd") {
                return Ok(Self::Descriptor(resolved));
            }

            match fs::symlink_metadata(&resolved) {
                Ok(found) if found.is_symlink() => path = directory.join(fs::read_link(&resolved)?),
                Ok(found) if !found.is_file() => return Ok(Self::Special),
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => return Ok(Self::File(resolved)),
            }
        }
        Err(io::Error::other("too many levels of symbolic links"))
    }
}

/// Writes a whole file, leaving nothing behind on failure.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write_for(Readers::AsBefore, path, bytes)
}

/// Writes a whole file that only its owner can read.
///
/// # Errors
/// The file is an input of the command, or cannot be written.
pub fn write_private(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write_for(Readers::Owner, path, bytes)
}

/// The users who may read a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Readers {
    /// Those of the file that it replaces, or else the default.
    AsBefore,
    Owner,
}

fn write_for(readers: Readers, path: &Path, bytes: &[u8]) -> io::Result<()> {
    ledger::check_write(path)?;
    match Destination::of(path)? {
        Destination::File(file) => replace(readers, &file, bytes),
        // A second descriptor would have its own position, and later output would overwrite these bytes.
        Destination::Descriptor(number) if number.ends_with("1") => {
            io::stdout().write_all(bytes)?;
            io::stdout().flush()
        }
        Destination::Descriptor(number) if number.ends_with("2") => io::stderr().write_all(bytes),
        Destination::Descriptor(other) => File::options().append(true).open(other)?.write_all(bytes),
        Destination::Special => fs::write(path, bytes),
    }
}

/// Creates or empties a file that is written piece by piece.
///
/// # Errors
/// The file is an input of the command, or cannot be created.
pub fn create(path: &Path) -> io::Result<File> {
    ledger::check_write(path)?;
    File::create(path)
}

fn replace(readers: Readers, path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut options = File::options();
    #[cfg(unix)]
    if readers == Readers::Owner {
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    }
    let (temporary, file) = create_next_to(path, options.write(true).create_new(true))?;
    let fill = |mut file: File| {
        if readers == Readers::AsBefore
            && let Ok(old) = fs::metadata(path)
            && old.permissions() != file.metadata()?.permissions()
        {
            file.set_permissions(old.permissions())?;
        }
        file.write_all(bytes)
    };

    let written = fill(file).and_then(|()| fs::rename(&temporary, path));
    if written.is_err() {
        // Report the write error, even if the cleanup also fails.
        let _ = fs::remove_file(&temporary);
    }
    written
}

/// Creates a temporary file under a name that nothing else has.
fn create_next_to(path: &Path, options: &fs::OpenOptions) -> io::Result<(PathBuf, File)> {
    let mut attempt = 0;
    loop {
        let mut name = path.as_os_str().to_owned();
        name.push(if attempt == 0 { ".partial".to_owned() } else { format!(".{attempt}.partial") });
        match options.open(&name) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists && attempt < MAX_TEMPORARY_NAMES => attempt += 1,
            created => return Ok((name.into(), created?)),
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{FileTypeExt, PermissionsExt, symlink};

    use super::*;

    #[test]
    fn a_special_file_is_not_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("socket");
        let _listener = std::os::unix::net::UnixListener::bind(&path).unwrap();
        assert!(write(&path, b"text").is_err(), "a socket cannot be opened as a file");
        assert!(fs::metadata(&path).unwrap().file_type().is_socket());
    }

    #[test]
    fn a_chain_of_links_is_followed_even_if_its_file_is_new() {
        let dir = tempfile::tempdir().unwrap();
        let [first, second, file] = ["first", "second", "file"].map(|name| dir.path().join(name));
        symlink("second", &first).unwrap();
        symlink(&file, &second).unwrap();
        for text in ["new", "replaced"] {
            write(&first, text.as_bytes()).unwrap();
            assert_eq!(fs::read_to_string(&file).unwrap(), text);
            assert!(first.is_symlink() && second.is_symlink());
        }
    }

    #[test]
    fn a_loop_of_links_is_an_error() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("loop");
        symlink("loop", &path).unwrap();
        assert_eq!(write(&path, b"").unwrap_err().to_string(), "too many levels of symbolic links");
    }

    #[test]
    fn a_private_file_stays_private_and_its_neighbour_stays_intact() {
        let dir = tempfile::tempdir().unwrap();
        let [path, neighbour] = ["file", "file.partial"].map(|name| dir.path().join(name));
        fs::write(&neighbour, "mine").unwrap();
        fs::write(&path, "old").unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).unwrap();

        write(&path, b"new").unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(fs::read_to_string(&neighbour).unwrap(), "mine");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 2);
    }
}
