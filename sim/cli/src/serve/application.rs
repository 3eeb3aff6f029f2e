//! The user's command.

use std::ffi::OsString;
use std::io;
use std::process::{Child, Command, ExitStatus};
use std::time::Duration;

use crate::Failure;
use crate::stopwatch::Stopwatch;

/// Time that the command gets to exit after SIGTERM, before it is killed.
const GRACE: Duration = Duration::from_secs(5);

/// A running command. Dropping it kills the command, so that it never outlives `sim`.
#[derive(Debug)]
pub(super) struct Application {
    child: Child,
    terminated: Option<Stopwatch>,
}

impl Application {
    /// Starts `program` with additional environment variables.
    pub(super) fn start(
        program: &OsString,
        arguments: &[OsString],
        variables: &[(String, String)],
    ) -> Result<Self, Failure> {
        let mut command = Command::new(program);
        command.args(arguments).envs(variables.iter().cloned());
        let child =
            command.spawn().map_err(|error| Failure::Input(format!("cannot start {}: {error}", program.display())))?;
        Ok(Self { child, terminated: None })
    }

    /// Returns the exit status once the command has exited.
    pub(super) fn status(&mut self) -> io::Result<Option<ExitStatus>> {
        self.child.try_wait()
    }

    /// Asks the command to exit, and kills it if it has been asked for longer than [`GRACE`].
    pub(super) fn terminate(&mut self) -> io::Result<()> {
        if self.status()?.is_some() {
            return Ok(());
        }
        match self.terminated {
            Some(since) if since.elapsed() >= GRACE => self.child.kill(),
            Some(_) => Ok(()),
            None => {
                self.terminated = Some(Stopwatch::start());
                self.send_sigterm()
            }
        }
    }

    #[cfg(unix)]
    fn send_sigterm(&self) -> io::Result<()> {
        use rustix::process::{Pid, Signal, kill_process};
        Ok(kill_process(Pid::from_child(&self.child), Signal::TERM)?)
    }

    #[cfg(not(unix))]
    fn send_sigterm(&mut self) -> io::Result<()> {
        self.child.kill()
    }

    /// Waits for the command to exit, and terminates it if it is still running after [`GRACE`].
    pub(super) fn finish(mut self) -> io::Result<ExitStatus> {
        let since = Stopwatch::start();
        loop {
            if let Some(status) = self.status()? {
                return Ok(status);
            }
            if since.elapsed() >= GRACE {
                self.terminate()?;
            }
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for Application {
    fn drop(&mut self) {
        // Killing a command that has exited does nothing, and there is no one left to report an error to.
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}
