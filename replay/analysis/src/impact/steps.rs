//! The results of an operator's steps, and the causes of their failures.

use std::sync::Arc;

use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{ClusterId, FaultId};
use faultline_types::observation::{Observation, Observed, StepClass, StepOutcome};
use faultline_types::time::{Instant, Span};
use serde::Serialize;

use super::cause::{CauseId, Symptom};
use super::diagnosis::{Diagnosis, Reason};
use super::operations::ROLLS;
use super::parts::{CauseParts, TypedCause};
use super::state::State;
use crate::timeline::metadata::is_step;

/// The cause and the remedy for a rejected step of a kind that has no rule of its own.
const INAPPLICABLE: (&str, &str) =
    ("The step does not apply to the cluster as it was then.", "Check the order of the steps and their brokers.");

/// An operator's step and its result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StepResult {
    /// Its id in the schedule.
    pub id: FaultId,
    /// Its kind in scenario files, such as `reassign`. Like `text`, it is empty for a skipped step if the recorder was
    /// not given the schedule.
    pub kind: Arc<str>,
    /// Its description.
    pub text: Arc<str>,
    /// Earliest start according to the schedule, if the recorder was given it.
    pub planned: Option<Instant>,
    /// Actual start; `None` if it did not run.
    pub start: Option<Instant>,
    /// Time for which it ran.
    #[serde(rename = "duration_ns")]
    pub duration: Option<Span>,
    /// The outcome; `None` if the run stopped first.
    pub outcome: Option<StepOutcome>,
    /// The result or the error, as a phrase; may be empty.
    pub detail: Arc<str>,
}

impl StepResult {
    /// Returns whether the step failed or timed out.
    pub fn has_failed(&self) -> bool {
        matches!(self.outcome, Some(StepOutcome::Failed | StepOutcome::TimedOut))
    }

    /// Returns the outcome in words: `done`, `timed out`.
    pub fn status(&self) -> &'static str {
        match self.outcome {
            Some(outcome) => outcome_words(outcome),
            None if self.start.is_some() => "unfinished",
            None => "not started",
        }
    }

    /// Returns the name for use in a sentence: `step f3 (delete logs)`.
    pub fn name(&self) -> String {
        name(self.id, &self.text)
    }
}

pub(crate) fn outcome_words(outcome: StepOutcome) -> &'static str {
    match outcome {
        StepOutcome::Done => "done",
        StepOutcome::Failed => "failed",
        StepOutcome::TimedOut => "timed out",
        StepOutcome::Skipped => "skipped",
    }
}

pub(super) fn name(id: FaultId, text: &str) -> String {
    if text.is_empty() { format!("step {id}") } else { format!("step {id} ({text})") }
}

/// Follows the steps of all clusters.
#[derive(Clone, Debug, Default)]
pub(super) struct Steps {
    /// Each step with its cluster, if the schedule is known.
    all: Vec<(StepResult, Option<ClusterId>)>,
    /// Whether a fault other than a step has begun.
    pub(super) has_faults: bool,
}

impl Steps {
    pub(super) fn plan(&mut self, scenario: &Scenario, schedule: &Schedule) {
        for timed in schedule.faults.iter().filter(|timed| timed.fault.operation().is_some()) {
            let kind = timed.fault.word().into();
            let text = timed.text(scenario).into();
            let planned = Some(Instant::ZERO + scenario.phases.warm_up + timed.at);
            self.all
                .push((StepResult { id: timed.id, kind, text, planned, ..StepResult::default() }, Some(timed.cluster)));
        }
    }

    /// Handles an observation. If a step has just failed, returns it with its cluster.
    pub(super) fn observe(&mut self, seen: &Observed) -> Option<&(StepResult, Option<ClusterId>)> {
        match &seen.what {
            Observation::FaultBegin { fault, name, text, .. } if is_step(name) => {
                let (step, _) = self.entry(*fault);
                (step.kind, step.text, step.start) = (name.clone(), text.clone(), Some(seen.at));
            }
            Observation::FaultBegin { .. } => self.has_faults = true,
            Observation::StepEnd { fault, outcome, detail } => {
                let entry = self.entry(*fault);
                let (step, _) = entry;
                (step.outcome, step.detail) = (Some(*outcome), detail.clone());
                step.duration = step.start.map(|start| seen.at - start);
                return step.has_failed().then_some(entry);
            }
            _ => {}
        }
        None
    }

    fn entry(&mut self, id: FaultId) -> &mut (StepResult, Option<ClusterId>) {
        let index = self.all.iter().position(|(step, _)| step.id == id).unwrap_or_else(|| {
            self.all.push((StepResult { id, ..StepResult::default() }, None));
            self.all.len() - 1
        });
        &mut self.all[index]
    }

    /// Returns the steps of a run that ends at `now`.
    pub(super) fn finish(self, now: Instant) -> Vec<StepResult> {
        let ended = |(step, _): (StepResult, _)| StepResult {
            duration: step.duration.or(step.start.map(|start| now - start)),
            ..step
        };
        self.all.into_iter().map(ended).collect()
    }
}

/// Explains a step that has just failed or timed out, from the state of its cluster.
pub(super) fn failure(step: &StepResult, state: &State) -> TypedCause {
    let (why, fix) = match step.outcome {
        Some(StepOutcome::TimedOut) => timeout(step, state),
        _ => {
            let class = StepClass::of(&step.kind);
            let (why, fix) = class.and_then(rejection).unwrap_or(INAPPLICABLE);
            let needs_replicas = matches!(class, Some(StepClass::ElectLeaders | StepClass::CancelReassignment));
            let reason = Diagnosis::new(state).replication().filter(|_| needs_replicas);
            let why = reason.map_or_else(|| why.to_owned(), |reason| format!("{why} {}", reason.text(state)));
            (why.into(), fix.to_owned())
        }
    };
    let parts = why.after(&format!("Step {} {}.", step.id, step.status()));
    TypedCause::new(CauseId::StepFailed, Symptom::FailedStep, state.now, parts).with_fix(fix)
}

/// Returns the reason why a step has timed out, and the remedy.
fn timeout(step: &StepResult, state: &State) -> (CauseParts, String) {
    let diagnosis = Diagnosis::new(state);
    let id = step.id;
    let repeat = |what: &str| {
        format!(
            "Run step {id} once {what}, or give it a longer `timeout` if it has one. A request that timed out may still \
             take effect, so check before repeating it."
        )
    };

    let class = StepClass::of(&step.kind);
    if matches!(class, Some(StepClass::Migrate | StepClass::RollBackMigration))
        && let Some(chain) = diagnosis.stalled_migration()
    {
        return (chain.parts(state), chain.reason.fix(state).unwrap_or_default());
    }
    if let Some(reason) = diagnosis.admin() {
        return (reason.text(state).into(), repeat("the admin client can reach a working metadata quorum"));
    }

    let reason = match class {
        Some(StepClass::ReplaceBroker) => diagnosis.duplicate_broker(),
        Some(StepClass::Wait | StepClass::VerifyReassignment | StepClass::DecommissionBroker) => {
            diagnosis.replication()
        }
        Some(class) if ROLLS.contains(&class) => diagnosis.replication(),
        _ => None,
    };
    if let Some(reason) = reason {
        return (reason.parts(state), reason.fix(state).unwrap_or_else(|| repeat("that replica is back")));
    }
    match diagnosis.stalled_migration().filter(|_| state.is_kraft()) {
        Some(chain) => (chain.parts(state), chain.reason.fix(state).unwrap_or_default()),
        None => (Reason::Unknown.text(state).into(), repeat("the cluster has settled")),
    }
}

/// Returns the conditions under which Kafka rejects a kind of step, and the remedy.
fn rejection(class: StepClass) -> Option<(&'static str, &'static str)> {
    Some(match class {
        StepClass::SetConfig => (
            "Kafka rejects a change to a topic that does not exist and, with eligible leader replicas, a \
             min.insync.replicas for a single broker.",
            "Set the property on an existing topic or as the cluster default.",
        ),
        StepClass::ElectLeaders => (
            "A preferred election needs the first replica live and in the ISR, and an unclean election needs a live replica.",
            "Bring the replicas back first; before a preferred election, add a `wait` until `no-under-replicated`.",
        ),
        StepClass::Reassign => (
            "A reassignment needs an existing partition and live target brokers. During another one, it also needs \
             `--additional`.",
            "Start the target brokers first, or choose other replicas.",
        ),
        StepClass::CancelReassignment => (
            "A cancellation is refused in KRaft mode if no original replica is in the ISR, and in ZooKeeper mode if the \
             topic is being deleted.",
            "Wait until an original replica is in the ISR, or let the reassignment complete.",
        ),
        StepClass::DecommissionBroker => (
            "Each replica of the broker needs another live broker that does not have that partition yet.",
            "Add a broker first, or lower the replication factor with a `reassign` step.",
        ),
        StepClass::AddPartitions => (
            "New partitions need a higher count, enough live brokers and, in ZooKeeper mode, a topic that is not being \
             reassigned.",
            "Check the count, and add partitions while all brokers are live and no reassignment is in progress.",
        ),
        StepClass::CreateTopic => (
            "A topic needs enough live brokers and a free name. In ZooKeeper mode the name stays taken until every \
             replica has confirmed the deletion.",
            "Create the topic later, once every broker that held it is reachable.",
        ),
        StepClass::RollBackMigration => (
            "A rollback needs a migration that has begun, and that no controller has finalised.",
            "Roll back before the controllers are restarted without zookeeper.metadata.migration.enable.",
        ),
        StepClass::DeleteTopic => {
            ("Only an existing topic can be deleted.", "Remove the step, or create the topic first.")
        }
        StepClass::FinalizeUpgrade => (
            "Every registered broker and controller must support the new version, even one that is down.",
            "Upgrade the remaining nodes or remove them, and finalize then.",
        ),
        _ => return None,
    })
}
