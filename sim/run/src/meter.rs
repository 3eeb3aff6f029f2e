//! Counts what a process simulates, so that the gate can limit the cost of commands and tests without a clock.
//!
//! If `FAULTLINE_METER` names a file, each simulation appends a line to it: its events, a tab, and its owner. The owner
//! is `FAULTLINE_METER_OWNER`, or else the name of the thread, which Rust's test harness sets to that of the test.

use std::env;
use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

/// The events that one run has simulated itself. A fork does not pay for those of its original.
#[derive(Debug, Default)]
pub(crate) struct Meter {
    pub(crate) events: u64,
}

impl Drop for Meter {
    fn drop(&mut self) {
        if self.events > 0
            && let Some(path) = env::var_os("FAULTLINE_METER")
            && let Err(error) = append(Path::new(&path), self.events)
        {
            // There is nowhere else to report a failure of standard error.
            let _ = writeln!(io::stderr(), "warning: FAULTLINE_METER={}: {error}", path.display());
        }
    }
}

fn append(path: &Path, events: u64) -> io::Result<()> {
    let owner = env::var_os("FAULTLINE_METER_OWNER");
    let owner = owner.unwrap_or_else(|| std::thread::current().name().unwrap_or_default().into());
    // A single write keeps the lines of concurrent processes apart.
    let line = format!("{events}\t{}\n", owner.display());
    File::options().create(true).append(true).open(path)?.write_all(line.as_bytes())
}
