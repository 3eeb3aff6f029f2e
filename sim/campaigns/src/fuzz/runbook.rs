//! The point at which a schedule's upgrade or migration ended. A run that was rolled back passes like one that was
//! finalised, and so does one whose step timed out, so a campaign counts them, and does not pass if none ended.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::many;
use faultline_engine::kernel::Observer;
use faultline_scenario::operation::Operation;
use faultline_scenario::operation::migration::Goal;
use faultline_scenario::swarm::Case;
use faultline_types::observation::{Observation, Observed, StepOutcome};

const UPGRADE: &str = "upgrade";
const MIGRATION: &str = "migration";

/// The end of a runbook.
#[derive(Clone, Copy)]
enum End {
    Finalised,
    RolledBack,
    /// The runbook stops on purpose, as after the upgrade of a canary.
    NotFinalised,
    /// A step failed or timed out, or the run stopped before it ended.
    Unfinished,
    /// The same, in a runbook that was to finalise.
    ShortOfFinalisation,
}

impl End {
    const ALL: [Self; 5] =
        [Self::Finalised, Self::RolledBack, Self::NotFinalised, Self::Unfinished, Self::ShortOfFinalisation];

    /// Returns the name of the state in a campaign's files, such as `upgrade rolled back`.
    fn state(self, subject: &str) -> String {
        let word = match self {
            Self::Finalised => "finalised",
            Self::RolledBack => "rolled back",
            Self::NotFinalised => "not finalised",
            Self::Unfinished => "unfinished",
            Self::ShortOfFinalisation => "failed to finalise",
        };
        format!("{subject} {word}")
    }

    fn phrase(self) -> &'static str {
        match self {
            Self::Finalised => "was finalised",
            Self::RolledBack => "was rolled back",
            Self::NotFinalised => "stopped as planned before its finalisation",
            Self::Unfinished => "had a step that did not succeed",
            Self::ShortOfFinalisation => "did not reach its finalisation",
        }
    }
}

/// Follows the steps of a schedule's upgrade or migration.
pub(super) struct Runbook {
    subject: &'static str,
    /// The end if every step succeeds.
    planned: End,
    /// The positions in the schedule of the steps that have not succeeded.
    pending: BTreeSet<usize>,
}

impl Runbook {
    /// Returns `None` if the schedule neither upgrades nor migrates the cluster.
    pub(super) fn of(case: &Case) -> Option<Self> {
        let mut pending = BTreeSet::new();
        let mut steps = Vec::new();
        for (position, planned) in case.schedule.faults.iter().enumerate() {
            if let Some(end) = planned.fault.operation().and_then(|operation| end_after(operation, case)) {
                pending.insert(position);
                steps.push((planned.at, end));
            }
        }
        let (_, (subject, planned)) = steps.into_iter().max_by_key(|(at, _)| *at)?;
        Some(Self { subject, planned, pending })
    }

    /// Returns the state that the run has reached.
    pub(super) fn reached(&self) -> String {
        let end = match self.planned {
            planned if self.pending.is_empty() => planned,
            End::Finalised => End::ShortOfFinalisation,
            _ => End::Unfinished,
        };
        end.state(self.subject)
    }
}

impl Observer for Runbook {
    fn observe(&mut self, seen: &Observed) {
        if let Observation::StepEnd { fault, outcome: StepOutcome::Done, .. } = &seen.what {
            self.pending.remove(&(fault.0 as usize));
        }
    }
}

/// Returns the subject and the end of a runbook whose last step is `operation`.
fn end_after(operation: &Operation, case: &Case) -> Option<(&'static str, End)> {
    Some(match operation {
        Operation::Roll(roll) if *roll.version.as_ref()? == case.scenario.cluster.kafka.version => {
            (UPGRADE, End::RolledBack)
        }
        Operation::Roll(_) => (UPGRADE, End::NotFinalised),
        Operation::FinalizeUpgrade { .. } => (UPGRADE, End::Finalised),
        Operation::Migrate(step) => match step.goal {
            Goal::Finalized if step.nodes.is_empty() => (MIGRATION, End::Finalised),
            Goal::Quorum | Goal::DualWrite | Goal::KraftBrokers | Goal::Finalized => (MIGRATION, End::NotFinalised),
            Goal::BackToDualWrite | Goal::BackToZooKeeperController | Goal::BackToZooKeeper => {
                (MIGRATION, End::RolledBack)
            }
        },
        _ => return None,
    })
}

/// Describes how the runbooks of a campaign ended, given the number of cases that `reached` each state. `noun` names a
/// case.
pub fn describe(reached: &BTreeMap<String, u64>, noun: &str) -> Vec<String> {
    let mut sentences = Vec::new();
    for subject in [UPGRADE, MIGRATION] {
        let mut clauses = Vec::new();
        for end in End::ALL {
            if let Some(count) = reached.get(&end.state(subject)) {
                clauses.push(format!("{} in {}", end.phrase(), many(*count, noun)));
            }
        }
        if !clauses.is_empty() {
            sentences.push(format!("The {subject} {}.", clauses.join("; ")));
        }
    }
    sentences
}

/// Says why a campaign of `cases` schedules has not tested its upgrade or migration, if so.
pub fn doubt(reached: &BTreeMap<String, u64>, cases: u64) -> Option<String> {
    for subject in [UPGRADE, MIGRATION] {
        let count = |end: End| reached.get(&end.state(subject)).copied().unwrap_or(0);
        let all: u64 = End::ALL.map(count).iter().sum();
        // In a campaign of other steps, an occasional upgrade is not what the user has asked about.
        if all * 2 <= cases {
            continue;
        }
        let what = if count(End::Unfinished) + count(End::ShortOfFinalisation) == all {
            "finished"
        } else if count(End::ShortOfFinalisation) > 0 && count(End::Finalised) == 0 {
            "was finalised"
        } else {
            continue;
        };
        return Some(format!(
            "no {subject} {what}. Run more seeds, or run the steps without faults to find the one that does not succeed."
        ));
    }
    None
}

#[test]
fn a_campaign_has_tested_a_runbook_only_if_one_reached_its_end() {
    use End::{Finalised, RolledBack, ShortOfFinalisation, Unfinished};
    for subject in [UPGRADE, MIGRATION] {
        for (ends, cases, expected) in [
            (&[Unfinished, ShortOfFinalisation][..], 2, Some("finished")),
            (&[RolledBack, ShortOfFinalisation], 2, Some("was finalised")),
            (&[RolledBack, Unfinished], 2, None),
            (&[Finalised, ShortOfFinalisation], 2, None),
            (&[Unfinished], 20, None),
            (&[], 0, None),
        ] {
            let reached = ends.iter().map(|end| (end.state(subject), 1)).collect();
            let first_sentence = doubt(&reached, cases).map(|text| text.split('.').next().unwrap().to_owned());
            assert_eq!(first_sentence, expected.map(|what| format!("no {subject} {what}")));
        }
    }
}
