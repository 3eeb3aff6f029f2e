//! Runs the campaigns for one known bug, and shrinks what they find.

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use faultline_campaigns::bug_search::setup::Setup;
use faultline_campaigns::bug_search::setups;
use faultline_campaigns::bug_search::shrunk::ShrinkResult;
use faultline_campaigns::fuzz::case::Forks;
use faultline_campaigns::fuzz::hunt::{FirstFailure, Hunt, Limits};
use faultline_campaigns::fuzz::spec::Strategy;
use faultline_record::record::Record;
use faultline_record::shrink::Budget;
use faultline_scenario::Scenario;
use faultline_scenario::swarm::{Configuration, MIGRATION_PROFILE, Profile};
use faultline_types::defect::Defect;

use super::HuntArgs;
use crate::commands::fuzz;
use crate::options::changes::{Changes, length};
use crate::options::invocation::Invocation;
use crate::options::plan;
use crate::stopwatch::Stopwatch;
use crate::{Failure, campaign as threads, output};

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
        // The operations of a cluster that migrates are the migration's.
        let parse = |word| if word == MIGRATION_PROFILE { Ok(Profile::Operations) } else { Profile::parse(word) };
        let profile = args.profile.as_deref().map(parse).transpose();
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

    /// Refuses `--profile migration` for a cluster that would get ordinary operations instead.
    pub(super) fn check_profile(&self, scenario: &Scenario) -> Result<(), Failure> {
        if self.args.profile.as_deref() != Some(MIGRATION_PROFILE) || scenario.cluster.kafka.migrates() {
            return Ok(());
        }
        let advice = "name a bug of the migration, or pass `--scenario zookeeper-to-kraft`";
        Err(Failure::Input(format!("--profile migration: {} does not migrate; {advice}", scenario.name)))
    }

    /// Runs one campaign.
    pub(super) fn hunt(
        &self,
        defect: Defect,
        strategy: Strategy,
        campaign: u64,
        invocation: &Invocation,
    ) -> Result<Hunt, Failure> {
        let HuntArgs { scenario, changes, steady, set, .. } = self.args;
        let setup = self.setup(defect);
        let scenario = set.apply(
            match scenario {
                Some(name) => fuzz::base(Some(name), &[defect.word().to_owned()], changes, invocation)?,
                None => base_scenario(setup, defect, changes, invocation)?,
            },
            invocation,
        )?;
        crate::guests::refuse(&scenario, "defects hunt", "it generates clusters and clients; use `fuzz --defect`")?;
        self.check_profile(&scenario)?;
        plan::check_memory(&scenario, self.args.within, self.jobs)?;

        let spec = setup.spec(defect, scenario, fuzz::generated(*steady, changes), strategy, campaign);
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
        let Some(budget) = self.shrink else { return Ok(None) };
        if self.is_interrupted() {
            return Ok(None);
        }

        let stopwatch = Stopwatch::start();
        let over = || stopwatch.elapsed() >= budget || self.is_interrupted();
        let limits = Budget { runs: None, over: &over, jobs: self.jobs };
        let shrunk = ShrinkResult::of(&first.record, &limits, || stopwatch.elapsed());
        if let (Some(dir), Some(shrunk)) = (dir, &shrunk) {
            write(&dir.join(format!("{defect}.min.flt")), &shrunk.record())?;
        }
        Ok(shrunk)
    }
}

fn write(path: &Path, record: &Record) -> Result<(), Failure> {
    faultline_record::file::write(path, record).map_err(|error| Failure::Input(error.to_string()))
}

/// Returns the base scenario of a bug's campaign, with the bug enabled.
fn base_scenario(
    setup: Setup,
    defect: Defect,
    changes: &Changes,
    invocation: &Invocation,
) -> Result<Scenario, Failure> {
    let mut scenario = setup.base(defect).map_err(Failure::Input)?;
    if setup.is_generated {
        return fuzz::small(scenario, &[defect.word().to_owned()], changes, invocation);
    }
    plan::change(&mut scenario, changes, invocation)?;
    scenario.chaos = setup.chaos(scenario.phases.faults);
    Ok(scenario)
}

#[test]
fn every_special_setup_is_valid_and_keeps_nothing_of_the_script() {
    for defect in Defect::ALL.iter().copied() {
        let setup = setups::of(defect);
        if setup.is_generated && setup.settings.is_empty() {
            continue;
        }
        let scenario = base_scenario(setup, defect, &Changes::default(), &Invocation::default())
            .unwrap_or_else(|error| panic!("{defect}: {error:?}"));
        assert!(scenario.defects().has(defect), "{defect}");
        assert!(setup.is_generated || scenario.faults.is_empty(), "{defect}");
        let mut transactions = scenario.workload.producers.iter().filter_map(|it| it.transactions.as_ref());
        assert!(transactions.all(|it| it.calls.is_empty()), "{defect}");
    }
}
