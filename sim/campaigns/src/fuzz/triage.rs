//! Reruns a failed case for the cause of a missed limit, and for the known bugs that are allowed. A case that passes
//! costs nothing here.

use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_engine::kernel::Observer;
use faultline_record::record::{Checkpoint, Record};
use faultline_report::plan::Plan;
use faultline_report::rerun::allowance::{self, Allowance};
use faultline_report::result::answer::NamedCause;
use faultline_report::result::failure;
use faultline_report::result::gates::{FAIL_ON_NO_RECOVERY, Gates, KNOWN_BUGS};
use faultline_run::guard::PANIC;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::swarm::Case;
use faultline_types::observation::Observed;
use serde::{Deserialize, Serialize};

use super::case::{Failure, Forks, Measurement, NOT_REPRODUCIBLE, Runner, run_scored};
use super::measured::Measured;
use super::scored::ScoredCase;

/// The findings on a failed case. Unlike the rest of its result, they depend on the gates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Triage {
    /// The [flags](Gates::flags) for which the findings hold.
    pub gates: Vec<String>,
    /// Number of faults in the schedule.
    pub faults: usize,
    /// The replay file of a missed gate.
    pub replay: Option<String>,
    /// The cause of a missed gate or expectation.
    pub cause: Option<NamedCause>,
    /// The decision of `--allow-known-bugs`.
    pub known_bugs: Option<Allowance>,
    /// The failure that allowed bugs had masked. It replaces theirs in reports and in the replay file.
    pub unmasked: Option<Failure>,
}

/// Returns whether a case with the failure `id` gets a [`Triage`].
pub(super) fn is_needed(id: &str, gates: &Gates) -> bool {
    ![PANIC, NOT_REPRODUCIBLE].contains(&id) && (gates.allows_bugs() || failure::is_limit(id))
}

/// Adds the findings to a finished case, if it has failed and its runner has gates.
pub(super) fn complete(
    runner: &impl Runner,
    (mut case, record): (Box<ScoredCase>, Option<Box<Record>>),
) -> (Box<ScoredCase>, Option<Box<Record>>) {
    case.triage = runner.gates().zip(record.as_deref()).and_then(|(gates, record)| Triage::of(record, gates));
    let (Some(gates), Some(triage), Some(masked)) = (runner.gates(), &mut case.triage, &record) else {
        return (case, record);
    };
    let unmasked = triage.unmask(masked, gates);
    (case, unmasked.or(record))
}

fn plan_of(record: &Record) -> Plan {
    Plan { scenario: Arc::new(record.scenario.clone()), seeds: record.seeds, schedule: record.schedule.clone() }
}

fn cause_of(id: &str, plan: &Plan, gates: &Gates) -> Option<NamedCause> {
    failure::diagnose_again(id, plan, gates).map(|it| NamedCause { id: it.kind, text: it.cause.text })
}

impl Triage {
    fn of(record: &Record, gates: &Gates) -> Option<Self> {
        let id = &record.outcome.violation.as_ref().filter(|violation| is_needed(&violation.law, gates))?.law;
        let plan = plan_of(record);
        Some(Self {
            gates: gates.flags(),
            faults: plan.schedule.faults.len(),
            replay: None,
            cause: cause_of(id, &plan, gates),
            unmasked: None,
            known_bugs: gates.allows_bugs().then(|| Allowance::of(&plan, gates)),
        })
    }

    /// Returns whether the findings hold for `gates`. `is_harmful` says that the case lost records or missed a limit.
    pub(super) fn holds_for(&self, gates: &Gates, is_harmful: bool) -> bool {
        // Builds before 0.2 stored this spelling, and let it excuse any failure.
        const STORED_BUGS: &str = "--allow-known-bugs";
        let is_granted = matches!(self.known_bugs, Some(Allowance::Granted(_)));
        if is_granted && is_harmful && self.gates.iter().any(|flag| flag == STORED_BUGS) {
            return false;
        }

        let normal = |flags: &[String]| {
            let mut normal = Vec::new();
            // A cluster must recover with or without that flag.
            for flag in flags.iter().filter(|flag| *flag != FAIL_ON_NO_RECOVERY) {
                normal.push(match flag.strip_prefix(STORED_BUGS) {
                    Some(names) => format!("--allow {}", names.strip_prefix('=').unwrap_or(KNOWN_BUGS)),
                    None => flag.clone(),
                });
            }
            normal
        };
        normal(&self.gates) == normal(&gates.flags())
    }

    /// Records the run without the allowed bugs, if it has another failure. Shrinking the original run would keep the
    /// bug and drop the reason why the build fails.
    fn unmask(&mut self, masked: &Record, gates: &Gates) -> Option<Box<Record>> {
        let Some(Allowance::Refused { hidden: Some(hidden), .. }) = &self.known_bugs else { return None };
        let scenario = Arc::new(allowance::without_allowed_bugs(&masked.scenario, gates));
        let case = Case { scenario, seeds: masked.seeds, schedule: masked.schedule.clone() };
        let runner = Gated { inner: Measured { inner: Forks, diagnoses: true }, gates: *gates };
        let warmed_up = runner.start_up(&case.scenario, case.seeds.start_up, &mut |_: &Observed| {});
        let (mut result, record) = run_scored(&runner, &warmed_up, case.seeds.faults, &case, &mut |_: &Observed| {});
        result.enforce(gates);
        let record = record.filter(|it| it.outcome.violation.as_ref().is_some_and(|it| it.law == *hidden))?;
        let failure = result.result.failure?;
        let first = &masked.outcome.violation.as_ref()?.law;
        let reason =
            format!("The replay file has the allowed bugs fixed, since they fail this seed earlier ({first}).");
        self.known_bugs = Some(Allowance::Refused { reason, hidden: None });
        self.cause = cause_of(&failure.law, &plan_of(&record), gates);
        self.unmasked = Some(failure);
        Some(record)
    }
}

/// Makes a campaign record and triage the cases of another runner that fail under `gates`.
#[derive(Clone, Copy, Debug)]
pub struct Gated<R> {
    /// The runner. It must measure the impact if a gate is set.
    pub inner: R,
    /// The gates.
    pub gates: Gates,
}

impl<R: Runner> Runner for Gated<R> {
    type World = R::World;

    fn start_up(&self, scenario: &Arc<Scenario>, seed: u64, watcher: &mut impl Observer) -> Self::World {
        self.inner.start_up(scenario, seed, watcher)
    }

    fn run(
        &self,
        warmed_up: &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished {
        self.inner.run(warmed_up, case, watcher, on_checkpoint)
    }

    fn run_scored(
        &self,
        warmed_up: &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> (Finished, Measurement) {
        self.inner.run_scored(warmed_up, case, watcher, on_checkpoint)
    }

    fn gates(&self) -> Option<&Gates> {
        Some(&self.gates)
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::defect::Defects;

    use super::*;

    #[test]
    fn a_stored_decision_on_known_bugs_holds_unless_it_has_excused_harm() {
        let all = Defects::from_iter(faultline_types::defect::Defect::ALL.iter().copied());
        let gates = Gates { allowed_bugs: all, unnamed_bugs: all, ..Gates::default() };
        let stored = |decision| Triage {
            gates: vec![FAIL_ON_NO_RECOVERY.to_owned(), "--allow-known-bugs".to_owned()],
            faults: 1,
            replay: None,
            cause: None,
            known_bugs: Some(decision),
            unmasked: None,
        };
        let refused = stored(Allowance::Refused { reason: String::new(), hidden: None });
        assert!(refused.holds_for(&gates, true) && !refused.holds_for(&Gates::default(), true));
        let granted = stored(Allowance::Granted(Vec::new()));
        assert!(granted.holds_for(&gates, false) && !granted.holds_for(&gates, true));
    }
}
