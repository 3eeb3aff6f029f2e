//! The result of a run as a six-part test report: scenario, steps, expected, observed, cause, remedy.

use std::fmt::Write as _;

use faultline_analysis::impact::{Cause, StepResult};
use faultline_analysis::timeline::about;
use faultline_analysis::timeline::topics::TopicNames;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_types::time::{Instant, Span};
use serde_json::{Value, json};

use super::{details, fault, moment, processes};
use crate::plan::Plan;
use crate::result::RunResult;
use crate::result::answer::Status;
use crate::result::causes::as_advice;
use crate::result::effects::{steps, violations};

/// Time after the end of a fault during which it is still reported as a possible cause.
const AFTERMATH: Span = Span::from_secs(120);

/// The six parts, each with its lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parts([(&'static str, Vec<String>); 6]);

impl Parts {
    /// Like [`Parts::of`], with `sentences` in place of a measured impact.
    #[doc(hidden)]
    pub fn new(plan: &Plan, finished: &Finished, sentences: &[String], warnings: &[String]) -> Self {
        let failures =
            violations::findings(finished, &TopicNames::of(&plan.scenario)).into_iter().map(|effect| effect.text);
        let observed = failures.chain(sentences.to_vec()).collect();
        let causes = violations::causes(&plan.scenario, finished);
        Self::assemble(plan, finished, observed, &[], &causes, warnings, finished.judgement.is_clean())
    }

    fn assemble(
        plan: &Plan,
        finished: &Finished,
        mut observed: Vec<String>,
        results: &[StepResult],
        causes: &[Cause],
        warnings: &[String],
        passed: bool,
    ) -> Self {
        let met = finished.judgement.expectations.iter().filter(|met| met.met);
        observed.extend(met.map(|met| format!("met: {}", met.what)));

        let Plan { scenario, seeds, schedule } = plan;
        let mut what = vec![format!("{} (seed {seeds})", scenario.name)];
        what.extend(scenario.description.lines().map(str::to_owned));
        let clusters = scenario.cluster_ids().map(|id| scenario.seen_from(id));
        what.extend(clusters.map(|one| match one.cluster_name.as_str() {
            "" => processes(&one),
            name => format!("{name}: {}", processes(&one)),
        }));

        Self([
            ("scenario", what),
            ("steps", steps(scenario, schedule, results, finished.start)),
            ("expected", expected(finished)),
            ("observed", observed),
            ("cause", cause(scenario, schedule, finished, causes)),
            ("remedy", remedy(scenario, causes, warnings, passed)),
        ])
    }

    /// Formats the parts as text.
    pub fn text(&self) -> String {
        let mut out = String::new();
        for (part, lines) in &self.0 {
            for (index, line) in lines.iter().enumerate() {
                let _ = writeln!(out, "{:<9} {line}", if index == 0 { part } else { "" });
            }
        }
        out
    }

    /// Returns the parts as a JSON object with a list of strings for each.
    pub fn json(&self) -> Value {
        self.0.iter().map(|(part, lines)| ((*part).to_owned(), json!(lines))).collect()
    }
}

/// Builds the parts for a finished run. `warnings` are about the cluster's settings.
pub fn of(plan: &Plan, finished: &Finished, result: &RunResult, warnings: &[String]) -> Parts {
    let effects = result.findings()[1..].iter().map(|effect| effect.text.clone());
    let not_simulated = result.not_simulated.iter().map(|gap| format!("not simulated: {gap}"));
    let observed = [details::headline(result)].into_iter().chain(effects).chain(not_simulated).collect();
    let plan = &Plan { schedule: as_run(&plan.schedule, &result.impact.steps, finished.start), ..plan.clone() };
    let steps = &result.impact.steps;
    Parts::assemble(plan, finished, observed, steps, &result.causes, warnings, result.status() == Status::Pass)
}

/// Returns the schedule with the times at which the operator's steps ran, and without those that did not run.
fn as_run(schedule: &Schedule, results: &[StepResult], start: Instant) -> Schedule {
    let actual = |timed: &Timed| match results.iter().find(|step| step.id == timed.id) {
        Some(step) => Some(Timed { at: step.start? - start, duration: step.duration?, ..timed.clone() }),
        None => Some(timed.clone()),
    };
    Schedule { faults: schedule.faults.iter().filter_map(actual).collect() }
}

fn steps(scenario: &Scenario, schedule: &Schedule, results: &[StepResult], start: Instant) -> Vec<String> {
    if schedule.faults.is_empty() && results.is_empty() {
        return vec!["no faults".to_owned()];
    }

    let mut lines = Vec::new();
    for timed in &schedule.faults {
        if results.iter().all(|step| step.id != timed.id) {
            lines.push(fault(timed, scenario));
        }
    }
    for step in results {
        let at = step.start.map_or_else(String::new, |at| format!(" at {}", moment(at, start)));
        lines.push(format!("{}{at}, {}: {}", step.id, step.status(), steps::description(step)));
    }
    lines
}

fn expected(finished: &Finished) -> Vec<String> {
    let checked = finished.judgement.reports.iter().filter(|report| report.judged > 0).count();
    let has_guests = finished.judgement.guests.is_some();

    let mut lines = Vec::new();
    if !has_guests || checked > 0 {
        lines.push(format!("the invariants of Kafka and ZooKeeper hold ({checked} were checked)"));
    }
    if has_guests {
        lines.push("no guest panics, hangs or violates one of its invariants".to_owned());
    }
    lines.extend(finished.judgement.expectations.iter().map(|met| met.expected.clone()));
    lines
}

fn cause(scenario: &Scenario, schedule: &Schedule, finished: &Finished, causes: &[Cause]) -> Vec<String> {
    let mut lines: Vec<String> = causes.iter().map(|cause| cause.text.clone()).collect();
    if let Some((report, violation)) = violations::in_order(&finished.judgement).first() {
        lines.push(format!("{}: {}", report.name, before(violation.at, scenario, schedule, finished.start)));
    }

    for met in finished.judgement.expectations.iter().filter(|met| !met.met) {
        let why = match met.since {
            Some(since) => before(since, scenario, schedule, finished.start),
            None if !met.known => "nothing happened that it could measure".to_owned(),
            None => "it is a total over the whole run".to_owned(),
        };
        lines.push(format!("{}: {why}", met.name));
    }

    let reports = violations::with_names(finished, &TopicNames::of(scenario));
    let allowed = super::invariants::allowed(&reports).into_iter();
    lines.extend(allowed.map(|(reason, _)| format!("allowed by the configuration: {reason}")));
    if lines.is_empty() {
        lines.push("no outage, loss or violation to explain".to_owned());
    }
    lines
}

/// Describes the faults that were active at `at`, or else one that had ended shortly before.
fn before(at: Instant, scenario: &Scenario, schedule: &Schedule, start: Instant) -> String {
    let begun = |timed: &&Timed| start + timed.at <= at;
    let end = |timed: &Timed| start + timed.at + timed.duration;
    let in_force: Vec<&Timed> = schedule.faults.iter().filter(begun).filter(|timed| end(timed) >= at).collect();
    if !in_force.is_empty() {
        let faults: Vec<String> = in_force
            .iter()
            .map(|timed| format!("{} had begun {} before", timed.text(scenario), about(at - (start + timed.at))))
            .collect();
        return faults.join("; ");
    }

    let last = schedule.faults.iter().filter(begun).max_by_key(|timed| end(timed));
    match last.filter(|timed| at - end(timed) <= AFTERMATH) {
        Some(timed) => format!("{} had ended {} before", timed.text(scenario), about(at - end(timed))),
        None => "no fault was active then or shortly before".to_owned(),
    }
}

fn remedy(scenario: &Scenario, causes: &[Cause], warnings: &[String], passed: bool) -> Vec<String> {
    if passed {
        return vec!["none is needed".to_owned()];
    }

    let mut lines = details::remedies(&[], false, causes);
    lines.extend(warnings.iter().map(|warning| as_advice(warning)));
    let search = if scenario.guests.is_empty() { "; `sim audit` searches for one" } else { "" };
    if lines.is_empty() { vec![format!("none is known for this cause{search}")] } else { lines }
}
