//! Resolves command-line arguments to a [`Plan`], a fully specified run.

use faultline_audit::Files;
use faultline_audit_core::advice::{NoFiles, Origin};
use faultline_campaigns::fuzz::memory;
pub(crate) use faultline_report::plan::Plan;
use faultline_report::recording::ReplayFile;
use faultline_report::result::gates::Gates;
use faultline_report::steady::extend_warm_up;
use faultline_scenario::census::Census;
use faultline_scenario::schedule::Planned;
use faultline_scenario::units::{expected_span, show_span};
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::Span;

use super::changes::{Changes, length};
use super::cluster::ClusterArgs;
use super::cut::CutArgs;
use super::gate;
use super::invocation::Invocation;
use super::repeat::RepeatCommand;
use crate::commands::defects;
use crate::commands::replay::confirm;
use crate::input::replay_file;
use crate::{Failure, output};

/// The arguments that choose a scenario and change it.
pub(crate) struct Selection<'a> {
    pub named: Option<&'a str>,
    pub cluster: &'a ClusterArgs,
    pub cut: &'a CutArgs,
    pub changes: &'a Changes,
}

/// The origin of a run.
pub(crate) enum Source {
    Recording(Box<ReplayFile>),
    /// A scenario, with the `sim run` command that chooses it, and its files.
    Scenario(RepeatCommand, Files),
}

impl Source {
    /// Returns the files for which fixes are written. A recording has none.
    pub(crate) fn origin(&self) -> &dyn Origin {
        match self {
            Self::Recording(_) => &NoFiles,
            Self::Scenario(_, files) => files,
        }
    }

    /// Prepares the jars, if there are any. A recording of other code is replaced by a run on them, see [`confirm`].
    /// Returns whether its failure, if it had one, is still there.
    pub(crate) fn host(&mut self, plan: &mut Plan, jobs: usize, invocation: &Invocation) -> Result<bool, Failure> {
        let Self::Recording(file) = self else {
            invocation.jars.start(&plan.scenario, &plan.schedule, jobs)?;
            return Ok(true);
        };
        let recurs = confirm::replace(file, jobs, invocation)?;
        *plan = file.plan();
        Ok(recurs)
    }

    /// Returns the gates of the command line, or else those of the replay file. Only the command line allows bugs.
    pub(crate) fn gates(&self, given: &Gates, invocation: &Invocation) -> Gates {
        match self {
            Self::Recording(file) if !given.is_any() && invocation.max_outage_outside.is_none() => {
                file.all_gates.without_bugs().accepting(given.accepted)
            }
            Self::Recording(file) => given.accepting(file.all_gates.accepted),
            Self::Scenario(..) => *given,
        }
    }
}

impl Selection<'_> {
    /// Returns the changed scenario, its `sim run` command and the census of each imported cluster. Remarks go to
    /// standard error.
    pub(crate) fn scenario(&self, invocation: &Invocation) -> Result<(Scenario, RepeatCommand, Vec<Census>), Failure> {
        let default = invocation.jars.default_scenario("stretch-cluster");
        let mut chosen = self.cluster.choose_with_wan(self.named, default, self.cut.cut.is_some(), invocation)?;
        let mut scenario = self.cut.apply_with(self.changes, chosen.scenario, &mut chosen.remarks, invocation)?;
        chosen.remarks.iter().for_each(output::print_stderr);
        change(&mut scenario, self.changes, invocation)?;
        invocation.jars.host(&mut scenario)?;
        Ok((scenario, RepeatCommand::run(&chosen.words, invocation), chosen.censuses))
    }

    /// Returns the run in a replay file, or a run of the scenario. The default seed is the same as for `sim run`.
    pub(crate) fn run(
        &self,
        seed: Option<u64>,
        start_up_seed: Option<u64>,
        invocation: &Invocation,
    ) -> Result<(Plan, Source), Failure> {
        let has_changes = invocation.gates_change_scenario()
            || start_up_seed.is_some()
            || self.cluster.is_given(invocation)
            || self.cut.is_given(invocation)
            || self.changes.is_any();
        if let Some(named) = self.named
            && let Some(mut file) = replay_file::named(named, seed, has_changes)?
        {
            replay_file::bound_outage_outside(&mut file, invocation.max_outage_outside)?;
            return Ok((file.plan(), Source::Recording(Box::new(file))));
        }
        let (scenario, again, censuses) = self.scenario(invocation)?;
        let files = self.cluster.origin(self.named, &censuses, invocation)?;
        Ok((seeded(scenario, seed, start_up_seed)?, Source::Scenario(again, files)))
    }
}

/// Returns a run of the scenario, if there is enough memory for it.
pub(crate) fn seeded(scenario: Scenario, seed: Option<u64>, start_up_seed: Option<u64>) -> Result<Plan, Failure> {
    check_memory(&scenario, 1, 1)?;
    let faults = seed.unwrap_or_else(|| defects::first_seed(&scenario));
    Ok(Plan::new(scenario, Seeds { start_up: start_up_seed.unwrap_or(faults), faults }))
}

/// Rejects work that would run out of memory, possibly hours later. `runs` is the total number of runs, of which up to
/// `jobs` execute in parallel.
///
/// # Errors
/// The estimated memory for records and partitions exceeds what is available.
pub(crate) fn check_memory(scenario: &Scenario, runs: u64, jobs: usize) -> Result<(), Failure> {
    let Some(available) = memory::available() else { return Ok(()) };
    let advice = "choose a shorter --duration, a lower --rate, fewer --partitions, or fewer --jobs";
    memory::check(scenario, runs.min(jobs as u64), available).map_err(|why| Failure::Input(format!("{why}: {advice}")))
}

/// Parses `--duration`, the length of the fault phase. The scenario's own faults must fit in it.
fn duration(scenario: &Scenario, text: &str) -> Result<Span, Failure> {
    let bad = |why: String| Failure::Input(format!("--duration {text}: {why}"));
    let span = length(text).ok_or_else(|| bad(format!("expected {}", expected_span(text))))?;
    let min_duration = scenario.faults.iter().map(Planned::last_event).max().unwrap_or(Span::ZERO);
    match span {
        Span::ZERO => Err(bad("expected a positive duration, such as 120s".to_owned())),
        _ if span < min_duration => {
            let name = &scenario.name;
            let min_duration = show_span(min_duration);
            Err(bad(format!(
                "too short for the faults of `{name}`, the last of which ends at {min_duration}; choose {min_duration} or more"
            )))
        }
        _ => Ok(span),
    }
}

/// Applies the command-line changes to the scenario, and gives its cluster the time to form.
///
/// # Errors
/// A value is invalid for this scenario, or the cluster never forms.
pub(crate) fn change(scenario: &mut Scenario, changes: &Changes, invocation: &Invocation) -> Result<(), Failure> {
    if let Some(text) = &changes.duration {
        scenario.phases.faults = duration(scenario, text)?;
    }
    invocation.policy.bound(scenario);
    gate::bound_mirrors(scenario, invocation.max_mirror_lag)?;
    gate::bound_outage_outside(scenario, invocation.max_outage_outside)?;
    changes.of_workload(invocation).apply(scenario).map_err(Failure::Input)?;
    extend_warm_up(scenario).map_err(Failure::Input)
}

/// See [`faultline_report::plan::read_back`].
pub(crate) fn read_back(scenario: &Scenario, context: &str) -> Result<Scenario, Failure> {
    faultline_report::plan::read_back(scenario, context).map_err(Failure::Input)
}
