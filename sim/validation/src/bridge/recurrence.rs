//! Whether a run on real hosts had the failure of its replay file.

use std::collections::BTreeMap;

use faultline_analysis::checks::exception::Exception;
use faultline_analysis::released::cluster_of;
use faultline_analysis::timeline::about;
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::event::Event;
use faultline_bridge::observe::gaps;
use faultline_bridge::observe::history::History;
use faultline_bridge::observe::notes::{self, Note};
use faultline_invariants::{Invariant, Outcome, Visibility};
use faultline_report::result::answer::Status;
use faultline_report::result::gates::{FAIL_ON_SPLIT_BRAIN, Gates, are_measured, as_typed, is_gate};
use faultline_report::result::limits::FAIL_ON_DEGRADED;
use faultline_report::result::{Finding, Kind, RunResult};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::expect::DecisiveFindings;
use faultline_types::kafka::hosted::EXCEPTION;
use faultline_types::time::Span;
use serde_json::{Value, json};

use super::difference::first_difference;

/// Twice the interval at which each controller is polled.
const RESOLUTION: Span = Span::from_ms(200);
/// The same in KRaft mode, where the probe sees the Raft leader. Its controller stays active until its next write fails,
/// which takes up to `metadata.max.idle.interval.ms`.
const KRAFT_RESOLUTION: Span = Span::from_ms(700);

/// The failure that a run is meant to reproduce.
pub struct Expected {
    /// A gate, an invariant, an expectation or [`notes::PASSED`].
    pub id: String,
    /// That gate, if it is one.
    pub gates: Gates,
}

impl Expected {
    /// Reads the failure from the scenario of a run or a history. Returns `None` unless it came from a replay file.
    ///
    /// # Errors
    /// `gates_of`, which parses the gate in the id of a failure, rejects the id.
    pub fn of(
        scenario: &Scenario,
        gates_of: impl FnOnce(&str) -> Result<Gates, String>,
    ) -> Result<Option<Self>, String> {
        let Some(id) = scenario.description.lines().rev().find_map(|line| Note::Failure.text(line)) else {
            return Ok(None);
        };
        Ok(Some(Self { id: id.to_owned(), gates: gates_of(id)? }))
    }
}

/// The answer for one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The run failed the same gate, invariant or expectation.
    Reproduced,
    /// It did not.
    NotReproduced,
    /// The run could not show that failure.
    NotObservable,
}

impl Answer {
    /// Returns the answer as reports print it.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Reproduced => "reproduced",
            Self::NotReproduced => "not reproduced",
            Self::NotObservable => "not observable",
        }
    }
}

/// The answer to whether a recorded failure recurred, which opens the report.
pub struct Recurrence {
    answer: Answer,
    failure: String,
    text: String,
    first_difference: Option<String>,
}

/// Returns the shortest time without a controller that proves that two terms did not overlap.
fn resolution(history: &History) -> Span {
    if history.scenario.is_kraft() { KRAFT_RESOLUTION } else { RESOLUTION }
}

/// Removes the counts of active controllers around each handover that polls cannot resolve. The resignation and the
/// election stay.
pub fn drop_unknown_counts(history: &History, timeline: &mut Vec<Line>) {
    let mut unknown = Vec::new();
    let mut vacant_since = BTreeMap::new();
    for (index, line) in timeline.iter().enumerate() {
        let Event::Controllers { active, .. } = &line.event else { continue };
        if active.is_empty() {
            vacant_since.insert(cluster_of(line), index);
        } else if let Some(vacant) = vacant_since.remove(&cluster_of(line))
            && line.at - timeline[vacant].at < resolution(history)
        {
            unknown.extend([vacant, index]);
        }
    }

    unknown.sort_unstable();
    for index in unknown.into_iter().rev() {
        timeline.remove(index);
    }
}

/// Applies the gate of the history's replay file, adds what was not observed, and says whether the failure recurred.
pub fn assess(
    history: &History,
    expected: Option<Expected>,
    finished: &mut Finished,
    result: &mut RunResult,
) -> Option<Recurrence> {
    let mut found = None;
    // The findings below would also miss the gate, but they are no evidence.
    if let Some(expected) = &expected {
        result.enforce(&expected.gates);
        found = Some(look_for(expected, finished, result));
    }

    let mut controllers =
        if history.scenario.cluster.has_kafka() { gaps::unobserved_controllers(history) } else { None };
    let [none, _, several] = finished.judgement.controllers;
    let skew = Span::from_us(history.header.clock.apart_us.saturating_mul(2).min(u64::MAX / 1_000));
    let resolution = resolution(history);
    let has_changed = result.impact.summary.counts.controller_changes > 0;
    if result.gates().fail_on_split_brain && has_changed && none < resolution && several <= skew {
        controllers
            .get_or_insert(format!("the controller changed within {}, which polls cannot resolve", about(resolution)));
        // The observers' clocks may differ by as much as the overlap.
        found = Some((Answer::NotReproduced, String::new()));
    }

    let logs = gaps::unobserved_logs(history);
    if let Some(why) = &controllers {
        let text = format!("the number of active controllers was not observed throughout: {why}");
        result.add_unobserved(Finding::new(Kind::UnobservedControllers, text));
    }
    if let Some(why) = &logs {
        result.add_unobserved(Finding::new(Kind::UnobservedLogs, format!("lost records were not observed: {why}")));
    }
    let has_load = |id| {
        let workload = history.scenario.seen_from(id).workload;
        !workload.producers.is_empty() && workload.records_per_second > 0
    };
    let watches_clients = history.visibility().contains(Visibility::CLIENTS);
    if result.impact.summary.counts.sent == 0 && watches_clients && history.scenario.cluster_ids().any(has_load) {
        let text = "the observers' producers sent no record, so outages and losses were not measured; read their logs";
        result.add_unobserved(Finding::new(Kind::Unobservable, text));
    }
    let (expected, (mut answer, mut text)) = expected.zip(found)?;

    let gap = match &expected.id[..] {
        FAIL_ON_SPLIT_BRAIN => controllers,
        id if id == Kind::LostRecords.id() || expected.gates.limits.max_lost.is_some() => logs,
        _ => None,
    };
    // A failure that was not seen may have happened in a gap. One that was seen stands.
    if answer == Answer::NotReproduced
        && let Some(gap) = history.cut_short().or(gap)
    {
        (answer, text) = (Answer::NotObservable, format!("{gap}, so {} was not tested", as_typed(&expected.id)));
    } else if answer == Answer::NotObservable {
        result.add_unobserved(Finding::new(Kind::Unobservable, &text));
    }

    result.apply(&Gates { accepted: DecisiveFindings::NONE, ..expected.gates }, finished);
    let first_difference =
        if answer == Answer::NotReproduced { Some(first_difference(history, &expected)) } else { None };
    Some(Recurrence { answer, failure: expected.id, text, first_difference })
}

/// Returns whether a run had the expected failure, with the evidence. Its gate must have been applied to `result`.
pub fn look_for(Expected { id, gates }: &Expected, finished: &Finished, result: &RunResult) -> (Answer, String) {
    if id == notes::PASSED {
        return match result.status() {
            Status::Fail => (Answer::NotReproduced, "the run fails, unlike the recorded one".to_owned()),
            _ => (Answer::Reproduced, "no check failed, as in the recorded run".to_owned()),
        };
    }
    if is_gate(id) {
        // A run that has become worse than DEGRADED still has that failure.
        return match result.missed_gates().iter().find(|(gate, _)| id.starts_with(gate) || id == FAIL_ON_DEGRADED) {
            Some((_, text)) if are_measured(gates, result) => (Answer::Reproduced, text.clone()),
            Some((_, text)) => (Answer::NotObservable, text.clone()),
            None if DecisiveFindings::ALL.has(id) => {
                (Answer::NotReproduced, format!("the run has no {id}, unlike the recorded one"))
            }
            None => {
                (Answer::NotReproduced, format!("the run met the gate {}, which the recorded run missed", as_typed(id)))
            }
        };
    }

    let results = &finished.judgement;
    if faultline_analysis::checks::exception::is_id(id) {
        return match Exception::of(results).filter(|exception| exception.id == id) {
            Some(exception) => (Answer::Reproduced, format!("{id}: {}", exception.what)),
            None if id == EXCEPTION => (Answer::NotReproduced, "Kafka's code threw no exception".to_owned()),
            None => (Answer::NotReproduced, "no verifier saw a broken guarantee".to_owned()),
        };
    }

    let label = Invariant::label_of(id);
    let invariant = results.reports.iter().find(|report| report.law.name() == id).map(|report| &report.outcome);
    match (invariant, results.expectations.iter().find(|met| met.name == *id)) {
        (Some(Outcome::Broken(violation)), _) => {
            (Answer::Reproduced, format!("{label}: {}", result.topics.message(&violation.what)))
        }
        (Some(Outcome::NotJudged(why)), _) => (Answer::NotObservable, format!("{label} cannot be checked: {why}")),
        (Some(_), _) => (Answer::NotReproduced, format!("{label} was not violated")),
        (None, Some(met)) if !met.known => (Answer::NotObservable, met.what.clone()),
        (None, Some(met)) if met.met => (Answer::NotReproduced, met.what.clone()),
        (None, Some(met)) => (Answer::Reproduced, met.what.clone()),
        (None, None) => (Answer::NotObservable, format!("{id} is not checked on real hosts")),
    }
}

impl Recurrence {
    /// Returns the answer and the first difference as text.
    pub fn text(&self) -> String {
        let mut text = format!("{}: {}\n", self.answer.words(), self.text);
        if let Some(difference) = &self.first_difference {
            text += &format!("first difference: {difference}\n");
        }
        text + "\n"
    }

    /// Returns the same as a line of JSON output.
    pub fn json(&self) -> Value {
        json!({
            "type": "reproduction",
            "answer": self.answer.words(),
            "failure": self.failure,
            "text": self.text,
            "first_difference": self.first_difference,
        })
    }
}
