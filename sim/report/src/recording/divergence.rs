//! Reports how this build's run differs from the recording in a replay file. Every command that runs one uses it.

use faultline_analysis::timeline::topics::TopicNames;
use faultline_record::player::{self, Verdict};
use faultline_record::record::{Checkpoint, Outcome};
use faultline_run::run::Finished;
use faultline_scenario::expect::DecisiveFindings;
use faultline_types::time::Instant;
use serde_json::{Map, Value, json};

use super::{Guarded, ReplayFile, builds};
use crate::hosted;
use crate::result::effects::violations;
use crate::result::gates::{OUTSIDE_GATE, is_gate};
use crate::text::command::{name, quoted};
use crate::text::details;

/// A label and its text.
pub type Row = (&'static str, String);

/// A recording compared with this build's run of the same inputs.
pub struct Comparison<'a> {
    /// The recording.
    pub file: &'a ReplayFile,
    /// Whether this build repeated it.
    pub verdict: Verdict,
}

impl<'a> Comparison<'a> {
    /// Runs the recorded inputs and compares the result.
    pub fn run(file: &'a ReplayFile) -> Self {
        let Ok(verdict) = player::replay(&file.record, &Guarded(file.gates));
        Self { file, verdict }
    }

    /// Like [`Self::run`], but saves the simulation if a run of similar inputs has already matched the recording.
    pub fn run_unless_same(file: &'a ReplayFile, outcome: &Outcome, checkpoints: &[Checkpoint]) -> Self {
        if *outcome != file.record.outcome {
            return Self::run(file);
        }
        Self { file, verdict: player::compare(&file.record, checkpoints, outcome.clone()) }
    }

    /// Compares a run that the caller has made.
    pub fn of(file: &'a ReplayFile, finished: &Finished, checkpoints: &[Checkpoint]) -> Self {
        // A recording ends at the first violation, even if the run kept going.
        let recorded = checkpoints.partition_point(|checkpoint| checkpoint.at <= finished.recorded.ended);
        Self { file, verdict: player::compare(&file.record, &checkpoints[..recorded], finished.recorded.clone()) }
    }

    /// Returns the outcome with this build.
    pub fn outcome(&self) -> &Outcome {
        match &self.verdict {
            Verdict::Same { outcome, .. } => outcome,
            Verdict::Diverged(divergence) => &divergence.outcome,
        }
    }

    /// Describes the difference; empty if the events and the violated invariant are those of the recording.
    pub fn rows(&self) -> Vec<Row> {
        let recorded = &self.file.record.outcome;
        let current = self.outcome();
        // The command line may have replaced the recorded gate.
        let is_fixed = |id: &&str| !is_gate(id) && *id != OUTSIDE_GATE;
        let [was, is] = [recorded, current].map(|outcome| invariant(outcome).filter(is_fixed));
        let difference = match &self.verdict {
            Verdict::Same { .. } if was == is => return Vec::new(),
            Verdict::Same { .. } => "The events are the same, but the invariants have changed.".to_owned(),
            Verdict::Diverged(divergence) => format!(
                "The fingerprints differ after {}. The recording has {} events, and this run has {}.",
                self.file.moment(divergence.agreed_until),
                recorded.events,
                current.events
            ),
        };
        let results = [("Recorded", self.result(recorded)), ("Now", self.result(current)), ("Events", difference)];
        results.into_iter().chain(advice(self.file, &[])).collect()
    }

    /// Formats [`Self::rows`] as a paragraph that precedes a command's own output.
    pub fn text(&self) -> String {
        notice(self.file, self.rows())
    }

    /// Describes the first violation of a run.
    pub fn result(&self, outcome: &Outcome) -> String {
        let Some(violation) = &outcome.violation else { return "no invariant or expectation failed".to_owned() };
        let scenario = &self.file.record.scenario;
        let what = TopicNames::of(scenario).message(&violation.what);
        violations::violated(&violation.law, violation.at, Instant::ZERO + scenario.phases.warm_up, &what)
    }

    /// Returns the fields of the `replay` line, which other lines have as `recording`.
    pub fn json(&self) -> Map<String, Value> {
        let record = &self.file.record;
        let events = match &self.verdict {
            Verdict::Same { checkpoints, .. } => vec![("same", json!(true)), ("checkpoints", json!(checkpoints))],
            Verdict::Diverged(divergence) => vec![
                ("same", json!(false)),
                ("checkpoints", json!(record.checkpoints.partition_point(|it| it.at <= divergence.agreed_until))),
                ("agreed_until_ns", json!(divergence.agreed_until)),
                ("agreed_events", json!(divergence.agreed_events)),
            ],
        };
        // A finding that the recording's build did not count is no change of the run. The status has it.
        let is_newly_counted = |id: &&str| record.outcome.violation.is_none() && DecisiveFindings::ALL.has(id);
        let results = [
            ("fingerprint", json!(format!("{:016x}", self.outcome().fingerprint))),
            ("violation", json!(invariant(self.outcome()).filter(|id| !is_newly_counted(id)))),
            ("recorded_by", json!(record.build)),
            ("recorded_commit", json!(builds::exact_commit(&record.build))),
            ("recorded_violation", json!(invariant(&record.outcome))),
        ];
        events.into_iter().chain(results).map(|(name, value)| (name.to_owned(), value)).collect()
    }
}

fn invariant(outcome: &Outcome) -> Option<&str> {
    outcome.violation.as_ref().map(|violation| violation.law.as_str())
}

/// Formats the rows under their heading; empty if there are none.
pub fn notice(file: &ReplayFile, rows: Vec<Row>) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let mut out = format!("This run differs from the recording in {}.\n", file.path);
    for (label, text) in rows {
        details::rows(&mut out, label, [text]);
    }
    out + "\n"
}

/// Explains why a run differs from its recording, and how to repeat the recorded one with these `flags` of
/// `sim replay`.
pub fn advice(file: &ReplayFile, flags: &[String]) -> Vec<Row> {
    let record = &file.record;
    let replay = quoted(["replay", &file.path].into_iter().chain(hosted::flags().iter().copied()));
    let recorder = builds::name(&record.build);
    if file.is_of_this_build() {
        let reason = format!(
            "A build of the same name, {recorder}, recorded it. Either the sources have changed or the run is not \
             deterministic; `{} {replay}` shows which.",
            name()
        );
        return vec![("Reason", reason)];
    }
    let reason = format!(
        "It was recorded by {recorder}, and this is {}. Runs can differ between builds; that is not an error.",
        crate::build_identity()
    );
    let replay = if flags.is_empty() { replay } else { format!("{replay} {}", quoted(flags)) };
    let repeat = match builds::exact_commit(&record.build) {
        _ if !record.scenario.guests.is_empty() => "use that build with the guests' code of that time.".to_owned(),
        Some(commit) => format!("check out {commit} and run: cargo run --release -p sim -- {replay}"),
        None => format!("use that build to run: sim {replay}"),
    };
    let mut rows = vec![("Reason", reason), ("Repeat", format!("To see the recorded run, {repeat}"))];
    if record.scenario.applications.is_some() {
        let caveat = "The real clients' requests are sent as recorded, although the responses may differ now. For a \
                      reliable verdict, run the application again.";
        rows.push(("Clients", caveat.to_owned()));
    }
    rows
}
