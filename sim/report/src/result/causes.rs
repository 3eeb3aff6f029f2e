//! Selects and orders the causes of a report, so that the first one explains the headline.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use faultline_analysis::impact::{Cause, CauseId, Impact, STALL, Symptom};
use faultline_analysis::released;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_types::observation::StepClass;
use faultline_types::time::{Instant, Span};

use super::answer::{MAX_PASSING_OUTAGE, Status};
use super::effects::violations::{self, is_mechanism};
use super::failure;
use crate::result::{Finding, Kind, RunResult};

/// Consumer delay and metadata stalls below this need no explanation next to the verdict.
const MIN_EXPLAINED_DELAY: Span = Span::from_secs(10);
/// A cause of stalls is minor if its duration, multiplied by this factor, is below the write outage.
const MINOR_SHARE: u64 = 5;

/// Returns the main and the minor causes of a run. `effects` has the worst first.
pub(crate) fn of(
    scenario: &Scenario,
    finished: &Finished,
    effects: &[Finding],
    impact: &Impact,
) -> (Vec<Cause>, Vec<Cause>) {
    let mut all = violations::causes(scenario, finished);
    if scenario.has_cluster() {
        all.extend(impact.causes.iter().map(|cause| with_cluster(cause, scenario)));
    }
    violations::settle(&mut all);
    // An unmet condition says less than the reason why it is unmet.
    all.sort_by_key(|cause| (cause.id, cause.explains) == (CauseId::NotRecovered, Symptom::NoRecovery));
    select(all, effects, impact)
}

/// Labels the advice that the analysis gave for a cause.
pub fn label_advice(cause: &mut Cause) {
    cause.fix = cause.fix.as_deref().map(as_advice);
}

/// Labels a remedy that no rerun has tested.
pub fn as_advice(text: &str) -> String {
    format!("(not simulated) {text}")
}

/// Prefixes the cause with its cluster's name, if there are several clusters.
pub(super) fn with_cluster(cause: &Cause, scenario: &Scenario) -> Cause {
    let name = scenario.name_of_cluster(cause.cluster).unwrap_or_default();
    if name.is_empty() {
        return cause.clone();
    }
    Cause { text: format!("{name}: {}", cause.text), ..cause.clone() }
}

/// Returns whether a consumer waited on a stale follower for longer than an ordinary failover takes.
pub(super) fn is_silent_stall(cause: &Cause) -> bool {
    cause.id == CauseId::StaleFollower && cause.duration > MAX_PASSING_OUTAGE
}

/// Returns whether the headline states a stall of the writes instead of this finding. An outage of the control plane
/// matters to a passing run only through its clients.
pub(crate) fn yields_to_writes(first: &Finding) -> bool {
    match first.kind {
        Kind::Availability | Kind::NoController => true,
        Kind::MetadataStall | Kind::ConsumerDelay => first.status == Status::Pass,
        _ => false,
    }
}

/// Keeps one cause of each kind, and splits them into the main and the minor ones.
fn select(mut all: Vec<Cause>, effects: &[Finding], impact: &Impact) -> (Vec<Cause>, Vec<Cause>) {
    // A read or commit that took a little over a second in a passing run needs no explanation.
    let is_trivial = |cause: &Cause| {
        (cause.id, cause.explains) == (CauseId::Stuck, Symptom::ConsumerDelay) && cause.duration <= STALL
    };
    all.retain(|cause| effects[0].status != Status::Pass || !is_trivial(cause));

    let lead = effects.iter().find_map(|effect| Some((symptom(effect, impact, effects)?, effect)));
    let stall = effects.iter().find(|effect| effect.kind == Kind::WriteOutage);
    let lead = match stall {
        Some(stall) if yields_to_writes(&effects[0]) => Some((Symptom::WriteOutage, stall)),
        _ => lead,
    };

    if let Some((explains @ (Symptom::WriteOutage | Symptom::ConsumerDelay), effect)) = lead
        && effect.status != Status::Pass
        && !all.iter().any(|cause| cause.explains == explains)
        // The cause of a lag that violates an invariant is filed under the violation.
        && !(matches!(effect.kind, Kind::MirrorLag | Kind::NotRecovered) && all.iter().any(is_mechanism))
    {
        all.push(Cause::new(CauseId::Stuck, explains, Instant::ZERO, format!("Cause unknown: {}.", effect.text)));
    }

    sort(&mut all, lead, effects, impact);
    let lead = lead.map(|(symptom, _)| symptom);
    let first = all.iter().find(|cause| Some(cause.explains) == lead).cloned();
    let (mut main, mut minor): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|cause| Some(cause) == first.as_ref() || is_main(cause, impact));
    remove_repeats(&mut main, &mut minor, impact);
    (main, minor)
}

/// Orders the causes. `lead` is the effect to explain first, with its symptom. The sorts are stable, so each one only
/// breaks the ties of those after it.
fn sort(all: &mut [Cause], lead: Option<(Symptom, &Finding)>, effects: &[Finding], impact: &Impact) {
    // The causes of the longest stall come first, unless the headline is about slowness instead.
    if matches!(effects[0].kind, Kind::SlowWrites | Kind::Availability) {
        all.sort_by_key(|cause| {
            Reverse(if cause.explains == Symptom::WriteOutage { cause.duration } else { Span::ZERO })
        });
    }

    // A wait for a transaction at another time may be longer than the stall that the headline names.
    if lead.is_some_and(|(_, effect)| effect.kind == Kind::WriteOutage)
        && let Some(stall) = impact.worst_stall()
    {
        let is_of_stall =
            |cause: &Cause| stall.causes.contains(&cause.id) && (stall.from..=stall.until).contains(&cause.at);
        all.sort_by_key(|cause| cause.explains == Symptom::WriteOutage && !is_of_stall(cause));
    }

    // Commits and mirrors share their symptom with the reads.
    if lead
        .is_some_and(|(_, effect)| matches!(effect.kind, Kind::CommitOutage | Kind::MirrorLag | Kind::StuckCheckpoints))
    {
        all.sort_by_key(|cause| {
            Reverse(if cause.explains == Symptom::ConsumerDelay { cause.duration } else { Span::ZERO })
        });
    }

    let lead = lead.map(|(symptom, _)| symptom);
    all.sort_by_key(|cause| rank(cause, lead));

    // Records that another cluster still has matter less than skipped ones.
    if lead == Some(Symptom::SkippedRecords) && impact.lost_records() == 0 {
        all.sort_by_key(|cause| cause.explains == Symptom::LostRecords);
    }
}

/// Keeps the first cause of each kind in each cluster. A main cause takes precedence over a minor one.
fn remove_repeats(main: &mut Vec<Cause>, minor: &mut Vec<Cause>, impact: &Impact) {
    let mut named = BTreeSet::new();
    // Writers, readers and losses have chains of their own, even where one condition is behind all.
    let blocks_writer = |cause: &Cause| cause.explains == Symptom::WriteOutage && !impact.transactions.waits.is_empty();
    // The hazards of a migration share their ids with other conditions.
    let migrates = impact.steps.iter().any(|step| StepClass::of(&step.kind) == Some(StepClass::Migrate));
    let own_chain = |cause: &Cause| match cause.explains {
        Symptom::ConsumerDelay | Symptom::LostRecords => Some(cause.explains),
        Symptom::Violation if migrates => Some(cause.explains),
        _ => None,
    };

    let mut is_new = |cause: &Cause| named.insert((cause.cluster, cause.id, blocks_writer(cause), own_chain(cause)));
    // Each failed step has a cause of its own.
    main.retain(|cause| is_new(cause) || cause.id == CauseId::StepFailed);
    minor.retain(is_new);
}

/// Puts the causes of a symptom first, because a gate has made it the headline.
pub(crate) fn lead_with(result: &mut RunResult, symptom: Symptom) {
    if let Some(mut main) = failure::main_cause(symptom, result).cloned() {
        if !result.causes.contains(&main) && !result.minor_causes.contains(&main) {
            label_advice(&mut main);
        }
        result.minor_causes.retain(|cause| *cause != main);
        result.causes.retain(|cause| *cause != main);
        result.causes.insert(0, main);
    }
    result.causes.sort_by_key(|cause| cause.explains != symptom);
}

/// Orders causes by severity, except that those of `lead` directly follow violations and losses.
fn rank(cause: &Cause, lead: Option<Symptom>) -> impl Ord + use<> {
    (cause.explains.min(Symptom::FailedStep), Some(cause.explains) != lead, cause.explains)
}

/// Returns the symptom whose causes explain a finding. A failure to recover is explained by what never resumed, whose
/// chain leads further than the unmet condition does.
pub(crate) fn symptom(effect: &Finding, impact: &Impact, all: &[Finding]) -> Option<Symptom> {
    if effect.kind != Kind::NotRecovered || all.iter().any(|finding| finding.kind == Kind::LostMetadata) {
        return effect.kind.symptom();
    }
    if impact.worst_stall().is_some_and(|stall| !stall.resumed && stall.causes.first() != Some(&CauseId::Stuck)) {
        return Some(Symptom::WriteOutage);
    }

    let stops_reads = |finding: &Finding| {
        finding.status != Status::Pass
            && matches!(finding.kind, Kind::SlowReads | Kind::UnreadRecords | Kind::CommitOutage | Kind::MirrorLag)
    };
    Some(if all.iter().any(stops_reads) { Symptom::ConsumerDelay } else { Symptom::NoRecovery })
}

/// Returns whether a cause matters enough to be listed without `--verbose`.
fn is_main(cause: &Cause, impact: &Impact) -> bool {
    match cause.explains {
        Symptom::WriteOutage => {
            cause.duration * MINOR_SHARE >= impact.write_outage()
                || cause.duration > MAX_PASSING_OUTAGE
                || impact.worst_stall().is_some_and(|stall| stall.causes.contains(&cause.id))
        }
        Symptom::ConsumerDelay if is_silent_stall(cause) => true,
        Symptom::ConsumerDelay if cause.id == CauseId::LastStableOffset => cause.duration >= MIN_EXPLAINED_DELAY,
        Symptom::LsoStall => {
            let longest = impact.transactions.longest_lso_stall().max(impact.write_outage());
            cause.duration * MINOR_SHARE >= longest || cause.duration > MAX_PASSING_OUTAGE
        }
        // Consumers are always late during a write outage, so explain only a delay that clearly exceeds the outage.
        Symptom::ConsumerDelay => {
            cause.duration >= MIN_EXPLAINED_DELAY && impact.read_outage() > impact.write_outage() + MIN_EXPLAINED_DELAY
        }
        // The cause of a failed step may already contain the same sentence.
        Symptom::UnsettledPartitions => {
            !impact.causes.iter().any(|other| other.id == CauseId::StepFailed && released::includes(other, cause))
        }
        Symptom::MetadataStall => cause.duration >= MIN_EXPLAINED_DELAY.max(impact.write_outage() * 2),
        _ => true,
    }
}
