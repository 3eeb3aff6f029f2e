//! Selects the cause of a missed gate or expectation from the causes of a run.
//!
//! A violated invariant identifies what went wrong. A limit such as `--max-lost 0` does not, so campaigns group its
//! failures by their cause, and shrinking preserves it.

use std::cmp::Reverse;
use std::ops::ControlFlow;

use faultline_analysis::impact::parts::CauseParts;
use faultline_analysis::impact::{Cause, CauseId, STALL, Symptom, WriteStall};
use faultline_invariants::Invariant;
use faultline_record::record::Checkpoint;
use faultline_run::guard::{PANIC, guard};
use faultline_run::run::{Finished, Run};
use faultline_scenario::Scenario;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::expect::{Bound, DecisiveFindings, Figure, Gauge, Measure, Total};
use faultline_types::guest::INVARIANT_PREFIX;
use faultline_types::kafka::metrics::Metric;
use faultline_types::time::Span;

use super::answer::Status;
use super::gates::{FAIL_ON_NO_RECOVERY, FAIL_ON_SPLIT_BRAIN, Gates, is_gate};
use super::limits::FAIL_ON_DEGRADED;
use super::{causes, outside};
use crate::plan::Plan;
use crate::result::{Finding, Kind, RunResult, open_outages};
use crate::story::split_brain::SplitBrains;

/// Returns whether the id of a failure is that of a gate or an expectation.
pub fn is_limit(id: &str) -> bool {
    Invariant::named(id).is_none()
        && id != PANIC
        && !faultline_analysis::checks::exception::is_id(id)
        && !id.starts_with(INVARIANT_PREFIX)
}

/// The main cause of a missed gate or expectation.
#[derive(Clone, Debug)]
pub struct Diagnosis {
    /// The id of the cause. That of a split brain is followed by its mechanism: `stale-controller/paused`.
    pub kind: String,
    /// The cause.
    pub cause: Cause,
}

/// Executes a fresh run under `gates`, and diagnoses the first gate or expectation that it misses.
pub fn diagnose(
    run: Run,
    gates: &Gates,
    on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
) -> (Finished, RunResult, Option<Diagnosis>) {
    let scenario = run.scenario().clone();
    let mut split_brains = SplitBrains::new(&scenario);
    let (finished, result) = gates.finish(run, &mut split_brains, on_checkpoint);

    let cause = finished.outcome.violation.as_ref().and_then(|violation| cause(&violation.law, &scenario, &result));
    let diagnosis = cause.map(|cause| match split_brains.mechanism() {
        Some((mechanism, text)) if cause.explains == Symptom::SplitBrain => Diagnosis {
            kind: format!("{}/{mechanism}", cause.id.word()),
            cause: Cause { text: format!("{} {text}", cause.text), ..cause },
        },
        // Otherwise shrinking would keep any failure of that gate alive by removing the other producers.
        _ if result.misses_outside && outside::lacks_other_producer(&result.harm) => {
            Diagnosis { kind: format!("{}/no-producer-outside", cause.id.word()), cause }
        }
        _ => Diagnosis { kind: cause.id.word().to_owned(), cause },
    });
    (finished, result, diagnosis)
}

/// Diagnoses the failure `id` of a run of which only the plan is left. A panic leaves the cause unknown.
pub fn diagnose_again(id: &str, plan: &Plan, gates: &Gates) -> Option<Diagnosis> {
    if !is_limit(id) {
        return None;
    }

    let rerun = || diagnose(plan.begin(), gates, &mut |_| ControlFlow::Continue(()));
    let (_, _, diagnosis) = guard(rerun).ok()?;
    diagnosis
}

/// Returns the main cause of the missed gate or expectation `id`.
pub(crate) fn cause(id: &str, scenario: &Scenario, result: &RunResult) -> Option<Cause> {
    let first = main_cause(symptom(id, scenario, result)?, result)?;
    if first.explains != Symptom::LostRecords {
        return Some(first.clone());
    }
    Some(causes::with_cluster(&Cause { text: parts(first, result).text(), ..first.clone() }, scenario))
}

/// Returns the content of a cause. That of a loss includes the other causes that the loss needed.
pub(crate) fn parts(cause: &Cause, result: &RunResult) -> CauseParts {
    let mut parts = result.table.parts(cause);
    if cause.explains == Symptom::LostRecords {
        let losses = result.impact.losses.iter().filter(|loss| loss.causes.contains(&cause.id));
        let needed = losses.max_by_key(|loss| loss.records).into_iter().flat_map(|loss| &loss.causes);
        let of_kind = |id: &CauseId| causes_of(Symptom::LostRecords, result).find(|other| other.id == *id);
        for other in needed.filter(|id| **id != cause.id).filter_map(of_kind) {
            parts.add(result.table.parts(other));
        }
    }
    parts
}

/// Returns the condition behind a run's longest write stall, without the names of its client and its faults.
pub fn stall_cause(result: &RunResult) -> Option<String> {
    Some(parts(main_cause(Symptom::WriteOutage, result)?, result).condition)
}

/// Returns the cause that contributes most to the figure that failed.
pub(crate) fn main_cause(symptom: Symptom, result: &RunResult) -> Option<&Cause> {
    let all = || causes_of(symptom, result);
    // A single in-sync replica loses nothing until another replica is elected.
    let first = all().find(|cause| cause.id != CauseId::SingleInSyncReplica)?;

    let gate = result.missed_gates().first().map(|(flag, _)| *flag);
    let main = match (symptom, gate) {
        (Symptom::WriteOutage, _) if result.misses_outside => {
            outside::worst_stall(&result.harm, &result.impact).and_then(|stall| cause_of_stall(stall, result))
        }
        // The causes are already in the order of the warnings.
        (_, Some(FAIL_ON_DEGRADED)) => None,
        (Symptom::WriteOutage, Some("--min-availability")) => all().min_by_key(|cause| Reverse(cause.duration)),
        (Symptom::WriteOutage, _) => match result.impact.worst_stall() {
            Some(stall) if stall.duration() == result.impact.write_outage() => cause_of_stall(stall, result),
            // No producer was running, or a transaction was blocked.
            _ => all().min_by_key(|cause| Reverse(cause.duration)),
        },
        // Commits and mirrors share their symptom with the reads.
        (Symptom::ConsumerDelay, _) if result.impact.read_outage() > result.impact.consumer_delay() + STALL * 5 => {
            all().min_by_key(|cause| Reverse(cause.duration))
        }
        _ => None,
    };
    main.or(Some(first))
}

fn cause_of_stall<'a>(stall: &WriteStall, result: &'a RunResult) -> Option<&'a Cause> {
    let of_kind = || causes_of(Symptom::WriteOutage, result).filter(|cause| stall.causes.first() == Some(&cause.id));
    of_kind().find(|cause| (stall.from..=stall.until).contains(&cause.at)).or(of_kind().next())
}

/// Returns the figure that the expectation `id` limits, if it limits one.
pub(super) fn figure(id: &str, scenario: &Scenario) -> Option<Figure> {
    FigureBound::all(scenario).into_iter().find(|bound| bound.id() == id).map(|bound| bound.figure)
}

fn causes_of(symptom: Symptom, result: &RunResult) -> impl Iterator<Item = &Cause> {
    // The verdict lists each kind of cause only once, even if it explains several symptoms.
    let all = result.causes.iter().chain(&result.minor_causes).chain(&result.impact.causes);
    all.filter(move |cause| cause.explains == symptom)
}

/// Returns the symptom that the gate or expectation `id` limits.
pub fn symptom(id: &str, scenario: &Scenario, result: &RunResult) -> Option<Symptom> {
    if is_gate(id) {
        return symptom_of_gate(id, result);
    }
    if let Some(figure) = figure(id, scenario) {
        return Some(symptom_of_figure(figure, result));
    }

    scenario.cluster_ids().map(|cluster| scenario.seen_from(cluster)).find_map(|one| {
        let id = id.strip_prefix(&format!("{}.", one.cluster_name)).unwrap_or(id);
        let (section, key) = id.split_once('.')?;
        let is_key = |what: Measure| match what {
            Measure::Gauge(Gauge::Metric(metric)) => key.ends_with(metric.word()),
            _ => key.split('.').next() == Some(what.word()),
        };

        let expect = &one.expect;
        let (what, bound) = match section {
            "expect" => return Some(Symptom::LostRecords),
            "at_end" => return symptom_of_no_recovery(result),
            "totals" => expect
                .totals
                .iter()
                .map(|&(total, bound)| (Measure::Total(total), bound))
                .find(|(what, _)| is_key(*what))?,
            "throughout" => expect
                .throughout
                .iter()
                .map(|&(gauge, bound)| (Measure::Gauge(gauge), bound))
                .find(|(what, _)| is_key(*what))?,
            "checks" => {
                let check = expect
                    .checks
                    .iter()
                    .find(|check| check.name == key || check.name.is_empty() && is_key(check.what))?;
                (check.what, check.bound)
            }
            _ => return None,
        };
        symptom_of_measure(what, bound, result)
    })
}

/// Returns the symptom of a gate, which may be followed by its limit.
pub(crate) fn symptom_of_gate(gate: &str, result: &RunResult) -> Option<Symptom> {
    match gate {
        FAIL_ON_SPLIT_BRAIN => Some(Symptom::SplitBrain),
        FAIL_ON_NO_RECOVERY => symptom_of_no_recovery(result).or(Some(Symptom::NoRecovery)),
        FAIL_ON_DEGRADED => symptom_of_effect(result, |effect| effect.status == Status::Degraded)
            .or_else(|| Some(result.causes.first()?.explains)),
        id if DecisiveFindings::ALL.has(id) => symptom_of_effect(result, |effect| effect.kind.id() == id),
        _ => match gate.split(' ').next()? {
            "--max-lost" => Some(Symptom::LostRecords),
            "--max-outage" | "--min-availability" => Some(Symptom::WriteOutage),
            // The readers of an offline partition have no stall of their own.
            "--max-read-outage" if is_offline_for_readers(result) => Some(Symptom::WriteOutage),
            "--max-read-outage" | "--max-lag" => Some(Symptom::ConsumerDelay),
            "--max-duplicates" => Some(Symptom::Duplicates),
            _ => None,
        },
    }
}

fn is_offline_for_readers(result: &RunResult) -> bool {
    let open = open_outages(result);
    open.reads && open.writes && causes_of(Symptom::ConsumerDelay, result).next().is_none()
}

fn symptom_of_no_recovery(result: &RunResult) -> Option<Symptom> {
    symptom_of_effect(result, |effect| effect.kind == Kind::NotRecovered)
}

fn symptom_of_effect(result: &RunResult, is_wanted: impl Fn(&&Finding) -> bool) -> Option<Symptom> {
    result
        .findings()
        .iter()
        .filter(is_wanted)
        .find_map(|effect| causes::symptom(effect, &result.impact, result.findings()))
}

fn symptom_of_measure(what: Measure, bound: Bound, result: &RunResult) -> Option<Symptom> {
    Some(match what {
        Measure::Gauge(
            Gauge::Controllers | Gauge::ControllersSeenFrom(_) | Gauge::Metric(Metric::ActiveControllerCount),
        ) if !bound.holds(2) && result.impact.split_brain > Span::ZERO => Symptom::SplitBrain,
        Measure::Gauge(Gauge::Controllers | Gauge::ZooKeeperLeaders) if !bound.holds(0) => Symptom::MetadataStall,
        Measure::Level(_)
        | Measure::Total(Total::LongestOutage | Total::Unavailability | Total::FailoverTime | Total::Acknowledged) => {
            Symptom::WriteOutage
        }
        Measure::Total(Total::StaleRead) => Symptom::ConsumerDelay,
        Measure::Total(Total::AmbiguousWrites) => Symptom::FailedSends,
        Measure::Total(Total::FailedSteps) => Symptom::FailedStep,
        Measure::Total(Total::Recovery) => return symptom_of_no_recovery(result),
        Measure::Gauge(_) | Measure::Total(_) => return None,
    })
}

fn symptom_of_figure(figure: Figure, result: &RunResult) -> Symptom {
    match figure {
        Figure::WriteOutage
        | Figure::WriteOutageOutside
        | Figure::SlowWrites
        | Figure::BlockedSends
        | Figure::Availability => Symptom::WriteOutage,
        Figure::ReadOutage | Figure::ConsumerDelay | Figure::UnreadRecords | Figure::RereadRecords => {
            Symptom::ConsumerDelay
        }
        Figure::LostRecords | Figure::LostCopies | Figure::LostEverywhere => Symptom::LostRecords,
        Figure::CrashLoops => Symptom::NoRecovery,
        Figure::CutShutdowns => Symptom::FailedStep,
        Figure::SkippedRecords => Symptom::SkippedRecords,
        Figure::Duplicates => Symptom::Duplicates,
        // The sends of an endless stall have yet to fail.
        Figure::FailedSends if result.impact.failed_sends() == 0 => Symptom::WriteOutage,
        Figure::FailedSends => Symptom::FailedSends,
        Figure::FailedRebalances => Symptom::FailedRebalances,
        Figure::SplitBrain => Symptom::SplitBrain,
        Figure::NoController | Figure::MetadataStall => Symptom::MetadataStall,
        Figure::LsoStall => Symptom::LsoStall,
        Figure::AbortedTransactions | Figure::UnknownTransactions => Symptom::FailedTransactions,
        Figure::FatalErrors => Symptom::FatalProducerError,
    }
}
