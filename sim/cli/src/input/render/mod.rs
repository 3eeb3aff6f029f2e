//! Runs Helm and Kustomize within limits. Their input may come from a pull request.

pub(crate) mod chart;
pub(crate) mod kustomize;
pub(super) mod remote;

use std::io::{self, ErrorKind, IsTerminal, PipeReader, Read};
use std::process::{Command, Stdio};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use clap::{Arg, ArgAction};
use faultline_harness::process::ProcessTree;

use crate::options::changes::length;
use crate::stopwatch::Stopwatch;

/// The id and name of the flag that turns fetching off.
pub(crate) const OFFLINE: &str = "offline";
/// The environment variable that replaces [`DEFAULT_TIMEOUT`].
const TIMEOUT: &str = "FAULTLINE_RENDER_TIMEOUT";
/// Enough for two of Kustomize's Git commands, which it gives 27 s each.
const DEFAULT_TIMEOUT: &str = "60s";
/// Most bytes on each of a tool's streams. A loop in a template can print without end.
const MAX_OUTPUT: u64 = 100 << 20;
const POLL: Duration = Duration::from_millis(5);

/// The reason why a tool gave no manifests.
pub(crate) enum Error {
    NotInstalled,
    /// It exited with this on its standard error.
    Failed(String),
    /// It could not run to its end. The text is the predicate of a sentence about the command.
    Stopped(String),
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        Self::Stopped(format!("could not run: {error}"))
    }
}

/// Returns `--offline`, for which the released `ClusterArgs` has no field.
pub(crate) fn offline_flag() -> Arg {
    let help = "Let Helm, Kustomize and Maven fetch nothing. A kustomization that needs remote files is then reported as \
         unread";
    Arg::new(OFFLINE).long(OFFLINE).action(ArgAction::SetTrue).help(help)
}

/// Runs a tool and returns its output. None of its processes outlives the call.
///
/// # Errors
/// The tool is missing, fails, or exceeds a limit.
pub(crate) fn run(program: &str, arguments: &[String], is_offline: bool) -> Result<String, Error> {
    let (limit, shown) = timeout()?;
    tracing::debug!(program, ?arguments, "rendering manifests");
    let (stdout, to_stdout) = io::pipe()?;
    let (stderr, to_stderr) = io::pipe()?;
    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::null()).stdout(to_stdout).stderr(to_stderr);
    if is_offline {
        // Stops the clone of a repository whose address `remote` does not recognise.
        command.env("GIT_ALLOW_PROTOCOL", "file");
    }

    // On a terminal, Git may ask for a password.
    let mut tree = match ProcessTree::spawn(&mut command, io::stdin().is_terminal()) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Err(Error::NotInstalled),
        spawned => spawned?,
    };
    // The command holds the pipes open.
    drop(command);
    let (stdout, stderr) = (read(stdout)?, read(stderr)?);

    let stopwatch = Stopwatch::start();
    let status = loop {
        match tree.status()? {
            Some(status) if stdout.is_finished() && stderr.is_finished() => break status,
            _ if stopwatch.elapsed() > limit => {
                return Err(Error::Stopped(format!("did not finish within {shown} ({TIMEOUT} sets this limit)")));
            }
            _ => thread::sleep(POLL),
        }
    };

    let (stdout, stderr) = (join(stdout)?, join(stderr)?);
    if !status.success() {
        let message = String::from_utf8_lossy(&stderr).trim().to_owned();
        return Err(Error::Failed(if message.is_empty() { status.to_string() } else { message }));
    }
    String::from_utf8(stdout).map_err(|error| Error::Stopped(format!("printed {error}")))
}

/// Returns the time limit, and its text.
fn timeout() -> Result<(Duration, String), Error> {
    let given = std::env::var_os(TIMEOUT).filter(|text| !text.is_empty());
    let text = given.map_or_else(|| DEFAULT_TIMEOUT.to_owned(), |text| text.to_string_lossy().into_owned());
    match length(&text).filter(|span| span.as_ns() > 0) {
        Some(span) => Ok((Duration::from_nanos(span.as_ns()), text)),
        None => Err(Error::Stopped(format!("was not run: {TIMEOUT}={text}: expected a positive duration, such as 5m"))),
    }
}

/// Reads a pipe on another thread. Beyond the limit it closes the pipe, which ends the tool.
fn read(pipe: PipeReader) -> io::Result<JoinHandle<io::Result<Vec<u8>>>> {
    thread::Builder::new().spawn(move || {
        let mut bytes = Vec::new();
        pipe.take(MAX_OUTPUT + 1).read_to_end(&mut bytes)?;
        Ok(bytes)
    })
}

fn join(reader: JoinHandle<io::Result<Vec<u8>>>) -> Result<Vec<u8>, Error> {
    let bytes = reader.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
    if bytes.len() as u64 > MAX_OUTPUT {
        return Err(Error::Stopped(format!("printed more than {} MB", MAX_OUTPUT >> 20)));
    }
    Ok(bytes)
}
