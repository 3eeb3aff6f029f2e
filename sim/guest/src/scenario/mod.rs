//! Guests in a scenario: their programs, the backend that runs them, and the entry points for tests and executables.

mod backend;
mod check;
#[cfg(feature = "cli")]
mod cli;
#[cfg(feature = "kafka")]
mod kafka;
mod live;
#[cfg(not(feature = "kafka"))]
mod no_kafka;
mod watchdog;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use faultline_cluster::guest::Backend;
use faultline_run::guests::Launcher;
use faultline_scenario::{Scenario, Seeds};

pub use self::check::{Check, CheckError, Failure};
use self::watchdog::Watchdog;
use crate::runtime::Main;

/// The programs that a scenario's guests run, by name.
///
/// A program is called for every start of a guest, on the thread that executes the run. It may be called again to
/// restore a snapshot, so it must keep its state in its tasks, in [`store`](crate::store) or in
/// [`with_shared`](crate::with_shared), and not in statics.
#[derive(Clone, Debug, Default)]
#[must_use = "nothing runs before `check` or `main`"]
pub struct Guests {
    programs: Vec<Program>,
    watchdog: Watchdog,
}

#[derive(Clone)]
struct Program {
    name: String,
    is_client: bool,
    start: Arc<dyn Fn() -> Main + Send + Sync>,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Guests {
    /// Returns an empty set of programs.
    pub fn new() -> Self {
        Self::default()
    }

    /// Registers a program. If it returns an error, the supervisor restarts it.
    ///
    /// # Panics
    /// If the name is taken, or is not 1 to 58 letters, digits, `-`, `.` and `_`.
    #[track_caller]
    pub fn host<F, Fut>(self, name: &str, program: F) -> Self
    where
        F: Fn() -> Fut + Send + Sync + 'static,
        Fut: Future<Output = crate::Result> + 'static,
    {
        self.with(Program { name: name.to_owned(), is_client: false, start: Arc::new(move || Box::pin(program())) })
    }

    /// Registers a program that drives the test: it starts last, generated faults do not target it, and it must return
    /// `Ok`. In a scenario file, its guests need `client: true`.
    ///
    /// # Panics
    /// As [`Self::host`].
    #[track_caller]
    pub fn client<F, Fut>(self, name: &str, program: F) -> Self
    where
        F: Fn() -> Fut + Send + Sync + 'static,
        Fut: Future<Output = crate::Result> + 'static,
    {
        self.with(Program { name: name.to_owned(), is_client: true, start: Arc::new(move || Box::pin(program())) })
    }

    #[track_caller]
    fn with(mut self, program: Program) -> Self {
        let name = &program.name;
        // The default scenario appends `-site`, and a scenario's names have up to 63 characters.
        let is_valid = name.len() <= 58 && faultline_scenario::guest::is_name(name);
        assert!(is_valid, "{name:?} is not a valid name for a program; use up to 58 letters, digits, `-`, `.` and `_`");
        assert!(self.programs.iter().all(|known| known.name != *name), "the program `{name}` is registered twice");
        self.programs.push(program);
        self
    }

    /// Sets the real time for which a task may run without reaching an `.await`. The default is 20 s.
    pub fn hang_limit(mut self, limit: Duration) -> Self {
        self.watchdog.limit = limit;
        self
    }

    /// Returns `scenario` with these programs attached, for `faultline::check` and the rest of the library.
    pub fn attach(&self, mut scenario: Scenario) -> Scenario {
        faultline_run::guests::attach(&mut scenario, Arc::new(self.clone()));
        scenario
    }
}

impl Launcher for Guests {
    fn programs(&self) -> Vec<String> {
        self.programs.iter().map(|program| program.name.clone()).collect()
    }

    fn is_client(&self, program: &str) -> bool {
        self.programs.iter().any(|known| known.name == program && known.is_client)
    }

    fn launch(&self, scenario: &Arc<Scenario>, seeds: Seeds) -> Arc<dyn Backend> {
        Arc::new(backend::Journalled::new(backend::Setup {
            guests: self.clone(),
            scenario: Arc::clone(scenario),
            seeds,
        }))
    }
}
