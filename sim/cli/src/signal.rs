//! Ctrl-C and SIGTERM, by which people and supervisors end long work early.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use super::Failure;

/// What this process was told.
#[derive(Debug, Default)]
struct Told {
    to_end: Arc<AtomicBool>,
    by: Arc<AtomicUsize>,
}

static TOLD: OnceLock<Told> = OnceLock::new();

/// Set by the first signal; the second ends the process at once. A command may consist of several parts that ask for it.
///
/// # Errors
/// Signals cannot be listened to.
pub(super) fn interruptible() -> Result<Arc<AtomicBool>, Failure> {
    if let Some(told) = TOLD.get() {
        return Ok(told.to_end.clone());
    }
    let told = TOLD.get_or_init(Told::default);
    let listen = |signal| -> io::Result<()> {
        // In this order: what ends the process looks whether it was told before.
        flag::register_conditional_shutdown(signal, status_after(signal).into(), told.to_end.clone())?;
        flag::register_usize(signal, told.by.clone(), signal as usize)?;
        flag::register(signal, told.to_end.clone())?;
        Ok(())
    };
    [SIGINT, SIGTERM].into_iter().try_for_each(listen)?;
    Ok(told.to_end.clone())
}

/// The exit status of work that ended early.
pub(super) fn status() -> u8 {
    let by = TOLD.get().map_or(0, |told| told.by.load(Ordering::Relaxed));
    status_after(if by == SIGTERM as usize { SIGTERM } else { SIGINT })
}

/// As shells count it.
fn status_after(signal: i32) -> u8 {
    128 + signal as u8
}
