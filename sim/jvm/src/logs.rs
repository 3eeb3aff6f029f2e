//! The logs of the programs.

use std::cell::RefCell;
use std::path::PathBuf;

use faultline_types::time::Instant;

/// The least severe level that a logger writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// TRACE.
    Trace = 0,
    /// DEBUG.
    Debug = 1,
    /// INFO, the default.
    Info = 2,
}

/// A request for logs. It does not change a run.
#[derive(Clone, Debug)]
pub struct Logging {
    /// The absolute path of an existing directory, which gets `UNIT.log` for each unit that logs anything.
    pub directory: PathBuf,
    /// The levels of loggers and of their descendants. The empty name is the root.
    pub levels: Vec<(String, Level)>,
    /// The time for which each unit also gets `UNIT.threads`, with the state and the stack of each thread.
    pub threads_at: Option<Instant>,
}

thread_local! {
    static REQUESTED: RefCell<Option<Logging>> = const { RefCell::new(None) };
}

/// Calls `run`, and keeps the logs of the runs that it creates on this thread. Each replaces the logs of the previous one.
pub fn with_logs<T>(logging: Logging, run: impl FnOnce() -> T) -> T {
    struct Restore(Option<Logging>);
    impl Drop for Restore {
        fn drop(&mut self) {
            REQUESTED.set(self.0.take());
        }
    }

    let _restore = Restore(REQUESTED.replace(Some(logging)));
    run()
}

/// Returns the request of the calling thread.
pub(crate) fn requested() -> Option<Logging> {
    REQUESTED.with_borrow(Clone::clone)
}
