//! Handles Ctrl-C and SIGTERM, which stop long-running work early.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use super::Failure;

/// Whether a signal has arrived, and which.
#[derive(Debug, Default)]
struct Told {
    to_end: Arc<AtomicBool>,
    by: Arc<AtomicUsize>,
}

static TOLD: OnceLock<Told> = OnceLock::new();

/// Returns a flag that the first signal sets; a second signal exits immediately. The handlers are installed only once.
///
/// # Errors
/// The signal handlers cannot be installed.
pub(super) fn interruptible() -> Result<Arc<AtomicBool>, Failure> {
    if let Some(told) = TOLD.get() {
        return Ok(told.to_end.clone());
    }
    let told = TOLD.get_or_init(Told::default);
    let listen = |signal| -> io::Result<()> {
        // Order matters: the shutdown handler must test the flag before this signal sets it.
        flag::register_conditional_shutdown(signal, status_after(signal).into(), told.to_end.clone())?;
        flag::register_usize(signal, told.by.clone(), signal as usize)?;
        flag::register(signal, told.to_end.clone())?;
        Ok(())
    };
    [SIGINT, SIGTERM].into_iter().try_for_each(listen)?;
    Ok(told.to_end.clone())
}

/// Returns the exit status for interrupted work.
pub(super) fn status() -> u8 {
    let by = TOLD.get().map_or(0, |told| told.by.load(Ordering::Relaxed));
    status_after(if by == SIGTERM as usize { SIGTERM } else { SIGINT })
}

/// Returns 128 plus the signal number, as shells do.
fn status_after(signal: i32) -> u8 {
    128 + signal as u8
}
