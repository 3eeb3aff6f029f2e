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
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::Profile;
use faultline_scenario::{Seeds, library};
use faultline_types::defect::{Defect, Defects};
use faultline_types::kafka::group::config::Rebalancing;

use super::HuntArgs;
use crate::changes::length;
use crate::stopwatch::Stopwatch;
use crate::{Failure, campaign as threads, fuzz, input, output, plan};

/// Distance between the first seeds of campaigns, so that no two campaigns share a seed.
const SEED_STRIDE: u64 = 1 << 32;

/// Returns the built-in scenario in which to search for a bug. It has the same kind of deployment as the scenario that
/// demonstrates the bug.
fn home(defect: Defect) -> &'static str {
    match library::find(defect.word()).ok().and_then(|entry| entry.scenario().ok()) {
        Some(shown) if !shown.mirrors.is_empty() => "mirror-wan-cut",
        Some(shown) if shown.cluster.kafka.quorum.is_some() => "kraft-stretch-cluster",
        _ => fuzz::DEFAULT_SCENARIO,
    }
}

/// Returns the profile that generates the kind of clients that the bug's own scenario has.
fn profile_for(defect: Defect) -> Profile {
    let Some(shown) = library::find(defect.word()).ok().and_then(|entry| entry.scenario().ok()) else {
        return Profile::Everything;
    };
    let mut members = shown.workload.consumers.iter().map(|entry| &entry.config);
    let has_newer_members = members.any(|it| it.rebalancing() != Rebalancing::Eager || it.group_instance_id.is_some());
    if shown.workload.has_transactions() || has_newer_members { Profile::Applications } else { Profile::Everything }
}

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

/// State shared by all searches.
pub(super) struct BugSearch<'a> {
    args: &'a HuntArgs,
    profile: Option<Profile>,
    /// Time limit for shrinking a failure; `None` disables shrinking.
    shrink: Option<Duration>,
    jobs: usize,
    /// Set by Ctrl-C.
    stop: Arc<AtomicBool>,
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

    /// Runs one campaign.
    pub(super) fn hunt(&self, defect: Defect, strategy: Strategy, campaign: u64) -> Result<Hunt, Failure> {
        let HuntArgs { scenario, changes, steady, set, .. } = self.args;
        let bugs = [defect.word().to_owned()];
        let mut scenario = set.apply(match scenario {
            Some(name) => fuzz::base(Some(name), &bugs, changes)?,
            None => fuzz::small(input::scenario(home(defect))?.repaired(), &bugs, changes)?,
        })?;
        crate::guests::refuse(&scenario, "defects hunt", "it generates clusters and clients; use `fuzz --defect`")?;
        plan::check_memory(&scenario, self.args.within, self.jobs)?;
        tolerate_implied_violations(defect, &mut scenario.expect.known_breaches);
        let spec = Spec {
            build: faultline_report::build_identity(),
            name: scenario.name.clone(),
            scenario: scenario.to_yaml(),
            profile: self.profile.unwrap_or_else(|| profile_for(defect)),
            configuration: fuzz::generated(*steady, changes),
            strategy,
            from: campaign * SEED_STRIDE,
            to: None,
            shard: (1, 1),
        };
        let swarm = spec.swarm().map_err(Failure::Input)?;
        let limits = Limits { within: self.args.within, at_least: self.args.at_least.min(self.args.within) };
        let is_terminal = io::stderr().is_terminal();
        let mut show = |schedules: u64| {
            if is_terminal {
                // Errors in writing the progress line are ignored.
                let _ = write!(io::stderr(), "\r{defect}: {schedules} schedules \r");
            }
        };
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

#[test]
fn each_bug_is_hunted_in_a_deployment_that_can_have_it() {
    let homes = [Defect::NoMinIsr, Defect::CommitPreviousEpoch, Defect::CommitBeforeFlush].map(home);
    assert_eq!(homes, ["stretch-cluster", "kraft-stretch-cluster", "mirror-wan-cut"]);
}
