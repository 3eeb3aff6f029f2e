//! Clusters under test, in the test suite of whoever owns them.
//!
//! ```no_run
//! # use sim as faultline;
//! #[test]
//! fn survives() {
//!     faultline::check("stretch.yaml").seeds(0..200).assert_lawful();
//! }
//! ```

use std::fmt;
use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::{env, io, thread};

use faultline_record::base;
use faultline_record::file::FileError;
use faultline_report::page::{self, Collector, Command, Page};
use faultline_report::plan::Plan;
use faultline_report::report::command::quoted;
use faultline_scenario::build::BuildError;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::observation::Observed;
use thiserror::Error;

/// The runs of a scenario that are to obey every law and every expectation. `scenario` is the path of a scenario file, from the folder of the
/// crate under test, the name of one of the library, or a [`Scenario`] built in Rust.
pub fn check(scenario: impl Source) -> Check {
    Check { scenario: scenario.scenario().map(Arc::new), seeds: 0..1, jobs: None, folder: None }
}

/// Runs to be made.
#[derive(Debug)]
#[must_use = "nothing runs before `run` or `assert_lawful`"]
pub struct Check {
    scenario: Result<Arc<Scenario>, CheckError>,
    seeds: Range<u64>,
    jobs: Option<usize>,
    folder: Option<PathBuf>,
}

/// Why there was nothing to run, or nothing could be kept of a failure.
#[derive(Debug, Error)]
pub enum CheckError {
    /// The scenario file cannot be read.
    #[error("{}: {error}", path.display())]
    File {
        /// Which.
        path: PathBuf,
        /// Why.
        error: io::Error,
    },
    /// The scenario is none.
    #[error(transparent)]
    Scenario(#[from] BuildError),
    /// The range of seeds holds none, so that a green test would say nothing.
    #[error("{} .. {} holds no seed", .0.start, .0.end)]
    NoSeeds(Range<u64>),
}

/// A run that broke a law or an expectation: the one with the smallest seed.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The scenario's name.
    pub scenario: String,
    /// Its seed. The same seed gives the same run, on every machine.
    pub seed: u64,
    /// The law, such as `R-LOG-MATCH`, or the expectation.
    pub law: String,
    /// What was wrong, when, and what it meant.
    pub what: String,
    /// The replay file, for `sim replay`, `sim shrink` and `sim odds`.
    pub replay: Result<PathBuf, String>,
    /// The run as a page.
    pub page: Result<PathBuf, String>,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { scenario, seed, law, what, replay, page } = self;
        writeln!(f, "{scenario}, seed {seed}: {law}")?;
        f.write_str(what)?;
        for (name, file) in [("replay file", replay), ("page", page)] {
            match file {
                Ok(path) => writeln!(f, "  {name:<12} {}", path.display())?,
                Err(why) => writeln!(f, "  {name:<12} none: {why}")?,
            }
        }
        Ok(())
    }
}

/// What [`check`] takes.
pub trait Source {
    /// The scenario.
    ///
    /// # Errors
    /// There is none, or it is not valid.
    fn scenario(self) -> Result<Scenario, CheckError>;
}

impl Source for Scenario {
    fn scenario(self) -> Result<Scenario, CheckError> {
        Ok(self)
    }
}

impl Source for &Path {
    fn scenario(self) -> Result<Scenario, CheckError> {
        let bytes = std::fs::read(self).map_err(|error| CheckError::File { path: self.to_owned(), error })?;
        let text = faultline_scenario::encoding::decode(&bytes).map_err(|error| CheckError::File {
            path: self.to_owned(),
            error: io::Error::new(io::ErrorKind::InvalidData, error.to_string()),
        })?;
        Ok(base::parse(self, &text).map_err(BuildError::Invalid)?)
    }
}

/// A path where it looks like one, with a dot or a slash; otherwise a name of the library.
impl Source for &str {
    fn scenario(self) -> Result<Scenario, CheckError> {
        if base::is_path(self) { Path::new(self).scenario() } else { Ok(Scenario::library(self)?) }
    }
}

/// A scenario that was built, or why it was not.
impl<E: Into<CheckError>> Source for Result<Scenario, E> {
    fn scenario(self) -> Result<Scenario, CheckError> {
        self.map_err(Into::into)
    }
}

impl Check {
    /// The seeds to run. Without it there is one run, with seed 0.
    pub fn seeds(self, seeds: Range<u64>) -> Self {
        Self { seeds, ..self }
    }

    /// One seed, such as that of a failure.
    pub fn seed(self, seed: u64) -> Self {
        self.seeds(seed..seed.saturating_add(1))
    }

    /// So many runs at a time, if not one for each core.
    pub fn jobs(self, jobs: usize) -> Self {
        Self { jobs: Some(jobs.max(1)), ..self }
    }

    /// Where a failure leaves its files, if not in `faultline` within cargo's target folder.
    pub fn leaves_in(self, folder: impl Into<PathBuf>) -> Self {
        Self { folder: Some(folder.into()), ..self }
    }

    /// Makes the runs. `Some` is the failure with the smallest seed.
    ///
    /// # Errors
    /// There is no valid scenario, or no seed.
    pub fn run(self) -> Result<Option<Failure>, CheckError> {
        let scenario = self.scenario?;
        if self.seeds.is_empty() {
            return Err(CheckError::NoSeeds(self.seeds));
        }
        let jobs = self.jobs.unwrap_or_else(|| thread::available_parallelism().map_or(1, usize::from));
        let seed = first_failure(&scenario, self.seeds, jobs);
        Ok(seed.and_then(|seed| failure(scenario, seed, &self.folder.unwrap_or_else(own_folder))))
    }

    /// Makes the runs, and fails the test at the first that breaks a law or an expectation. Seed, replay file and page are named.
    ///
    /// # Panics
    /// Then, and if there is nothing to run.
    #[track_caller]
    pub fn assert_lawful(self) {
        match self.run() {
            Ok(None) => {}
            Ok(Some(failure)) => panic!("{failure}"),
            Err(error) => panic!("{error}"),
        }
    }
}

/// The smallest seed that fails. Seeds are tried in order, so that what lies below the first failure is tried in any case.
fn first_failure(scenario: &Arc<Scenario>, seeds: Range<u64>, jobs: usize) -> Option<u64> {
    let next = AtomicU64::new(seeds.start);
    let first = Mutex::new(None);
    let known = || *first.lock().unwrap_or_else(PoisonError::into_inner);
    let work = || {
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed >= seeds.end || seed < seeds.start || known().is_some_and(|first| first < seed) {
                return;
            }
            let run = Plan::new(Arc::clone(scenario), Seeds::from(seed)).begin();
            if !run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(())).judgement.is_clean() {
                let mut first = first.lock().unwrap_or_else(PoisonError::into_inner);
                *first = Some(first.map_or(seed, |first: u64| first.min(seed)));
            }
        }
    };
    let threads = usize::try_from(seeds.end - seeds.start).unwrap_or(usize::MAX).min(jobs);
    thread::scope(|scope| {
        (1..threads).for_each(|_| {
            scope.spawn(work);
        });
        work();
    });
    known()
}

/// Makes the run once more, now with somebody who looks on, and keeps what it leaves.
fn failure(scenario: Arc<Scenario>, seed: u64, folder: &Path) -> Option<Failure> {
    let plan = Plan::new(scenario, Seeds::from(seed));
    let run = plan.begin();
    let mut collector = Collector::new(&plan.scenario, run.deployment(), plan.seeds);
    let mut checkpoints = Vec::new();
    let finished = run.finish(&mut collector, &mut |checkpoint| {
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    });
    let (law, ..) = finished.judgement.first_broken(finished.outcome.ended)?;
    let page = collector.finish(&finished);
    let name = &plan.scenario.name;
    let file = |extension: &str| folder.join(format!("{name}-{seed}.{extension}"));
    let written = |path: PathBuf, written: Result<(), FileError>| match written {
        Ok(()) => Ok(path),
        Err(error) => Err(error.to_string()),
    };
    // Where the folder cannot be made, the files tell why they cannot be written.
    let _ = std::fs::create_dir_all(folder);
    let record = plan.record(&finished, checkpoints);
    let flt = file("flt").display().to_string();
    let page = Page {
        commands: vec![
            Command { what: "The same run again", text: format!("sim {}", quoted(["replay", &flt])) },
            Command { what: "Why it broke", text: format!("sim {}", quoted(["explain", &flt])) },
            Command { what: "Make it small", text: format!("sim {}", quoted(["shrink", &flt])) },
        ],
        ..page::look_into(page, &plan, plan.begin())
    };
    Some(Failure {
        scenario: name.clone(),
        seed,
        law,
        what: page.verdict.clone(),
        replay: written(file("flt"), faultline_record::file::write(&file("flt"), &record)),
        page: written(file("html"), faultline_record::file::write_whole(&file("html"), page::html(&page).as_bytes())),
    })
}

/// Within the target folder that the running test was built in; cargo marks it. Elsewhere the current folder.
fn own_folder() -> PathBuf {
    let program = env::current_exe().unwrap_or_default();
    let target = program.ancestors().find(|folder| folder.join("CACHEDIR.TAG").is_file());
    target.map(|target| target.join("faultline")).unwrap_or_default()
}
