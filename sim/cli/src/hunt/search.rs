//! Runs the campaigns for one known bug, and shrinks what they find.

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use faultline_campaigns::fuzz::case::{Forks, Guarded};
use faultline_campaigns::fuzz::hunt::{FirstFailure, Hunt, Limits};
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_invariants::Invariant;
use faultline_record::record::Record;
use faultline_record::shrink::{Budget, Case, Shrunk, Size, Target, shrink};
use faultline_run::run::{Run, Simulator};
use faultline_scenario::Seeds;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::{Configuration, Profile};
use faultline_types::defect::{Defect, Defects};

use super::setup::Setup;
use super::{HuntArgs, setups};
use crate::changes::length;
use crate::stopwatch::Stopwatch;
use crate::{Failure, campaign as threads, fuzz, output, plan};

/// Distance between the first seeds of campaigns, so that no two campaigns share a seed.
const SEED_STRIDE: u64 = 1 << 32;

/// Adds to `known` the invariants that the bugs implied by `defect` violate, unless `defect` violates them too. A run
/// that stopped at such a violation might never trigger the target bug.
fn tolerate_implied_violations(defect: Defect, known: &mut Vec<Invariant>) {
    let implied = Defects::NONE.with(defect).iter().filter(|other| *other != defect);
    for name in implied.flat_map(|other| other.facts().laws) {
        let invariant = Invariant::named(name)
            .filter(|invariant| !known.contains(invariant) && !defect.facts().laws.contains(name));
        known.extend(invariant);
    }
}

/// Returns a function that shows the number of finished schedules on a terminal.
pub(super) fn progress(subject: &str) -> impl FnMut(u64) {
    let is_terminal = io::stderr().is_terminal();
    move |schedules| {
        if is_terminal {
            // Errors in writing the progress line are ignored.
            let _ = write!(io::stderr(), "\r{subject}: {schedules} schedules \r");
        }
    }
}

/// State shared by all searches.
pub(super) struct BugSearch<'a> {
    args: &'a HuntArgs,
    profile: Option<Profile>,
    /// Time limit for shrinking a failure; `None` disables shrinking.
    shrink: Option<Duration>,
    pub(super) jobs: usize,
    /// Set by Ctrl-C.
    pub(super) stop: Arc<AtomicBool>,
}

impl<'a> BugSearch<'a> {
    pub(super) fn new(args: &'a HuntArgs) -> Result<Self, Failure> {
        let profile = args.profile.as_deref().map(Profile::parse).transpose();
        let profile = profile.map_err(|error| Failure::Input(format!("--profile: {error}")))?;
        let span = length(&args.shrink).ok_or_else(|| {
            Failure::Input(format!("--shrink {}: expected a number with a unit, such as 30s, or 0s", args.shrink))
        })?;
        if let Some(dir) = &args.out {
            std::fs::create_dir_all(dir)
                .map_err(|error| Failure::Input(format!("--out {}: {error}", dir.display())))?;
        }
        let shrink = (span.as_ns() > 0).then(|| Duration::from_nanos(span.as_ns()));
        Ok(Self { args, profile, shrink, jobs: threads::threads(args.jobs), stop: threads::interruptible()? })
    }

    pub(super) fn is_interrupted(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// Returns the bug's setup, with the overrides of the command line.
    pub(super) fn setup(&self, defect: Defect) -> Setup {
        let HuntArgs { scenario, changes, steady, set, .. } = self.args;
        // These flags describe generated clusters, and may not fit the cluster of the bug's scenario.
        let asks_to_generate =
            self.profile.is_some() || !set.set.is_empty() || fuzz::generated(*steady, changes) == Configuration::Drawn;
        let mut setup = setups::of(defect);
        if scenario.is_some() || asks_to_generate && !setup.is_generated {
            setup = Setup::generated(setup.profile);
        }
        Setup { profile: self.profile.unwrap_or(setup.profile), ..setup }
    }

    /// Runs one campaign.
    pub(super) fn hunt(&self, defect: Defect, strategy: Strategy, campaign: u64) -> Result<Hunt, Failure> {
        let HuntArgs { scenario, changes, steady, set, .. } = self.args;
        let setup = self.setup(defect);
        let mut scenario = set.apply(match scenario {
            Some(name) => fuzz::base(Some(name), &[defect.word().to_owned()], changes)?,
            None => setup.scenario(defect, changes)?,
        })?;
        crate::guests::refuse(&scenario, "defects hunt", "it generates clusters and clients; use `fuzz --defect`")?;
        plan::check_memory(&scenario, self.args.within, self.jobs)?;
        tolerate_implied_violations(defect, &mut scenario.expect.known_breaches);
        let spec = Spec {
            build: faultline_report::build_identity(),
            name: scenario.name.clone(),
            scenario: scenario.to_yaml(),
            profile: setup.profile,
            configuration: setup.configuration(*steady, changes),
            strategy,
            from: campaign * SEED_STRIDE,
            to: None,
            shard: (1, 1),
        };
        let swarm = spec.swarm().map_err(Failure::Input)?;
        let limits = Limits { within: self.args.within, at_least: self.args.at_least.min(self.args.within) };
        let mut show = progress(defect.word());
        let threads = (self.jobs, &*self.stop);
        let hunt =
            faultline_campaigns::fuzz::hunt::hunt((&spec, &swarm), (&Forks, &defect), limits, threads, &mut show);
        if hunt.panics > 0 {
            let panics = hunt.panics;
            output::print_stderr(format_args!(
                "{defect}: {panics} of the runs panicked; `sim fuzz --defect {defect}` with the same scenario shows them"
            ));
        }
        Ok(hunt)
    }

    /// Shrinks a failure and stores its recordings.
    pub(super) fn keep(&self, defect: Defect, first: &FirstFailure) -> Result<Option<ShrinkResult>, Failure> {
        let dir = self.args.out.as_deref();
        if let Some(dir) = dir {
            write(&dir.join(format!("{defect}.flt")), &first.record)?;
        }
        let (Some(budget), Some(violation)) = (self.shrink, &first.record.outcome.violation) else { return Ok(None) };
        if self.is_interrupted() {
            return Ok(None);
        }
        let stopwatch = Stopwatch::start();
        let case = Case::from(&*first.record);
        let before = Size::of(&case.scenario);
        let target = Target { law: violation.law.clone(), signature: None, seeds: case.seeds };
        let over = || stopwatch.elapsed() >= budget || self.is_interrupted();
        let limits = Budget { runs: None, over: &over, jobs: self.jobs };
        let Ok(shrunk) = shrink(&case, &target, &Guarded(Simulator), &limits, &()) else { return Ok(None) };
        let took = stopwatch.elapsed();
        if let Some(dir) = dir {
            write(&dir.join(format!("{defect}.min.flt")), &recorded(&shrunk))?;
        }
        Ok(Some(ShrinkResult {
            before,
            after: Size::of(&shrunk.case.scenario),
            minimal: shrunk.minimal.is_some(),
            took,
        }))
    }
}

fn write(path: &Path, record: &Record) -> Result<(), Failure> {
    faultline_record::file::write(path, record).map_err(|error| Failure::Input(error.to_string()))
}

/// Runs the smallest case again to record its checkpoints.
fn recorded(shrunk: &Shrunk) -> Record {
    let scenario = shrunk.case.scenario.clone();
    let seeds: Seeds = shrunk.case.seeds;
    let schedule = Schedule::draw(&scenario, seeds.faults);
    let mut checkpoints = Vec::new();
    let finished = Run::new(scenario.clone(), seeds, &schedule).finish(&mut |_: &_| {}, &mut |checkpoint| {
        checkpoints.push(checkpoint);
        std::ops::ControlFlow::Continue(())
    });
    Record {
        build: faultline_report::build_identity(),
        scenario,
        seeds,
        schedule,
        checkpoints,
        outcome: finished.outcome,
    }
}

/// Result of shrinking a failure.
pub(super) struct ShrinkResult {
    pub(super) before: Size,
    pub(super) after: Size,
    pub(super) minimal: bool,
    pub(super) took: Duration,
}
