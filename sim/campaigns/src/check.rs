//! Runs scenarios from your own Rust test suite.
//!
//! ```no_run
//! # use faultline_campaigns::check as faultline;
//! // In a `#[test]` function:
//! faultline::check("stretch.yaml").seeds(0..200).assert_passes();
//! ```

use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::{env, fmt, io, thread};

use faultline_audit_core::advice;
use faultline_record::base;
use faultline_record::file::FileError;
use faultline_record::threads::with_threads;
use faultline_report::html::{self, Collector, Command, Page};
use faultline_report::plan::Plan;
use faultline_report::rerun::Budget;
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::text::command::quoted;
use faultline_scenario::build::BuildError;
use faultline_scenario::{Scenario, Seeds};
use rayon::prelude::*;
use thiserror::Error;

/// Prepares runs of a scenario that must not fail: each must pass its invariants and expectations, lose nothing, and recover.
///
/// `scenario` is the path of a scenario file (relative to the crate under test), the name of a built-in scenario, or a
/// [`Scenario`] built in Rust.
pub fn check(scenario: impl Source) -> Check {
    Check { scenario: scenario.scenario().map(Arc::new), seeds: 0..1, jobs: None, dir: None }
}

/// A set of runs to check, created by [`check`].
#[derive(Debug)]
#[must_use = "nothing runs before `run` or `assert_passes`"]
pub struct Check {
    scenario: Result<Arc<Scenario>, CheckError>,
    seeds: Range<u64>,
    jobs: Option<usize>,
    dir: Option<PathBuf>,
}

/// An error that prevents a check from running.
#[derive(Debug, Error)]
pub enum CheckError {
    /// The scenario file cannot be read.
    #[error("{}: {error}", path.display())]
    File {
        /// Path of the file.
        path: PathBuf,
        /// The I/O error.
        error: io::Error,
    },
    /// The scenario is invalid.
    #[error(transparent)]
    Scenario(#[from] BuildError),
    /// The program of a guest is not available, or a setting is invalid.
    #[error("{0}")]
    Guests(String),
    /// The seed range is empty, so a passing test would prove nothing.
    #[error("the seed range {}..{} is empty", .0.start, .0.end)]
    NoSeeds(Range<u64>),
}

/// The run with the smallest seed that failed.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The scenario's name.
    pub scenario: String,
    /// Its seed. The same seed gives the same run, on every machine.
    pub seed: u64,
    /// The violated invariant, such as `R-LOG-MATCH`, the expectation, or the finding, such as `lost-records`.
    pub law: String,
    /// The verdict: the violation, its time and its impact.
    pub what: String,
    /// The replay file, for `sim replay`, `sim shrink` and `sim odds`.
    pub replay: Result<PathBuf, String>,
    /// The HTML report of the run.
    pub page: Result<PathBuf, String>,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { scenario, seed, law: invariant, what, replay, page } = self;
        writeln!(f, "{scenario}, seed {seed}: {invariant}")?;
        f.write_str(what)?;
        for (name, file) in [("replay file", replay), ("HTML report", page)] {
            match file {
                Ok(path) => writeln!(f, "  {name:<12} {}", path.display())?,
                Err(why) => writeln!(f, "  {name:<12} not written: {why}")?,
            }
        }
        Ok(())
    }
}

/// A source of a scenario, as accepted by [`check`].
pub trait Source {
    /// Loads the scenario.
    ///
    /// # Errors
    /// The scenario does not exist or is invalid.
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

/// A path if it contains a dot or a slash, otherwise the name of a built-in scenario.
impl Source for &str {
    fn scenario(self) -> Result<Scenario, CheckError> {
        if base::is_path(self) { Path::new(self).scenario() } else { Ok(Scenario::library(self)?) }
    }
}

/// The result of building a scenario.
impl<E: Into<CheckError>> Source for Result<Scenario, E> {
    fn scenario(self) -> Result<Scenario, CheckError> {
        self.map_err(Into::into)
    }
}

impl Check {
    /// Sets the seeds to run. The default is seed 0 only.
    pub fn seeds(self, seeds: Range<u64>) -> Self {
        Self { seeds, ..self }
    }

    /// Runs only one seed, for example to repeat a failure.
    pub fn seed(self, seed: u64) -> Self {
        self.seeds(seed..seed.saturating_add(1))
    }

    /// Sets the number of parallel runs. The default is one per core.
    pub fn jobs(self, jobs: usize) -> Self {
        Self { jobs: Some(jobs.max(1)), ..self }
    }

    /// Sets the directory for a failure's files. The default is `faultline` in cargo's target directory.
    pub fn output_dir(self, directory: impl Into<PathBuf>) -> Self {
        Self { dir: Some(directory.into()), ..self }
    }

    /// Former name of [`Self::output_dir`].
    #[doc(hidden)]
    pub fn leaves_in(self, directory: impl Into<PathBuf>) -> Self {
        self.output_dir(directory)
    }

    /// Executes the runs and returns the failure with the smallest seed, if any.
    ///
    /// # Errors
    /// The scenario is invalid, or the seed range is empty.
    pub fn run(self) -> Result<Option<Failure>, CheckError> {
        let scenario = self.scenario?;
        faultline_run::guests::check(&scenario).map_err(CheckError::Guests)?;
        if self.seeds.is_empty() {
            return Err(CheckError::NoSeeds(self.seeds));
        }
        let jobs = self.jobs.unwrap_or_else(|| thread::available_parallelism().map_or(1, usize::from));
        let seed = first_failure(&scenario, self.seeds, jobs);
        let dir = self.dir.unwrap_or_else(default_output_dir);
        // `sim` cannot run guests.
        let commands = if scenario.guests.is_empty() { COMMANDS } else { &[] };
        Ok(seed.and_then(|seed| failure(&Plan::new(scenario, Seeds::from(seed)), &dir, commands)))
    }

    /// Executes the runs and asserts that all pass.
    ///
    /// # Panics
    /// A run fails; the message names its seed, replay file and HTML report. Also
    /// panics if the scenario is invalid or the seed range is empty.
    #[track_caller]
    pub fn assert_passes(self) {
        match self.run() {
            Ok(None) => {}
            Ok(Some(failure)) => panic!("{failure}"),
            Err(error) => panic!("{error}"),
        }
    }

    /// Former name of [`Self::assert_passes`].
    #[doc(hidden)]
    #[track_caller]
    pub fn assert_lawful(self) {
        self.assert_passes();
    }
}

/// Returns the smallest failing seed. Seeds start in order, so every seed below a failure is always tried. If no run
/// has a verdict, nothing has passed either, and the first seed is returned.
#[doc(hidden)]
pub fn first_failure(scenario: &Arc<Scenario>, seeds: Range<u64>, jobs: usize) -> Option<u64> {
    let stop_at = AtomicU64::new(seeds.end);
    let (first, has_verdict) = (seeds.start, AtomicBool::new(false));
    let fails = |seed: &u64| {
        let (_, result) = RunResult::without_causes(Plan::new(Arc::clone(scenario), Seeds::from(*seed)).begin());
        has_verdict.fetch_or(result.status() != Status::CannotJudge, Ordering::Relaxed);
        result.status() == Status::Fail
    };
    let threads = usize::try_from(seeds.end - seeds.start).unwrap_or(usize::MAX).min(jobs);
    let pending = seeds.take_while(|seed| *seed < stop_at.load(Ordering::Relaxed));
    let failed = with_threads(threads, || {
        let failures = pending.par_bridge().filter(fails).inspect(|seed| {
            stop_at.fetch_min(*seed, Ordering::Relaxed);
        });
        failures.min()
    });
    if has_verdict.into_inner() { failed } else { Some(first) }
}

/// The commands of `sim` that an HTML report suggests for its replay file, each after its purpose.
const COMMANDS: &[(&str, &str)] =
    &[("Replay the run", "replay"), ("Explain the failure", "explain"), ("Shrink it to a minimal failure", "shrink")];

/// Repeats a failing run with a collector attached, and writes its replay file and HTML report. Returns `None` if the
/// run passes.
#[doc(hidden)]
pub fn failure(plan: &Plan, dir: &Path, commands: &[(&'static str, &str)]) -> Option<Failure> {
    let run = plan.begin();
    let seed = plan.seeds.faults;
    let mut collector = Collector::new(&plan.scenario, run.deployment(), plan.seeds).with_schedule(&plan.schedule);
    let mut checkpoints = Vec::new();
    let finished = run.finish(&mut collector, &mut |checkpoint| {
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    });
    let (mut judged, mut id) = (finished.clone(), None);
    let page = html::with_reruns(collector, &finished, |result, _| {
        result.apply(&Gates::default(), &mut judged);
        id = match &judged.outcome.violation {
            Some(violation) => Some(violation.law.clone()),
            None => (result.status() == Status::CannotJudge).then(|| result.findings()[0].kind.id().to_owned()),
        };
        if id.is_some() {
            _ = advice::complete(plan, &judged, result, Budget::QUICK);
        }
    });
    let id = id?;
    let name = &plan.scenario.name;
    let file = |extension: &str| dir.join(format!("{name}-{seed}.{extension}"));
    let written = |path: PathBuf, written: Result<(), FileError>| match written {
        Ok(()) => Ok(path),
        Err(error) => Err(error.to_string()),
    };
    // If the directory cannot be created, writing the files reports the error.
    let _ = std::fs::create_dir_all(dir);
    let record = plan.record(&judged, checkpoints);
    let flt = file("flt").display().to_string();
    let command = |&(what, word): &(_, &str)| Command { what, text: format!("sim {}", quoted([word, &flt])) };
    let page = Page { commands: commands.iter().map(command).collect(), ..html::add_details(page, plan, plan.begin()) };
    Some(Failure {
        scenario: name.clone(),
        seed,
        law: id,
        what: page.verdict.clone(),
        replay: written(file("flt"), faultline_record::file::write(&file("flt"), &record)),
        page: written(file("html"), faultline_record::file::write_whole(&file("html"), html::html(&page).as_bytes())),
    })
}

/// Returns `faultline` in the running test's target directory, which cargo marks with `CACHEDIR.TAG`, or else the
/// current directory.
#[doc(hidden)]
pub fn default_output_dir() -> PathBuf {
    let program = env::current_exe().unwrap_or_default();
    let target = program.ancestors().find(|dir| dir.join("CACHEDIR.TAG").is_file());
    target.map(|target| target.join("faultline")).unwrap_or_default()
}
