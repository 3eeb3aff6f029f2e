//! Attributes a violation to known bugs.
//!
//! A run is deterministic, and a bug is a flag. So a rerun without the bug is identical until the faulty branch runs,
//! and any difference up to the violation proves that it ran.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use faultline_analysis::checks::checker::in_order;
use faultline_analysis::impact::{Cause, CauseId, Recorder, Symptom};
use faultline_engine::kernel::waits::Inspecting;
use faultline_invariants::Invariant;
use faultline_record::record::{Checkpoint, Outcome, RecordedViolation};
use faultline_run::guard::guard;
use faultline_run::run::{Finished, Run, with_patched_upgrades};
use faultline_scenario::Scenario;
use faultline_scenario::operation::Operation;
use faultline_types::defect::{Defect, Defects};
use faultline_types::kafka::dynamic_config::Properties;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};

use super::budget::{Budget, Untested};
use super::{allowance, harms};
use crate::hosted::{is_hosted, is_whole};
use crate::plan::Plan;
use crate::result::RunResult;
use crate::result::causes::as_advice;
use crate::result::class::{self, Class, Classification};
use crate::result::effects::violations::{self, suspects, unknown_cause};
use crate::result::gates::as_typed;

/// Violations this close to each other are one failure that several invariants detect.
const SAME_FAILURE: Span = Span::from_secs(1);
/// Number of suspects that one rerun fixes together, before they are tested one by one.
const GROUP: usize = 4;
/// Number of seeds with which the models try a schedule that failed on Kafka's own code.
const MODEL_SEEDS: u64 = 6;
/// Size of the largest run whose report may spend the hundred or so reruns that forks take.
const MAX_FORKED_EVENTS: u64 = Budget::THOROUGH.events / 100;

/// Adds the known bugs behind the first violation, and behind each notable harm, to the result's causes, and removes
/// a mechanism that reruns refute.
pub fn attribute(plan: &Plan, finished: &Finished, result: &mut RunResult) {
    attribute_violation(plan, finished, result, &[]);
    if !is_hosted(&plan.scenario) {
        harms::attribute(plan, finished, result);
    }
}

/// Adds the known bugs behind the first violation to the result's causes. `likely` are the culprits of a similar run,
/// which are tested first.
pub fn attribute_violation(plan: &Plan, finished: &Finished, result: &mut RunResult, likely: &[Defect]) {
    // A violation that does not fail the run was allowed, and so has its bugs already.
    if !result.has_failed_check() {
        return;
    }
    if is_hosted(&plan.scenario)
        && let Some(unknown) = result.causes.iter_mut().find(|cause| cause.id == CauseId::Violation)
        && let Some(text) = finished.recorded.violation.as_ref().and_then(|first| suspect_of_hosted(plan, &first.law))
    {
        unknown.text = text;
    }
    let Some(mut inquiry) = Inquiry::new(plan, finished) else { return };
    let explanation =
        result.impact.transactions.explanation.filter(|explanation| explanation.invariant == inquiry.violation.law);
    if explanation.is_some_and(|explanation| explanation.cause == CauseId::ApplicationMistake) {
        return;
    }

    let observed = explanation.and_then(|explanation| explanation.defect);
    let likely = likely.iter().copied().find(|bug| inquiry.suspects.contains(bug));
    let found = inquiry.search(observed.or(likely));
    let is_refuted = observed.is_some_and(|bug| found.as_ref().is_ok_and(|found| !found.culprits.contains(&bug)));
    let refuted = if is_refuted { explanation.map(|explanation| explanation.cause) } else { None };

    result.bugs.extend(found.iter().flat_map(|found| &found.culprits));
    if let Some(found) = found.as_ref().ok().filter(|found| !found.culprits.is_empty()) {
        let mut classification = inquiry.class(found);
        if let Some(flag) = inquiry.still_missed(found, finished, result) {
            classification.evidence += &format!(", though it still misses {}", as_typed(flag));
        }
        class::set(result, classification);
    }

    let causes = &mut result.causes;
    causes.retain(|cause| {
        cause.explains != Symptom::Violation || cause.id != CauseId::Violation && Some(cause.id) != refuted
    });
    let cause = inquiry.cause(found);
    let mechanism = causes.iter().rposition(violations::is_mechanism);
    if cause.id == CauseId::KnownDefect || mechanism.is_none() {
        causes.insert(mechanism.map_or(0, |index| index + 1), cause);
    }
}

/// Returns the cause of a violation of which only the plan is left. The result is `None` if this build's run does not
/// violate `invariant` first.
pub fn cause(plan: &Plan, invariant: &str) -> Option<Cause> {
    Some(cause_and_class(plan, invariant)?.0)
}

/// Like [`cause`], with the class of the run.
pub fn cause_and_class(plan: &Plan, invariant: &str) -> Option<(Cause, Classification)> {
    Invariant::named(invariant)?;
    if is_hosted(&plan.scenario) {
        return None;
    }

    let mut budget = Budget::THOROUGH;
    let finished = budget.run(0, || plan.begin(), &mut |_: &Observed| {}).ok()?;
    let mut inquiry = Inquiry::new(plan, &finished).filter(|inquiry| inquiry.violation.law == invariant)?;
    let found = inquiry.search(None);
    let class = match &found {
        Ok(found) if found.culprits.is_empty() => {
            Classification::not_established("no known bug explains the violation")
        }
        Ok(found) => inquiry.class(found),
        Err(why) => Classification::not_established(format!("known bugs are untested, as {}", why.text())),
    };

    let cause = inquiry.cause(found);
    Some((if cause.id == CauseId::KnownDefect { cause } else { mechanism(plan).unwrap_or(cause) }, class))
}

/// Names the known bugs that may have made a run with Kafka's own code violate `invariant`.
pub fn suspect_of_hosted(hosted: &Plan, invariant: &str) -> Option<String> {
    Invariant::named(invariant)?;
    suspect_on_models(hosted, invariant).or_else(|| suspect_in_modelled_parts(hosted, invariant))
}

/// Names a known bug of the parts that a hosted run leaves to the models. Only those have flags.
fn suspect_in_modelled_parts(hosted: &Plan, invariant: &str) -> Option<String> {
    if is_whole(&hosted.scenario) {
        return None;
    }

    let mut budget = Budget::THOROUGH;
    let mut passes_without = |bugs: &[Defect]| {
        let rerun = budget.run(0, || begin_without(hosted, bugs), &mut |_: &Observed| {});
        rerun.is_ok_and(|finished| finished.recorded.violation.is_none())
    };

    // Each rerun takes seconds, so one clears all suspects first.
    let all = suspects(invariant, present(hosted));
    if all.is_empty() || !passes_without(&all) {
        return None;
    }
    let bug = all.iter().find(|bug| all.len() == 1 || passes_without(&[**bug]))?;
    Some(format!(
        "Known bug {bug} of the modelled parts violates {invariant}: with the bug fixed, the same run does not."
    ))
}

/// Names the known bugs through which the models violate `invariant` on a schedule that Kafka's own code failed. That is
/// evidence and no proof, since the two runs differ in their timing.
fn suspect_on_models(hosted: &Plan, invariant: &str) -> Option<String> {
    let scenario = std::sync::Arc::new(faultline_scenario::hosted::on_models(&hosted.scenario));
    let mut budget = Budget::THOROUGH;
    for attempt in 0..MODEL_SEEDS {
        let mut seeds = hosted.seeds;
        seeds.start_up = seeds.start_up.wrapping_add(attempt);
        let plan = Plan { scenario: scenario.clone(), seeds, schedule: hosted.schedule.clone() };
        let finished = budget.run(0, || plan.begin(), &mut |_: &Observed| {}).ok()?;
        let Some(mut inquiry) = Inquiry::new(&plan, &finished).filter(|inquiry| inquiry.violation.law == invariant)
        else {
            continue;
        };

        let names = Vec::from_iter(inquiry.search(None).ok()?.culprits.iter().map(ToString::to_string));
        if !names.is_empty() {
            let bugs = names.join(" with ");
            return Some(format!(
                "Probably the known bug {bugs}, through which the models violate {invariant} on this schedule too."
            ));
        }
    }
    None
}

/// Returns the hazard of a migration or mirror that led to a run's first violation, if any did. This takes one run.
pub fn hazard(plan: &Plan) -> Option<Cause> {
    let has_hazards = plan.scenario.cluster.kafka.migrates() || !plan.scenario.mirrors.is_empty();
    if has_hazards { mechanism(plan) } else { None }
}

/// Returns the events that led to a run's first violation, if the analysis recognises them. This takes one run.
fn mechanism(plan: &Plan) -> Option<Cause> {
    let (_, result) = RunResult::of_run(plan.begin());
    result.causes.into_iter().find(violations::is_mechanism)
}

/// The reruns for one violation.
struct Inquiry<'a> {
    plan: &'a Plan,
    violation: RecordedViolation,
    /// The enabled bugs that are known to violate an invariant of this failure.
    suspects: BTreeSet<Defect>,
    /// The run up to the violation.
    original: Outcome,
    /// The outcome of the latest rerun.
    latest: Option<Outcome>,
    budget: Budget,
}

/// The effect of a rerun on the violation.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Same,
    Changed,
    Gone,
}

#[derive(Default)]
struct Found {
    /// The bugs whose faulty branches led to the violation.
    culprits: Vec<Defect>,
    /// The bugs that must be fixed together, if each of them suffices for the violation.
    together: Vec<Defect>,
}

impl Found {
    /// Returns the bugs without which the violation disappears.
    fn to_fix(&self) -> &[Defect] {
        if self.together.is_empty() { &self.culprits } else { &self.together }
    }
}

impl<'a> Inquiry<'a> {
    fn new(plan: &'a Plan, finished: &Finished) -> Option<Self> {
        // No flag switches a bug of Kafka's own code off, so reruns could neither blame nor clear one.
        if is_hosted(&plan.scenario) {
            return None;
        }

        let violated = in_order(&finished.judgement);
        let (report, first) = *violated.first()?;
        let bugs = present(plan);
        let simultaneous = violated.iter().filter(|(_, other)| other.at <= first.at + SAME_FAILURE);
        let suspects = simultaneous.flat_map(|(report, _)| suspects(report.name, bugs)).collect();
        let violation = RecordedViolation { law: report.law.name().to_owned(), at: first.at, what: first.what.clone() };
        Some(Self {
            plan,
            violation,
            suspects,
            original: finished.recorded.clone(),
            latest: None,
            budget: Budget::THOROUGH,
        })
    }

    /// Tests the suspects. `first` is one whose mechanism the events show, or that a similar run has convicted.
    fn search(&mut self, first: Option<Defect>) -> Result<Found, Untested> {
        if let Some(bug) = first
            && self.rerun(&[bug])? == Fate::Gone
        {
            return Ok(Found { culprits: vec![bug], ..Found::default() });
        }

        let suspects = Vec::from_iter(self.suspects.iter().copied());
        if suspects.is_empty() || self.rerun(&suspects)? != Fate::Gone {
            return self.search_unlisted();
        }
        if suspects.len() == 1 {
            return Ok(Found { culprits: suspects, ..Found::default() });
        }

        let mut necessary = self.early_culprits(&suspects)?;
        if !necessary.is_empty() {
            return Ok(Found { culprits: self.without_coincidences(necessary), ..Found::default() });
        }

        let mut ran = Vec::new();
        // Most suspects' branches never run, and one identical rerun clears a whole group of them.
        let group_size = if suspects.len() > GROUP { GROUP } else { 1 };
        let mut groups: Vec<&[Defect]> = suspects.chunks(group_size).rev().collect();
        while let Some(group) = groups.pop() {
            match (self.rerun(group)?, group) {
                (Fate::Same, _) => {}
                (Fate::Gone, [bug]) => necessary.push(*bug),
                (Fate::Changed, [bug]) => ran.push(*bug),
                _ => groups.extend(group.chunks(1).rev()),
            }
        }
        if !necessary.is_empty() {
            return Ok(Found { culprits: self.without_coincidences(necessary), ..Found::default() });
        }

        // No single fix removes the violation, so look for a smaller set of fixes that still does.
        let mut together = suspects.clone();
        for bug in suspects {
            let fewer: Vec<Defect> = together.iter().copied().filter(|other| *other != bug).collect();
            if fewer.len() > 1 && self.rerun(&fewer)? == Fate::Gone {
                together = fewer;
            }
        }
        ran.retain(|bug| together.contains(bug));
        // Bugs that share a branch make no difference one by one.
        Ok(Found { culprits: if ran.is_empty() { together.clone() } else { ran }, together })
    }

    /// Returns the necessary bugs among those that act before the latest rerun, with all suspects fixed, has ended. A
    /// cluster that never recovers spends most of its events after that, waiting for its deadline.
    fn early_culprits(&mut self, suspects: &[Defect]) -> Result<Vec<Defect>, Untested> {
        let Outcome { ended, events, .. } = self.latest.take().expect("all suspects have been rerun");
        if events * 2 > self.original.events {
            return Ok(Vec::new());
        }

        let plan = self.plan;
        let checkpoint = |fixed: &[Defect]| guard(|| checkpoint_at(ended, plan, fixed)).map_err(|_| Untested::Panic);
        let original = checkpoint(&[])?;
        let mut culprits = Vec::new();
        for group in suspects.chunks(GROUP) {
            if checkpoint(group)? == original {
                continue;
            }
            for &bug in group {
                if checkpoint(&[bug])? != original && self.rerun(&[bug])? == Fate::Gone {
                    culprits.push(bug);
                }
            }
        }
        Ok(culprits)
    }

    /// Tests the bugs that are not known to violate the invariant. One of so many fixes often shifts the timing, so
    /// this takes forked runs.
    fn search_unlisted(&mut self) -> Result<Found, Untested> {
        let all: Vec<Defect> = present(self.plan).iter().collect();
        let can_fork = self.plan.scenario.applications.is_none() && self.original.events <= MAX_FORKED_EVENTS;
        if !can_fork || all.len() == self.suspects.len() || self.rerun(&all)? != Fate::Gone {
            return Ok(Found::default());
        }

        let culprits = allowance::culprits(self.plan, &self.violation.law, all)?;
        Ok(Found { together: if culprits.len() > 1 { culprits.clone() } else { Vec::new() }, culprits })
    }

    /// Prefers the bugs that leave the warm-up alone. Fixing any other shifts the timing of the whole run, which by
    /// itself can avoid a race.
    fn without_coincidences(&self, bugs: Vec<Defect>) -> Vec<Defect> {
        if bugs.len() == 1 {
            return bugs;
        }

        let start = Instant::ZERO + self.plan.scenario.phases.warm_up;
        let warm_up = |fixed: &[Defect]| checkpoint_at(start, self.plan, fixed);
        let original = warm_up(&[]);
        let later: Vec<_> = bugs.iter().copied().filter(|bug| warm_up(&[*bug]) == original).collect();
        if later.is_empty() { bugs } else { later }
    }

    fn rerun(&mut self, fixed: &[Defect]) -> Result<Fate, Untested> {
        let begin = || begin_without(self.plan, fixed);
        let recurs = |finished: &Finished| finished.judgement.violations().any(|(id, ..)| id == self.violation.law);
        let mut finished = self.budget.run(self.original.events, begin, &mut |_: &Observed| {})?;
        // A rerun that another violation stopped so early shows nothing yet.
        let is_cut_short = finished.judgement.ended_early && finished.outcome.ended <= self.violation.at + SAME_FAILURE;
        if is_cut_short && !recurs(&finished) {
            finished = self.budget.run(self.original.events, || begin().beyond_violations(), &mut |_: &Observed| {})?;
        }

        self.latest = Some(finished.outcome.clone());
        Ok(if !recurs(&finished) {
            Fate::Gone
        } else if finished.recorded == self.original {
            Fate::Same
        } else {
            Fate::Changed
        })
    }

    /// Returns the class of a violation that has culprits.
    fn class(&self, found: &Found) -> Classification {
        let names = Vec::from_iter(found.to_fix().iter().map(|bug| bug.word())).join(" and ");
        Classification::new(
            Class::KafkaBug,
            format!("with {names} fixed, a rerun does not violate {}", self.violation.law),
        )
    }

    /// Returns a gate that the run misses even without the culprits.
    fn still_missed(&mut self, found: &Found, finished: &Finished, result: &RunResult) -> Option<&'static str> {
        // The figures of a run that stopped at its violation say nothing about the gates.
        if result.missed_gates().is_empty() || finished.judgement.ended_early {
            return None;
        }

        let mut recorder = Recorder::new(&self.plan.scenario).with_schedule(&self.plan.schedule);
        let begin = || begin_without(self.plan, found.to_fix());
        let rerun = self.budget.run(self.original.events, begin, &mut Inspecting(&mut recorder)).ok()?;
        let mut fixed = RunResult::new(&self.plan.scenario, &rerun, recorder);
        fixed.enforce(result.gates());
        fixed.missed_gates().first().map(|(flag, _)| *flag)
    }

    fn cause(&self, found: Result<Found, Untested>) -> Cause {
        let RecordedViolation { law: invariant, at, .. } = &self.violation;
        let Found { culprits, together } = match found {
            Ok(found) if !found.culprits.is_empty() => found,
            Ok(_) => return unknown_cause(invariant, *at, "No known bug explains it"),
            Err(why) => return unknown_cause(invariant, *at, &format!("Known bugs are untested, as {}", why.text())),
        };

        let names: Vec<String> = culprits.iter().map(|bug| format!("{bug} ({})", bug.ticket())).collect();
        let subject = match &names[..] {
            [name] => format!("Known bug {name} violates"),
            _ => format!("Known bugs {} violate", names.join(" and ")),
        };

        let run = if self.plan.scenario.applications.is_some() { "a replay of the requests" } else { "the same run" };
        let proof = match (&culprits[..], &together[..]) {
            ([_], []) => format!("with the bug fixed, {run} does not"),
            (_, []) => format!("with any of them fixed, {run} does not"),
            _ => {
                let words: Vec<&str> = together.iter().map(|bug| bug.word()).collect();
                format!("with {} fixed, {run} does not, but each of them suffices", words.join(" and "))
            }
        };

        let to_fix = if together.is_empty() { culprits } else { together };
        let upgrades: Vec<String> = to_fix.into_iter().map(violations::fix).collect();
        Cause::new(CauseId::KnownDefect, Symptom::Violation, *at, format!("{subject} {invariant}: {proof}."))
            .with_fix(as_advice(&upgrades.join(" ")))
    }
}

fn checkpoint_at(at: Instant, plan: &Plan, fixed: &[Defect]) -> Checkpoint {
    let mut run = begin_without(plan, fixed);
    run.advance_to(at, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
    run.checkpoint()
}

/// Returns the bugs that a run has at any time.
pub(super) fn present(plan: &Plan) -> Defects {
    enabled(&plan.scenario).union(installed(plan))
}

/// Returns the enabled bugs, including those of an old inter-broker protocol.
fn enabled(scenario: &Scenario) -> Defects {
    let brokers = scenario.cluster_ids().flat_map(|id| scenario.seen_from(id).cluster.kafka.brokers);
    brokers.map(|broker| broker.config.rules(Defects::NONE).1).fold(scenario.defects(), Defects::union)
}

/// Returns the bugs of the versions that steps install.
fn installed(plan: &Plan) -> Defects {
    let of_steps = plan.schedule.faults.iter().filter_map(|timed| {
        let Operation::Roll(roll) = timed.fault.operation()? else { return None };
        let kafka = plan.scenario.seen_from(timed.cluster).cluster.kafka;
        Some(kafka.reinstalled(roll.version.as_deref(), &Properties::new()).defects)
    });
    of_steps.fold(Defects::NONE, Defects::union)
}

/// Returns a plan whose servers and clients start without some bugs.
pub fn plan_without(plan: &Plan, bugs: &[Defect]) -> Plan {
    Plan { scenario: without(&plan.scenario, bugs).into(), ..plan.clone() }
}

pub(super) fn begin_without(plan: &Plan, bugs: &[Defect]) -> Run {
    with_patched_upgrades(Run::new(without(&plan.scenario, bugs), plan.seeds, &plan.schedule), bugs)
}

/// Switches bugs off, and keeps the version and the inter-broker protocol, which select other rules. Only a flaw of the
/// protocol itself raises it.
pub(super) fn without(scenario: &Scenario, bugs: &[Defect]) -> Scenario {
    scenario.in_each_cluster(|one| {
        let kafka = &mut one.cluster.kafka;
        let remaining = bugs.iter().copied().fold(kafka.defects, Defects::without);
        for config in kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
            let (protocol, _) = config.rules(kafka.defects);
            if config.rules(remaining).0 != protocol {
                config.inter_broker_protocol_version = Some(protocol);
            }
        }

        let version = kafka.version.clone();
        for bug in bugs {
            kafka.repair_one(*bug);
            one.cluster.zookeeper.repair_one(*bug);
        }
        kafka.version = version;
    })
}

#[test]
fn switching_a_bug_off_keeps_the_other_rules() {
    let protocol = |scenario: &Scenario| scenario.cluster.kafka.brokers[0].config.rules(scenario.defects()).0;
    let flagged = Scenario::library("stretch-cluster").unwrap().repaired().in_each_cluster(|one| {
        one.cluster.kafka.defects = Defects::NONE.with(Defect::HwTruncation);
    });
    assert_eq!(protocol(&without(&flagged, &[Defect::HwTruncation])), protocol(&flagged));

    let old = flagged.in_each_cluster(|one| {
        let kafka = &mut one.cluster.kafka;
        "2.0.1".clone_into(&mut kafka.version);
        kafka.brokers[0].config = kafka.broker_defaults();
    });
    let fixed = without(&old, &[Defect::FetchWithoutEpoch]);
    assert!(enabled(&old).has(Defect::FetchWithoutEpoch));
    assert_eq!(enabled(&fixed), enabled(&old).without(Defect::FetchWithoutEpoch));
    assert_eq!(fixed.cluster.kafka.version, "2.0.1");
}
