//! A temporary directory and a process in it, which do not outlive this process even after SIGKILL.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result};

/// The directory. A janitor process cleans up when our end of its input closes.
#[derive(Debug)]
pub struct Scratch {
    /// Its absolute path.
    pub path: PathBuf,
    janitor: Child,
}

impl Scratch {
    /// Creates an empty directory in `parent`.
    ///
    /// # Errors
    /// The directory cannot be created, or there is no shell.
    pub fn new(parent: &Path) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("faultline-kafka-").tempdir_in(parent);
        let directory = directory.with_context(|| format!("cannot create a directory in {}", parent.display()))?;

        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", include_str!("janitor.sh"), "faultline-janitor"]).arg(directory.path());
        shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        let janitor = spawn_detached(&mut shell).context("--kafka-jars needs /bin/sh")?;
        Ok(Self { path: directory.keep(), janitor })
    }

    /// Starts the directory's process.
    ///
    /// # Errors
    /// It cannot start, or the janitor is gone.
    pub fn spawn(&mut self, command: &mut Command) -> io::Result<Child> {
        let child = spawn_detached(command.current_dir(&self.path))?;
        self.name_victim(&child.id().to_string())?;
        Ok(child)
    }

    /// Records that the process has been waited for, so that its id may soon be another's.
    ///
    /// # Errors
    /// The janitor is gone.
    pub fn forget_process(&mut self) -> io::Result<()> {
        self.name_victim("")
    }

    fn name_victim(&mut self, group: &str) -> io::Result<()> {
        self.janitor.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?.write_all(format!("{group}\n").as_bytes())
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // Waiting closes the janitor's input. It fails only if the janitor is gone, and then nothing is left to try.
        _ = self.janitor.wait();
    }
}

/// Starts a process in a group of its own, which Ctrl-C and a kill of our group do not reach.
fn spawn_detached(command: &mut Command) -> io::Result<Child> {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    command.spawn()
}

/// Returns the parent directory for Kafka's logs. They are real files, whose fsyncs cost nothing in memory.
pub fn parent_of_logs() -> PathBuf {
    // A container's /dev/shm has only 64 MB by default.
    #[cfg(unix)]
    if std::env::var_os("TMPDIR").is_none()
        && rustix::fs::statvfs("/dev/shm").is_ok_and(|memory| memory.f_bavail * memory.f_frsize >= 1 << 30)
    {
        return "/dev/shm".into();
    }
    std::env::temp_dir()
}
