//! The headline of a run that missed a limit that the user typed. That limit is the user's question, so it comes before
//! a violation and before the scenario's own expectations.

use faultline_analysis::checks::exception::{Exception, stated_expectations};
use faultline_analysis::impact::{CauseId, Symptom};

use super::{LOSSES, Lead, Summary, fails, has};
use crate::result::effects::violations;
use crate::result::marks::{self, Mark};
use crate::result::stated::StatedLimit;
use crate::result::{Kind, RunResult, failure};

/// The first typed limit that a run missed.
pub(super) struct MissedLimit {
    /// Position of its finding among those of the run.
    pub(super) index: usize,
    pub(super) symptom: Option<Symptom>,
    /// The kind of finding that `--deny` names, whose text the limit's finding repeats.
    denied: Option<Kind>,
    /// Whether the run also has a violation, which is a failure of its own and gets its own rows.
    pub(super) is_beside_violation: bool,
}

impl Summary<'_> {
    /// Returns the missed limit with which the headline begins, if there is one.
    pub(super) fn leading_limit(&self, result: &RunResult) -> Option<MissedLimit> {
        let results = &self.finished.judgement;
        let mut limit = self.first_missed_limit(result)?;
        if result.findings()[0].kind != Kind::Invariant {
            return Some(limit);
        }
        // After an exception or a guest's failed assertion, the figures say little.
        if Exception::if_first(results).is_some() || violations::in_order(results).is_empty() {
            return None;
        }

        // A loss or a lasting outage is what a violation leads to, so they share one headline and one cause.
        let has_loss = marks::shown(result).has(Mark::DataLoss);
        let cause = limit.symptom.and_then(|symptom| failure::main_cause(symptom, result));
        limit.is_beside_violation =
            !has_loss && cause.is_some_and(|cause| cause.id != CauseId::Stuck && cause.explains != Symptom::NoRecovery);

        // A run that stopped at its violation also misses the limits that it had no time to measure.
        let is_measured = !has(result, Kind::Stopped) || has_loss && limit.symptom == Some(Symptom::LostRecords);
        if limit.is_beside_violation || is_measured { Some(limit) } else { None }
    }

    fn first_missed_limit(&self, result: &RunResult) -> Option<MissedLimit> {
        // Each failed expectation has one finding, in the same order.
        let mut unmet = stated_expectations(&self.finished.judgement).filter(|check| !check.met && check.fails());
        for (index, finding) in result.findings().iter().enumerate().filter(|(_, finding)| fails(finding)) {
            let (symptom, denied) = match finding.kind {
                Kind::Limit => {
                    let gate = result.missed_gates().first();
                    (gate.and_then(|(flag, _)| failure::symptom_of_gate(flag, result)), None)
                }
                Kind::Expectation => {
                    let Some(check) = unmet.next() else { continue };
                    let Some(name) = check.name.strip_prefix("checks.").filter(|name| is_typed(name, result)) else {
                        continue;
                    };
                    let denied = Kind::ALL.iter().copied().find(|kind| kind.id() == name);
                    (failure::symptom(&check.name, &self.plan.scenario, result), denied)
                }
                _ => continue,
            };

            // Sends fail because of a stall, whose cause leads to the fault.
            let is_of_stall = symptom == Some(Symptom::FailedSends) && result.impact.worst_stall().is_some();
            let symptom = if is_of_stall { Some(Symptom::WriteOutage) } else { symptom };
            return Some(MissedLimit { index, symptom, denied, is_beside_violation: false });
        }
        None
    }

    pub(super) fn lead_with_limit(&self, limit: &MissedLimit, result: &RunResult) -> Lead {
        let finding = &result.findings()[limit.index];
        let mut lead = Lead { clause: finding.text.clone(), covers: vec![finding.kind], symptom: limit.symptom };
        lead.covers.extend(limit.denied);

        if let Some(loss) = result.findings().iter().find(|finding| finding.kind == Kind::LostRecords) {
            let max_lost = result.gates().limits.max_lost.filter(|limit| result.impact.lost_records() > *limit);
            if let (Kind::Limit, Some(max_lost)) = (finding.kind, max_lost) {
                lead.clause = format!("{} (limit: --max-lost {max_lost})", loss.text);
                lead.covers.extend(LOSSES);
            } else if limit.denied == Some(Kind::LostRecords) {
                lead.covers.extend(LOSSES);
            } else if limit.symptom != Some(Symptom::LostRecords) && marks::shown(result).has(Mark::DataLoss) {
                // The mark needs its own sentence, or the missed limit would read as the loss.
                lead.clause = format!("{}. {}", loss.text, self.capitalised(&finding.text));
                lead.covers.push(loss.kind);
            }
        }

        if result.findings()[0].kind == Kind::Invariant && !limit.is_beside_violation {
            lead.covers.push(Kind::Invariant);
            lead.symptom = Some(Symptom::Violation);
        }
        lead
    }

    /// Returns whether the headline is about a missed limit, and a violation follows in rows of its own.
    pub(crate) fn has_separate_violation(&self, result: &RunResult) -> bool {
        self.leading_limit(result).is_some_and(|limit| limit.is_beside_violation)
    }
}

/// Returns whether the check with this name stands for a flag: `--deny NAME`, or `--NAME` with a value.
fn is_typed(name: &str, result: &RunResult) -> bool {
    let names_it = |limit: &StatedLimit| limit.gate.split(' ').any(|word| word.trim_start_matches("--") == name);
    StatedLimit::all(result).iter().any(names_it)
}
