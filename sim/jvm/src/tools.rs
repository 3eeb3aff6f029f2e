//! Runs the JDK's tools, and finds the cache for their results.

use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{env, fs};

use anyhow::{Context, Result, bail, ensure};

use crate::scratch::Scratch;

/// Returns the time after which a JVM that has not answered counts as hung.
///
/// # Errors
/// `FAULTLINE_JVM_TIMEOUT` is not a number of seconds.
pub fn timeout() -> Result<Duration> {
    let Some(text) = env::var_os("FAULTLINE_JVM_TIMEOUT") else { return Ok(Duration::from_secs(60)) };
    match text.to_string_lossy().parse::<u32>() {
        Ok(seconds @ 1..) => Ok(Duration::from_secs(seconds.into())),
        _ => bail!("FAULTLINE_JVM_TIMEOUT is {text:?}; expected a number of seconds, such as 60"),
    }
}

/// Returns the directory for jars and compiled classes, which it creates if necessary.
///
/// # Errors
/// The user has no such directory, or it cannot be created.
pub fn cache() -> Result<PathBuf> {
    let base = match env::var_os("XDG_CACHE_HOME").filter(|path| !path.is_empty()) {
        Some(path) => std::path::absolute(path)?,
        None => env::home_dir().context("set HOME or XDG_CACHE_HOME, for compiled classes")?.join(".cache"),
    };
    let cache = base.join("faultline");
    fs::create_dir_all(&cache).with_context(|| format!("cannot create {}; set XDG_CACHE_HOME", cache.display()))?;
    Ok(cache)
}

/// Runs a program to its end, and returns all that it printed.
///
/// # Errors
/// It cannot start, fails, or takes longer than `timeout`.
pub fn run(command: &mut Command, scratch: &mut Scratch, timeout: Duration) -> Result<String> {
    let name = command.get_program().to_string_lossy().into_owned();
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let child = scratch.spawn(command).with_context(|| format!("cannot run `{name}`"))?;

    let (sender, receiver) = mpsc::channel();
    std::thread::Builder::new().spawn(move || sender.send(child.wait_with_output()))?;
    let Ok(output) = receiver.recv_timeout(timeout) else {
        bail!("`{name}` did not finish in {} s", timeout.as_secs())
    };
    let output = output?;
    scratch.forget_process()?;

    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    ensure!(output.status.success(), "`{name}` failed ({})\n{}", output.status, printed.trim_end());
    Ok(printed)
}
