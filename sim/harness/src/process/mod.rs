//! A user's command with all its descendants, none of which outlives `sim`.

#[cfg(unix)]
mod unix;

use std::io;
use std::process::{Child, Command, ExitStatus};

/// A signal for a whole tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// SIGTERM.
    Terminate,
    /// SIGKILL.
    Kill,
    /// SIGSTOP.
    Pause,
    /// SIGCONT.
    Resume,
}

/// A running command. Dropping it kills its processes.
#[derive(Debug)]
pub struct ProcessTree {
    child: Child,
    #[cfg(unix)]
    family: unix::Family,
}

impl ProcessTree {
    /// Starts `command`. With `keeps_terminal` it stays in the caller's process group, so that it can read the terminal.
    ///
    /// # Errors
    /// The command cannot be started. The error names it.
    pub fn spawn(command: &mut Command, keeps_terminal: bool) -> io::Result<Self> {
        #[cfg(unix)]
        let tree = unix::Family::spawn(command, keeps_terminal).map(|(child, family)| Self { child, family });
        #[cfg(not(unix))]
        let (tree, _) = (command.spawn().map(|child| Self { child }), keeps_terminal);
        let program = command.get_program().display();
        tree.map_err(|error| io::Error::new(error.kind(), format!("cannot start {program}: {error}")))
    }

    /// Returns the exit status once the command itself has exited.
    ///
    /// # Errors
    /// The system cannot report the status.
    pub fn status(&mut self) -> io::Result<Option<ExitStatus>> {
        self.child.try_wait()
    }

    /// Like [`Self::status`], but also waits for the descendants. A shell exits on SIGTERM before its children do.
    ///
    /// # Errors
    /// The system cannot report the status.
    pub fn final_status(&mut self) -> io::Result<Option<ExitStatus>> {
        let status = self.status()?;
        #[cfg(unix)]
        let status = status.filter(|_| self.family.is_gone());
        Ok(status)
    }

    /// Sends a signal to each process once.
    ///
    /// # Errors
    /// A process belongs to another user, or the system has no such signal.
    pub fn signal(&mut self, signal: Signal) -> io::Result<()> {
        #[cfg(unix)]
        return self.family.signal(signal, self.child.try_wait()?.is_none());
        #[cfg(not(unix))]
        match signal {
            Signal::Terminate | Signal::Kill => self.child.kill(),
            Signal::Pause | Signal::Resume => Err(io::Error::other("pausing a process needs Unix")),
        }
    }
}

impl Drop for ProcessTree {
    fn drop(&mut self) {
        // There is no caller left to report an error to.
        let _ = self.signal(Signal::Kill).and_then(|()| self.child.wait());
    }
}

/// Raises the limit on open files as far as the system allows. Each run has a port per instance and broker.
pub(crate) fn raise_file_limit() {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
        /// The most that macOS accepts (`OPEN_MAX`).
        const WANTED: u64 = 10_240;
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let current = current.map(|current| current.max(WANTED.min(maximum.unwrap_or(WANTED))));
        // If the old limit is too low, opening a port reports it.
        let _ = setrlimit(Resource::Nofile, Rlimit { current, maximum });
    }
}
