//! The first difference between a real run that lacks a failure and the simulated runs that have it.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use faultline_analysis::timeline::about;
use faultline_bridge::observe::conditions::Conditions;
use faultline_bridge::observe::history::History;
use faultline_bridge::observe::notes::{self, Note};
use faultline_record::shrink::is_likely;
use faultline_report::result::failure::diagnose;
use faultline_run::guard::guard;
use faultline_run::run::Run;
use faultline_scenario::Scenario;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::observation::{Observation, Observed, ZkRole};
use faultline_types::time::{Instant, Span};

use super::measures::Measures;
use super::start::Start;
use crate::bridge::decisive::{Decisive, RUNS};
use crate::bridge::recurrence::Expected;

/// Distance from the simulated times within which a real one is the same.
const TOLERANCE: Span = Span::from_ms(500);

/// A reaction of the cluster that both real and simulated runs show.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Milestone {
    ZooKeeperElection,
    NewController,
    Resignation,
    IsrShrink,
    NewLeader,
}

impl Milestone {
    const fn text(self) -> &'static str {
        match self {
            Self::ZooKeeperElection => "ZooKeeper elected a leader",
            Self::NewController => "another controller was elected",
            Self::Resignation => "the controller resigned",
            Self::IsrShrink => "an ISR shrank",
            Self::NewLeader => "a partition got another leader",
        }
    }
}

/// The first time of each milestone, from the end of the warm-up.
#[derive(Clone, Debug, Default)]
pub(super) struct Milestones {
    first: BTreeMap<Milestone, Span>,
    controller: Option<ProcessId>,
    active: Vec<ProcessId>,
    leaders: BTreeMap<TopicPartition, ProcessId>,
    isr_sizes: BTreeMap<TopicPartition, usize>,
}

impl Milestones {
    pub(super) fn observe(&mut self, seen: &Observed, start: Instant) {
        let process = seen.process;
        let is_other = |before: Option<ProcessId>| before.is_some_and(|before| before != process);
        let (milestone, is_reached) = match &seen.what {
            Observation::ZkRole { role, .. } => (Milestone::ZooKeeperElection, *role == ZkRole::Leading),
            Observation::ControllerBegin { .. } => {
                (Milestone::NewController, is_other(self.controller.replace(process)))
            }
            Observation::ActiveController { active } => {
                let was_active = self.active.contains(&process);
                self.active.retain(|other| *other != process);
                if *active {
                    self.active.push(process);
                }
                (Milestone::Resignation, was_active && !active)
            }
            Observation::LeaderBegin { partition, .. } => {
                (Milestone::NewLeader, is_other(self.leaders.insert(*partition, process)))
            }
            Observation::IsrLocal { partition, isr, .. } => {
                (Milestone::IsrShrink, self.isr_sizes.insert(*partition, isr.len()) > Some(isr.len()))
            }
            _ => return,
        };

        if is_reached && seen.at >= start {
            self.first.entry(milestone).or_insert(seen.at - start);
        }
    }

    /// Describes the earliest milestone in which this real run differs from all of the simulated ones.
    fn first_difference(&self, simulated: &[Self]) -> Option<String> {
        let mut differences = Vec::new();
        for milestone in simulated.iter().chain([self]).flat_map(|run| run.first.keys()) {
            let times = Vec::from_iter(simulated.iter().filter_map(|run| run.first.get(milestone).copied()));
            let real = self.first.get(milestone).copied();
            let here =
                real.map_or("never on the real hosts".to_owned(), |at| format!("at +{} on the real hosts", about(at)));

            let (at, there) = match (real, times.iter().min().zip(times.iter().max())) {
                (Some(real), None) => (real, "never".to_owned()),
                (None, _) if times.len() < simulated.len() => continue,
                (Some(real), Some((low, high))) if *low <= real + TOLERANCE && real <= *high + TOLERANCE => continue,
                (_, Some((low, high))) => {
                    (real.unwrap_or(*low).min(*low), format!("at +{} to +{}", about(*low), about(*high)))
                }
                (None, None) => continue,
            };
            differences.push((at, format!("{} {there} in the simulated failures, and {here}", milestone.text())));
        }
        differences.into_iter().min().map(|(_, text)| text)
    }
}

/// Describes the reason why a history lacks its recorded failure.
pub(super) fn first_difference(history: &History, expected: &Expected) -> String {
    let start = Start::of(history);
    let Conditions { recorded, actual, not_simulated } = Conditions::of(&start.scenario());
    let alike = runs_as_recorded(&start.with_scenario(&actual), expected);
    let count = |scenario: &Scenario| Some(runs_as_recorded(&start.with_scenario(scenario), expected).len());
    if let Some(decisive) = Decisive::find(&recorded, &actual, alike.len(), &count) {
        return decisive.to_string();
    }

    // The roles that the faults hit do not matter if the failure was unlikely with any leaders. The rehearsal that found
    // it unlikely has also undone the substitutes of faults, which the history cannot.
    let note = |kind: Note| kind.lines(&history.scenario).next();
    if let Some(line) = not_simulated.first().map(String::as_str).or_else(|| note(Note::Unlikely)) {
        return line.to_owned();
    }
    if !is_likely((alike.len(), RUNS))
        && let Some(line) = note(Note::OtherRoles)
    {
        return line.to_owned();
    }
    if alike.is_empty() {
        let summary = format!("none of {RUNS} simulated runs ends as recorded either, with the real leaders");
        return Vec::from_iter([&summary[..]].into_iter().chain(Note::Skipped.lines(&history.scenario))).join("\n  ");
    }

    let share = format!("{} of {RUNS} simulated runs with the real leaders end as recorded", alike.len());
    let simulated = alike.into_iter().map(|run| Measures::simulated(run, history.header.visibility()).milestones);
    let difference = Measures::of_history(history).milestones.first_difference(&Vec::from_iter(simulated));
    let roles = note(Note::OtherRoles).map(|line| format!("\n  {line}")).unwrap_or_default();
    format!("{}; {share}{roles}", difference.unwrap_or("none in the elections and ISRs".to_owned()))
}

/// Simulates [`RUNS`] seeds, and returns those that end as recorded, each before its first event.
fn runs_as_recorded(start: &Start, expected: &Expected) -> Vec<Run> {
    let simulate = |seed| {
        let (run, _) = start.run(seed);
        let (finished, result, _) = diagnose(run.clone(), &expected.gates, &mut |_| ControlFlow::Continue(()));
        let results = &finished.judgement;
        let is_alike = match &expected.id[..] {
            notes::PASSED => results.is_clean(),
            id => {
                result.missed_gates().iter().any(|(gate, _)| id.starts_with(gate))
                    || results.violations().any(|(violated, ..)| violated == id)
                    || results.expectations.iter().any(|met| met.fails() && met.name == id)
            }
        };
        if is_alike { Some(run) } else { None }
    };
    (0..RUNS as u64).filter_map(|seed| guard(|| simulate(seed)).ok().flatten()).collect()
}

#[test]
fn the_earliest_milestone_outside_the_simulated_times_is_the_first_difference() {
    let run = |times: &[(Milestone, u64)]| Milestones {
        first: times.iter().map(|(milestone, seconds)| (*milestone, Span::from_secs(*seconds))).collect(),
        ..Milestones::default()
    };
    let simulated = [18, 20].map(|at| run(&[(Milestone::NewController, at), (Milestone::NewLeader, at + 10)]));
    let difference = |real: &[_]| run(real).first_difference(&simulated).unwrap_or_default();
    assert_eq!(difference(&[(Milestone::NewController, 20), (Milestone::NewLeader, 29)]), "");
    assert_eq!(
        difference(&[(Milestone::NewController, 19)]),
        "a partition got another leader at +28 s to +30 s in the simulated failures, and never on the real hosts"
    );
    assert!(difference(&[(Milestone::IsrShrink, 5)]).starts_with("an ISR shrank never in the simulated failures"));
}
