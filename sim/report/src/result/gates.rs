//! The limits that a command sets, and the findings that it accepts.

use std::convert::Infallible;
use std::ops::ControlFlow;

use faultline_analysis::impact::Recorder;
use faultline_analysis::timeline::{about, many};
use faultline_engine::kernel::Observer;
use faultline_engine::kernel::waits::{Inspecting, Tee};
use faultline_record::record::{Checkpoint, Outcome, RecordedViolation};
use faultline_record::subject::Subject;
use faultline_run::run::{Finished, Run};
use faultline_scenario::expect::{DecisiveFindings, Unit};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::show_span;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::defect::{Defect, Defects};
use faultline_types::observation::Observed;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::answer::{Metrics, Status};
use super::limits::{FAIL_ON_DEGRADED, Limits, NO_RECORD, excessive_outage, has_records, missed};
use super::marks::{Mark, open_outages};
use super::scorecard::MoreMetrics;
use crate::result::{Kind, RunResult, decisive};

/// The gate on a second active controller.
pub const FAIL_ON_SPLIT_BRAIN: &str = "--fail-on split-brain";
/// The gate on the mark `NO RECOVERY`.
pub const FAIL_ON_NO_RECOVERY: &str = "--fail-on no-recovery";

/// The id that stands for all known bugs.
pub const KNOWN_BUGS: &str = "known-bugs";

const NO_READ: &str = "no consumer or mirror read a record";

/// The gates that a run must pass. The default sets no limit, and accepts none of the [`decisive`] findings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gates {
    /// The released gates.
    pub limits: Limits,
    /// Longest read outage.
    pub max_read_outage: Option<Span>,
    /// Maximum number of extra copies of records in the logs.
    pub max_duplicates: Option<u64>,
    /// Maximum lag of any group at the end of a session, in records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_lag: Option<u64>,
    /// Whether a run with two active controllers fails.
    pub fail_on_split_brain: bool,
    /// Whether a run with the mark `NO RECOVERY` fails.
    pub fail_on_no_recovery: bool,
    /// The known bugs whose failures do not fail the command.
    pub allowed_bugs: Defects,
    /// Those of them that only `--allow known-bugs` covers. They excuse neither a loss nor a missed limit.
    #[serde(default)]
    pub unnamed_bugs: Defects,
    /// The decisive findings that do not fail the command.
    #[serde(default)]
    pub accepted: DecisiveFindings,
}

/// Returns whether the id of a failure is that of a gate or a decisive finding, and not of an invariant or expectation.
pub fn is_gate(id: &str) -> bool {
    id.starts_with("--") || DecisiveFindings::ALL.has(id)
}

/// The id under which a run misses `--max-outage-outside`. That gate is stored as a check of the scenario.
pub const OUTSIDE_GATE: &str = "checks.max-outage-outside";

/// Returns the id of a failure as users type it. Files keep the older spelling of three gates.
pub fn as_typed(id: &str) -> &str {
    match id {
        FAIL_ON_DEGRADED => "--deny degraded",
        FAIL_ON_SPLIT_BRAIN => "--deny split-brain",
        FAIL_ON_NO_RECOVERY => "--deny not-recovered",
        _ => id,
    }
}

impl From<Limits> for Gates {
    fn from(limits: Limits) -> Self {
        Self { limits, ..Self::default() }
    }
}

impl Gates {
    /// Returns whether any limit is set.
    pub fn is_any(&self) -> bool {
        Self { accepted: DecisiveFindings::NONE, ..self.without_bugs() } != Self::default()
    }

    /// Returns the gates with no known bug allowed.
    #[must_use]
    pub fn without_bugs(self) -> Self {
        Self { allowed_bugs: Defects::NONE, unnamed_bugs: Defects::NONE, ..self }
    }

    /// Returns the gates with these findings accepted too.
    #[must_use]
    pub fn accepting(self, findings: DecisiveFindings) -> Self {
        Self { accepted: self.accepted | findings, ..self }
    }

    /// Returns the decisive findings that do not count by themselves: they are accepted, or a limit decides on them.
    pub(super) fn waived(&self) -> DecisiveFindings {
        let has_limit = |id| match Kind::named(id) {
            Kind::LostRecords => self.limits.max_lost.is_some(),
            Kind::NotRecovered => self.fail_on_no_recovery,
            _ => false,
        };
        self.accepted | DecisiveFindings::of(has_limit)
    }

    /// Returns the status of a run that no check failed, from the figures that it has without gates.
    pub fn status(&self, metrics: &Metrics, more: &MoreMetrics) -> Status {
        let found = more.decisive(metrics);
        if found.is_empty() {
            return metrics.status;
        }
        (found - self.waived()).ids().map(decisive::status).max().unwrap_or(Status::Degraded)
    }

    /// Returns whether any known bug is allowed.
    pub fn allows_bugs(&self) -> bool {
        self.allowed_bugs != Defects::NONE
    }

    /// Returns each flag with its value, such as `--max-lost 0`.
    pub fn flags(&self) -> Vec<String> {
        let Limits { fail_on_degraded, max_outage, max_lost, min_availability_ppm } = self.limits;
        let mut flags = Vec::new();
        if fail_on_degraded {
            flags.push(FAIL_ON_DEGRADED.to_owned());
        }
        if self.fail_on_split_brain {
            flags.push(FAIL_ON_SPLIT_BRAIN.to_owned());
        }
        if self.fail_on_no_recovery {
            flags.push(FAIL_ON_NO_RECOVERY.to_owned());
        }

        let limits = [
            max_outage.map(|limit| format!("--max-outage {}", show_span(limit))),
            max_lost.map(|limit| format!("--max-lost {limit}")),
            min_availability_ppm.map(|limit| format!("--min-availability {}", Unit::Share.show(limit))),
            self.max_read_outage.map(|limit| format!("--max-read-outage {}", show_span(limit))),
            self.max_duplicates.map(|limit| format!("--max-duplicates {limit}")),
            self.max_lag.map(|limit| format!("--max-lag {limit}")),
        ];
        flags.extend(limits.into_iter().flatten());

        let mut allowed = Vec::from_iter(self.accepted.ids());
        allowed.extend(self.allowed_bugs.iter().filter(|bug| !self.unnamed_bugs.has(*bug)).map(Defect::word));
        let mut denied = Vec::new();
        if self.unnamed_bugs != Defects::NONE {
            allowed.push(KNOWN_BUGS);
            denied.extend(Defect::ALL.iter().filter(|bug| !self.allowed_bugs.has(**bug)).map(|bug| bug.word()));
        }
        for (flag, ids) in [("--allow", allowed), ("--deny", denied)] {
            if !ids.is_empty() {
                flags.push(format!("{flag} {}", ids.join(",")));
            }
        }
        flags
    }

    /// Returns whether a result, which an earlier build may have stored, has the metrics that the gates need.
    pub fn apply_to(&self, more: &MoreMetrics) -> bool {
        self.max_read_outage.is_none() || more.read_outage_ns.is_some()
    }

    /// Like [`Limits::exceeded`], for all gates. The decisive findings that fail the run follow, each under its id.
    pub fn exceeded(&self, metrics: &Metrics, more: &MoreMetrics) -> Vec<(&'static str, String)> {
        let open = open_outages(&more.marks);
        let mut exceeded = self.limits.exceeded_with(metrics, open.writes);

        if self.fail_on_no_recovery && more.marks.has(Mark::NoRecovery) {
            // Only a loss is graver. An outage follows from it.
            let place = exceeded.iter().take_while(|(flag, _)| *flag == "--max-lost").count();
            let text = "the cluster did not recover (limit: --deny not-recovered)".to_owned();
            exceeded.insert(place, (FAIL_ON_NO_RECOVERY, text));
        }

        if let Some(maximum) = self.max_read_outage {
            let outage = more.read_outage();
            let excess = outage.and_then(|outage| excessive_outage("read", outage, open.reads, maximum));
            let missing = outage.is_none().then_some(NO_READ);
            exceeded.extend(missed("--max-read-outage", &show_span(maximum), excess, missing));
        }

        if let Some(maximum) = self.max_duplicates {
            let mut excess = None;
            if metrics.duplicates > maximum {
                excess = Some(format!("{} written", many(metrics.duplicates, "duplicate")));
            }
            let missing = (!has_records(metrics)).then_some(NO_RECORD);
            exceeded.extend(missed("--max-duplicates", &maximum.to_string(), excess, missing));
        }

        if self.fail_on_split_brain && metrics.split_brain_ns > Span::ZERO {
            let length = about(metrics.split_brain_ns);
            let text = format!("two controllers were active for {length} (limit: --deny split-brain)");
            exceeded.push((FAIL_ON_SPLIT_BRAIN, text));
        }

        for id in (more.decisive(metrics) - self.waived()).ids().filter(|id| decisive::status(id) == Status::Fail) {
            exceeded.push((id, decisive::describe(id, metrics)));
        }
        exceeded
    }

    /// Returns the first reason why a run fails a gate: the flag and a description.
    pub fn first_failure(&self, metrics: &Metrics, more: &MoreMetrics) -> Option<(&'static str, String)> {
        if let Some(first) = self.exceeded(metrics, more).into_iter().next() {
            return Some(first);
        }
        let is_denied = self.limits.fail_on_degraded && self.status(metrics, more) == Status::Degraded;
        is_denied.then(|| (FAIL_ON_DEGRADED, metrics.headline.clone()))
    }

    /// Makes the first gate that the metrics miss the violation of an outcome that has none.
    pub fn record(&self, outcome: &mut Outcome, metrics: &Metrics, more: &MoreMetrics) {
        self.store(outcome, self.first_failure(metrics, more));
    }

    /// Makes a missed gate the violation of an outcome that has none. Its id includes the limit, which is how a replay
    /// file stores the gate.
    pub(crate) fn store(&self, outcome: &mut Outcome, missed: Option<(&str, String)>) {
        if outcome.violation.is_none()
            && let Some((flag, what)) = missed
        {
            let gate = self.flags().into_iter().find(|gate| gate.starts_with(flag)).unwrap_or_else(|| flag.to_owned());
            outcome.violation = Some(RecordedViolation { law: gate, at: outcome.ended, what });
        }
    }

    /// Returns the flag of the first gate that limits a figure, if any is set.
    pub(crate) fn first_limit(&self) -> Option<&'static str> {
        let limits = [
            ("--max-lost", self.limits.max_lost.is_some()),
            ("--max-outage", self.limits.max_outage.is_some()),
            ("--min-availability", self.limits.min_availability_ppm.is_some()),
            ("--max-read-outage", self.max_read_outage.is_some()),
            ("--max-duplicates", self.max_duplicates.is_some()),
            ("--max-lag", self.max_lag.is_some()),
            (FAIL_ON_SPLIT_BRAIN, self.fail_on_split_brain),
            (FAIL_ON_NO_RECOVERY, self.fail_on_no_recovery),
        ];
        limits.into_iter().find(|(_, is_set)| *is_set).map(|(flag, _)| flag)
    }

    /// Executes a fresh run to its end, and applies the gates.
    pub(crate) fn finish(
        &self,
        run: Run,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> (Finished, RunResult) {
        let scenario = run.scenario().clone();
        let mut recorder = Recorder::new(&scenario);
        let mut finished = run.finish(&mut Tee(&mut Inspecting(&mut recorder), watcher), on_checkpoint);

        let mut result = RunResult::new(&scenario, &finished, recorder);
        result.apply(self, &mut finished);
        (finished, result)
    }

    /// Returns whether a run with this verdict, after [`Self::enforce`], fails the command.
    pub fn rejects(&self, status: Status) -> bool {
        status == Status::Fail || status == Status::Degraded && self.limits.fail_on_degraded
    }
}

/// Returns whether a run measured what the numeric gates limit. Otherwise it misses them whatever their limits.
pub fn are_measured(gates: &Gates, result: &RunResult) -> bool {
    let forever = |_| Span::from_ns(u64::MAX);
    let widest = Gates {
        limits: Limits {
            fail_on_degraded: false,
            max_outage: gates.limits.max_outage.map(forever),
            max_lost: gates.limits.max_lost.map(|_| u64::MAX),
            min_availability_ppm: gates.limits.min_availability_ppm.map(|_| 0),
        },
        max_read_outage: gates.max_read_outage.map(forever),
        max_duplicates: gates.max_duplicates.map(|_| u64::MAX),
        accepted: DecisiveFindings::ALL,
        ..Gates::default()
    };

    let mut unlimited = result.clone();
    unlimited.enforce(&widest);
    unlimited.missed_gates().is_empty()
}

/// The simulator, with a missed gate as a violation.
impl Subject for Gates {
    type Error = Infallible;

    fn run(
        &self,
        scenario: &Scenario,
        seeds: Seeds,
        schedule: &Schedule,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Result<Outcome, Infallible> {
        let run = Run::new(scenario.clone(), seeds, schedule);
        let (finished, _) = self.finish(run, &mut |_: &Observed| {}, on_checkpoint);
        Ok(finished.outcome)
    }
}
