//! Campaigns on a cluster as given: their options, and the cases that those select.

use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_analysis::impact::{Recorder, describe_faults, stop_diagnosing};
use faultline_engine::kernel::Observer;
use faultline_engine::kernel::waits::Inspecting;
use faultline_record::record::Record;
use faultline_report::result::RunResult;
use faultline_report::result::gates::Gates;
use faultline_run::guard::guard;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::budget::{self, FaultBudget, IsrRisks};
use faultline_scenario::census::Unread;
use faultline_scenario::schedule::{Planned, Schedule, Timed};
use faultline_scenario::swarm::{Case, Swarm, load};
use faultline_types::observation::Observed;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::case::{self, Forks, Measurement, Runner, StartedUp};
use super::incidents::{Incidents, case_of};
use super::scored::ScoredCase;
use super::stranded::strands_a_leader;

/// Start of the comment that holds the options in a campaign's scenario.
const HEADER: &str = "# Campaign options: ";
/// Start of each further line, which names an unread part of the input and the step that settles it.
const UNREAD: &str = "# Unread, and assumed favourable: ";
/// The same in a campaign that runs with [`UnreadValues::Imported`].
const UNREAD_AS_IMPORTED: &str = "# Unread: ";

/// Options that [`Spec`](super::spec::Spec), a released type, has no fields for. They are the first line of its
/// scenario, so that they reach stored campaigns, shards and pods with it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Options {
    /// The limit on overlapping failures.
    pub fault_budget: Option<FaultBudget>,
    /// Whether the scenario has a reduced load, and each fault phase lasts only as long as its faults.
    pub light_load: bool,
    /// Whether the [reduced](super::reduced) configurations have fewer records and idle polls.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sparse_pace: bool,
    /// The losses that the budget leaves out.
    #[serde(default, skip_serializing_if = "IsrRisks::is_none")]
    pub accepted: IsrRisks,
    /// Whether `--max-outage-outside` leaves out the times at which a leader is stranded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allows_stranded_leader: bool,
}

impl Options {
    /// Reads the options of a campaign's scenario.
    ///
    /// # Errors
    /// The first line announces options, but they are invalid.
    pub fn read(scenario: &str) -> Result<Self, String> {
        let Some(line) = scenario.lines().next().and_then(|line| line.strip_prefix(HEADER)) else {
            return Ok(Self::default());
        };
        let options: Self = serde_json::from_str(line).map_err(|error| format!("invalid campaign options: {error}"))?;
        if options.fault_budget == Some(FaultBudget::default()) {
            return Err("invalid campaign options: expected a fault budget of at least one host or site".to_owned());
        }
        Ok(options)
    }

    /// Returns the options of a campaign, which `Spec::swarm` validates.
    pub fn of(spec: &super::spec::Spec) -> Self {
        Self::read(&spec.scenario).unwrap_or_default()
    }

    /// Writes a campaign's scenario with these options.
    pub fn write(self, scenario: &Scenario) -> String {
        let yaml = scenario.to_yaml();
        if self == Self::default() { yaml } else { format!("{HEADER}{}\n{yaml}", serde_json::json!(self)) }
    }
}

/// The values with which a campaign runs where its input is unread. They are part of the scenario that identifies it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnreadValues {
    /// The most favourable ones, as in the audit, so that a failure holds whatever the real ones are.
    Favourable,
    /// The importers' stand-ins. Only a campaign that was stored with them continues with them.
    Imported,
}

impl UnreadValues {
    /// Returns those of a stored campaign.
    pub fn of(spec: &super::spec::Spec) -> Self {
        if comments(spec).any(|line| line.starts_with(UNREAD_AS_IMPORTED)) { Self::Imported } else { Self::Favourable }
    }
}

/// Adds the unread parts of the input to a campaign's scenario, so that they reach stored campaigns and shards with it.
pub fn with_unread(scenario: &str, unread: &[Unread], values: UnreadValues) -> String {
    let mut lines = String::new();
    for part in unread {
        let (start, remedies) = match values {
            UnreadValues::Favourable => (UNREAD, faultline_audit_core::unread::remedies(std::slice::from_ref(part))),
            UnreadValues::Imported => (UNREAD_AS_IMPORTED, Unread::remedies(std::slice::from_ref(part))),
        };
        lines += &format!("{start}{}\n", serde_json::json!(format!("{part}. {}", remedies.concat())));
    }
    with_comments(scenario, &lines)
}

/// Returns the scenario of a `stored` campaign that resumes. If it has no unread parts, it gets those that this build has
/// found in `current`, since its results rest on assumed values too.
pub fn with_unread_of(stored: &super::spec::Spec, current: &super::spec::Spec) -> String {
    let mut lines = String::new();
    if unread(stored).is_empty() {
        for part in unread(current) {
            lines += &format!("{UNREAD_AS_IMPORTED}{}\n", serde_json::json!(part));
        }
    }
    with_comments(&stored.scenario, &lines)
}

/// Adds comment lines to a campaign's scenario, after the line with its options.
pub(super) fn with_comments(scenario: &str, lines: &str) -> String {
    let (options, rest) =
        scenario.split_at(if scenario.starts_with(HEADER) { scenario.find('\n').map_or(0, |end| end + 1) } else { 0 });
    format!("{options}{lines}{rest}")
}

/// Describes the unread parts of a campaign's input. If there are any, its schedules ran on assumed values.
pub fn unread(spec: &super::spec::Spec) -> Vec<String> {
    let parts = comments(spec).filter_map(|line| line.strip_prefix(UNREAD).or(line.strip_prefix(UNREAD_AS_IMPORTED)));
    parts.filter_map(|part| serde_json::from_str(part).ok()).collect()
}

pub(super) fn comments(spec: &super::spec::Spec) -> impl Iterator<Item = &str> {
    spec.scenario.lines().take_while(|line| line.starts_with('#'))
}

/// A finished case, and its recording if it has failed.
type Ran = (Box<ScoredCase>, Option<Box<Record>>);

/// The cases of one configuration.
#[derive(Debug)]
pub struct Cases<'a> {
    swarm: &'a Swarm,
    options: Options,
    configuration: Arc<Scenario>,
    /// The warm-up from which incidents run, once a case has needed it.
    warmed_up: Option<(StartedUp, Recorder)>,
}

impl<'a> Cases<'a> {
    /// Prepares the cases of a configuration of `swarm`.
    pub const fn new(swarm: &'a Swarm, options: Options, configuration: Arc<Scenario>) -> Self {
        Self { swarm, options, configuration, warmed_up: None }
    }

    /// Generates the case of a seed. With a fault budget, that simulates all its incidents but the last.
    pub fn case(&mut self, seed: u64) -> Case {
        let configuration = self.configuration.clone();
        let mut incidents = self.incidents(&configuration, seed);
        if incidents.has_pending()
            && let (StartedUp(Some((warmed_up, _))), _) = self.warm_up(incidents.case.seeds.start_up)
        {
            // A run of the case repeats a panic, and reports it.
            let _ = guard(|| incidents.unfold(warmed_up, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(())));
        }
        incidents.case
    }

    /// Runs and measures the [case](Self::case) of a seed. The run itself times the incidents, so that none is simulated
    /// twice. Unless `diagnoses`, only a case that fails gets causes, from a second run.
    /// Returns `None` if the warm-up fails.
    pub(super) fn run_measured(&mut self, seed: u64, gates: &Gates, diagnoses: bool) -> Option<Ran> {
        let configuration = self.configuration.clone();
        let mut incidents = self.incidents(&configuration, seed);
        let (StartedUp(Some((warmed_up, checkpoints))), recorder) = self.warm_up(incidents.case.seeds.start_up) else {
            return None;
        };
        let (mut checkpoints, mut recorder) = (checkpoints.clone(), recorder.clone());
        let finished = guard(|| {
            let keep = &mut |checkpoint| {
                checkpoints.push(checkpoint);
                ControlFlow::Continue(())
            };
            let finished = run_recorded(&mut recorder, diagnoses, &mut |watcher| {
                incidents.unfold(warmed_up, watcher, keep).finish(watcher, keep)
            });
            describe_faults(&mut recorder, &incidents.case.schedule);
            let card = RunResult::new(&incidents.case.scenario, &finished, recorder).scorecard();
            (finished, Measurement::Impact(Box::new(card)))
        });
        let (mut result, record) = case::score(seed, &incidents.case, finished, checkpoints, Some(gates));
        if !diagnoses {
            match result.metrics.as_deref_mut() {
                Some(metrics) if record.is_none() => metrics.causes.clear(),
                _ => return self.run_measured(seed, gates, true),
            }
        }
        Some((result, record))
    }

    fn warm_up(&mut self, seed: u64) -> &(StartedUp, Recorder) {
        self.warmed_up.get_or_insert_with(|| {
            let mut recorder = Recorder::new(&self.configuration);
            (Forks.start_up(&self.configuration, seed, &mut |seen: &Observed| recorder.observe(seen)), recorder)
        })
    }

    /// Returns the shortest fault phase. Under a light load, it ends with the last fault.
    fn min_phase(&self) -> Span {
        if self.options.light_load { Span::ZERO } else { self.configuration.phases.faults }
    }

    fn incidents<'c>(&self, configuration: &'c Scenario, seed: u64) -> Incidents<'c> {
        let Options { fault_budget, accepted, .. } = self.options;
        let Some(budget) = fault_budget else { return Incidents::none(configuration, self.unrestricted(seed)) };
        if budget::has_steps(self.swarm.configuration, self.swarm.profile) {
            let schedule = self.schedule_with_steps(budget, seed);
            return Incidents::none(configuration, case_of(configuration, schedule, seed, self.min_phase()));
        }
        let incidents = budget::incidents(configuration, self.swarm.profile, budget, accepted, seed);
        Incidents::new(configuration, incidents, seed, self.min_phase())
    }

    fn schedule_with_steps(&self, budget: FaultBudget, seed: u64) -> Schedule {
        let unrestricted = self.swarm.case_in(self.configuration.clone(), seed);
        let mut schedule =
            budget::schedule_with_steps(&unrestricted, self.swarm.profile, budget, self.options.accepted);
        if self.options.light_load {
            load::skip_lead_in(&mut schedule);
        }
        schedule
    }

    /// Returns whether the fault budget generates a fault for this seed that [strands a leader](super::stranded).
    pub(super) fn strands_a_leader(&self, seed: u64) -> bool {
        let Options { fault_budget: Some(budget), accepted, .. } = self.options else { return false };
        let configuration = &*self.configuration;
        let generated: Vec<Planned> = if budget::has_steps(self.swarm.configuration, self.swarm.profile) {
            let is_own = |timed: &&Timed| configuration.faults.iter().any(|own| own.fault == timed.fault);
            let schedule = self.schedule_with_steps(budget, seed);
            schedule.faults.iter().filter(|timed| !is_own(timed)).map(Timed::planned).collect()
        } else {
            let incidents = budget::incidents(configuration, self.swarm.profile, budget, accepted, seed);
            incidents.into_iter().flat_map(|incident| incident.faults).collect()
        };
        strands_a_leader(configuration, &generated)
    }

    fn unrestricted(&self, seed: u64) -> Case {
        let mut case = self.swarm.case_in(self.configuration.clone(), seed);
        if !self.options.light_load {
            return case;
        }
        load::skip_lead_in(&mut case.schedule);
        case_of(&self.configuration, case.schedule, seed, Span::ZERO)
    }
}

/// Calls `run` with an observer that feeds `recorder`. Following each stalled request is a third of a run's cost.
fn run_recorded(
    recorder: &mut Recorder,
    diagnoses: bool,
    run: &mut dyn FnMut(&mut dyn Observer) -> Finished,
) -> Finished {
    if diagnoses {
        return run(&mut Inspecting(recorder));
    }
    stop_diagnosing(recorder);
    run(&mut |seen: &Observed| recorder.observe(seen))
}
