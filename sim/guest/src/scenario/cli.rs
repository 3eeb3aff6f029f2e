//! The `sim` command line, in an executable that contains guests.

use std::io::Write as _;
use std::process::ExitCode;
use std::sync::Arc;

use super::Guests;

impl Guests {
    /// Runs the `sim` command line with these programs, so that `run`, `survey`, `fuzz`, `shrink`, `replay`, `report`
    /// and the other commands accept scenarios with guests. Return the result from `main`.
    ///
    /// # Panics
    /// If it is called twice in one process.
    pub fn main(self) -> ExitCode {
        let watchdog = self.watchdog.clone();
        assert!(faultline_run::guests::install(Arc::new(self)), "`Guests::main` can be called only once");
        watchdog.supervise(faultline_cli::main).unwrap_or_else(|hang| {
            // Standard output may be locked by the thread that hangs. If this write fails, the status still shows it.
            let _ =
                writeln!(std::io::stderr(), "FAIL  {hang}\n  in {} with {}", hang.scenario.name, hang.seeds.flags());
            faultline_cli::Exit::Broken.into()
        })
    }
}
