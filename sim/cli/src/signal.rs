//! Handles Ctrl-C and SIGTERM, which stop long-running work early.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use super::Failure;

/// Whether a signal has arrived, and which.
#[derive(Debug, Default)]
struct SignalState {
    to_end: Arc<AtomicBool>,
    by: Arc<AtomicUsize>,
}

static SIGNALS: OnceLock<SignalState> = OnceLock::new();

/// Returns a flag that the first signal sets. A second signal ends the process immediately. The handlers are installed
/// only once.
///
/// # Errors
/// The signal handlers cannot be installed.
pub(super) fn interruptible() -> Result<Arc<AtomicBool>, Failure> {
    if let Some(signals) = SIGNALS.get() {
        return Ok(signals.to_end.clone());
    }
    let signals = SIGNALS.get_or_init(SignalState::default);
    let listen = |signal| -> io::Result<()> {
        // Order matters: the shutdown handler must test the flag before this signal sets it.
        flag::register_conditional_shutdown(signal, status_after(signal).into(), signals.to_end.clone())?;
        flag::register_usize(signal, signals.by.clone(), signal as usize)?;
        flag::register(signal, signals.to_end.clone())?;
        Ok(())
    };
    [SIGINT, SIGTERM].into_iter().try_for_each(listen)?;
    Ok(signals.to_end.clone())
}

/// Like [`interruptible`], but a closed terminal sets the flag too, unless the process runs under `nohup`.
///
/// # Errors
/// The signal handlers cannot be installed.
pub(super) fn with_hangup() -> Result<Arc<AtomicBool>, Failure> {
    let to_end = interruptible()?;
    // Only Linux shows without unsafe code whether a signal is ignored.
    #[cfg(target_os = "linux")]
    if let (Some(signals), Ok(status)) = (SIGNALS.get(), std::fs::read_to_string("/proc/self/status")) {
        use signal_hook::consts::SIGHUP;
        let ignored =
            status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
        if ignored.is_some_and(|mask| mask & 1 << (SIGHUP - 1) == 0) {
            flag::register_usize(SIGHUP, signals.by.clone(), SIGHUP as usize)?;
            flag::register(SIGHUP, to_end.clone())?;
        }
    }
    Ok(to_end)
}

/// Returns whether a signal has arrived. The flag of [`interruptible`] does not tell, since time limits set it too.
pub(super) fn has_arrived() -> bool {
    SIGNALS.get().is_some_and(|signals| signals.by.load(Ordering::SeqCst) != 0)
}

/// Clears the flag of [`interruptible`] unless a signal has set it, so that the first signal is not taken for a second.
///
/// # Errors
/// The signal handlers cannot be installed.
pub(super) fn rearm() -> Result<(), Failure> {
    let to_end = interruptible()?;
    // In this order, a signal between the two steps is not lost.
    to_end.store(false, Ordering::SeqCst);
    to_end.fetch_or(has_arrived(), Ordering::SeqCst);
    Ok(())
}

/// Returns the exit status for interrupted work.
pub(super) fn status() -> u8 {
    let by = SIGNALS.get().map_or(0, |signals| signals.by.load(Ordering::Relaxed));
    status_after(if by == 0 { SIGINT } else { by as i32 })
}

/// Returns 128 plus the signal number, as shells do.
fn status_after(signal: i32) -> u8 {
    128 + signal as u8
}
