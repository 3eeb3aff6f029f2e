//! The facts about a roll that neither a live cluster nor a listing shows.

use faultline_scenario::Scenario;
use faultline_scenario::census::Unread;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::operation::{Operation, Roll};
use faultline_scenario::roll::{Before, Plan};
use faultline_scenario::supervisor::{Platform, Timers, timers};
use faultline_types::kafka::dynamic_config::Throttle;
use faultline_types::time::Span;

use super::{Report, Source, named};

impl Report {
    /// Adds the assumptions and doubts about the first roll of a schedule.
    pub(super) fn add_unknowns_of_roll(&mut self, scenario: &Scenario) {
        let Some((roll, plan)) = first_roll(scenario) else { return };
        if self.check.subject.census.has_ephemeral_storage {
            let problem = "a pod without a persistent volume comes back empty, which is not simulated";
            self.add_unknown(problem, "A roll can then lose every replica of a partition: give the pods volumes.");
        }
        if self.source == Source::Scenario {
            return;
        }
        let kafka = &scenario.cluster.kafka;

        let without_timers =
            Vec::from_iter(plan.restarts().map(|it| it.node).filter(|id| timers(kafka, *id).is_none()));
        if self.source == Source::Live
            && let Some(nodes) = named("node", &without_timers)
        {
            self.assumed.push(procedure(roll, &nodes, without_timers.len() == plan.restarts().count()));
        }

        // An unread wait has been checked at both extremes, so only one that the user has stated is an assumption.
        let is_stated = |own: &Timers| own.min_ready > Span::ZERO && !own.unread.contains_key("min_ready");
        let mut all_timers = plan.restarts().filter_map(|restart| timers(kafka, restart.node));
        if all_timers.any(|own| own.platform == Platform::StatefulSet && own.is_parallel && is_stated(own)) {
            let text = "Kubernetes is 1.34 or later. Earlier versions ignore minReadySeconds when they roll a \
                        StatefulSet with podManagementPolicy: Parallel.";
            self.assumed.push(text.to_owned());
        }

        let Some(problem) = self.unknown_throttle() else { return };
        let remedy = "Use --bootstrap-server, or pass --set unread=assume if no broker has a throttle.";
        let timing = self.timing.as_ref().and_then(|timing| timing.roll.as_ref());
        if timing.is_some_and(|roll| roll.next_stop_ns.is_some()) {
            self.add_unknown(&problem, remedy);
        } else if self.timing.is_none() && !self.check.subject.census.assumes_unread {
            // Only the runs will show whether a timer paces the roll.
            self.settlement.add([Unread::new("", problem, remedy)]);
        }
    }

    fn add_unknown(&mut self, problem: &str, remedy: &str) {
        if self.check.subject.census.assumes_unread {
            self.assumed.push(format!("It does no harm that {problem}."));
        } else {
            self.doubts.push(format!("{problem}. {remedy}"));
            self.settlement.add([Unread::new("", problem, remedy)]);
        }
    }

    /// Describes the throttled replicas of a listing. The rates are dynamic settings of the brokers, so no file has
    /// them.
    fn unknown_throttle(&self) -> Option<String> {
        if self.source == Source::Live {
            return None;
        }

        let mut names = Vec::new();
        for topic in &self.check.subject.census.topics {
            let mut lists = Throttle::ALL.into_iter().filter_map(|side| topic.properties.get(side.replicas_property()));
            if lists.any(|list| !list.trim().is_empty()) {
                names.push(&topic.name);
            }
        }
        if names.is_empty() {
            return None;
        }
        Some(format!("the replicas of {} are throttled at a rate that the listing does not show", first_few(&names)))
    }
}

/// Returns whether a schedule is only a roll by Strimzi, which stops no voter that the quorum needs.
pub(super) fn is_only_strimzi(scenario: &Scenario) -> bool {
    let Some((_, plan)) = first_roll(scenario) else { return false };
    scenario.faults.len() == 1 && plan.restarts().all(|restart| restart.before == Before::Spared)
}

fn first_roll(scenario: &Scenario) -> Option<(&Roll, Plan)> {
    scenario.faults.iter().find_map(|planned| match planned.fault.operation()? {
        Operation::Roll(roll) => Some((roll, Plan::of(&scenario.cluster.kafka, roll, None))),
        _ => None,
    })
}

/// Describes how a roll is taken to proceed on the `nodes` without timers.
fn procedure(roll: &Roll, nodes: &str, are_all: bool) -> String {
    let is_default = roll.until == Roll::default().until;
    let wait = if is_default { "no partition is under-replicated" } else { "the step's condition is met" };
    let subject = if are_all { "One node at a time".to_owned() } else { format!("Of {nodes}, one at a time") };
    format!(
        "{subject} gets SIGTERM and the time to shut down, and the next waits until {wait}. A StatefulSet does not \
         wait for that; to check its roll, also pass its manifest or Helm values with --cluster."
    )
}
