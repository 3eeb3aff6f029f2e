//! The observer's standard output: history entries and control messages.

use std::io::Write;

use faultline_bridge::observe::history::{Entry, Saw};
use faultline_bridge::observe::record::now_us;

/// Writes an entry about the process `of`, at the current time.
pub(crate) fn see(of: &str, saw: Saw) {
    let entry = Entry { at_us: now_us(), of: of.to_owned(), saw };
    line(&serde_json::to_string(&entry).expect("an entry has only string keys"));
}

/// Writes a control message.
pub(crate) fn report(message: &str) {
    line(&format!("# {}", message.replace(['\r', '\n'], " ")));
}

fn line(text: &str) {
    // If the bridge is gone, standard input ends too, and the clean-up must still run.
    let _ = writeln!(std::io::stdout().lock(), "{text}");
}
