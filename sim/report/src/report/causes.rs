//! Selects and orders the causes of a report, so that the first one explains the headline.

use std::collections::BTreeSet;

use faultline_analysis::impact::{Cause, CauseId, Impact, STALL, Symptom};
use faultline_scenario::operation::migration::MigrationStep;
use faultline_types::time::{Instant, Span};

use super::answer::{Answer, Effect, MAX_PASSING_OUTAGE, Status, is_silent_stall};
use super::violations::is_mechanism;

/// Consumer delay and metadata stalls below this need no explanation next to the verdict.
const MIN_EXPLAINED_DELAY: Span = Span::from_secs(10);
/// A cause of stalls is minor if its duration, multiplied by this factor, is below the write outage.
const MINOR_SHARE: u64 = 5;

/// Returns the main and the minor causes, one of each kind. `effects` has the worst first.
pub(super) fn select(mut all: Vec<Cause>, effects: &[Effect], impact: &Impact) -> (Vec<Cause>, Vec<Cause>) {
    // A read or commit that took a little over a second in a passing run needs no explanation.
    let is_trivial =
        |it: &Cause| (it.id, it.explains) == (CauseId::Stuck, Symptom::ConsumerDelay) && it.duration <= STALL;
    all.retain(|cause| effects[0].status != Status::Pass || !is_trivial(cause));
    let lead = effects.iter().find_map(|effect| Some((symptom(effect, impact, effects)?, effect)));
    if let Some((explains @ (Symptom::WriteOutage | Symptom::ConsumerDelay), effect)) = lead
        && effect.status != Status::Pass
        && !all.iter().any(|cause| cause.explains == explains)
        // The cause of a lag that violates an invariant is filed under the violation.
        && !(effect.id == "mirror-lag" && all.iter().any(is_mechanism))
    {
        all.push(Cause::new(CauseId::Stuck, explains, Instant::ZERO, format!("Cause unknown: {}.", effect.text)));
    }
    let lead = lead.map(|(symptom, _)| symptom);
    all.sort_by_key(|cause| rank(cause, lead));
    let first = all.iter().find(|cause| Some(cause.explains) == lead).cloned();
    let (mut main, mut minor): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|it| Some(it) == first.as_ref() || is_main(it, impact));
    let mut named = BTreeSet::new();
    // Writers, readers and losses have chains of their own, even where one condition is behind all.
    let blocks_writer = |it: &Cause| it.explains == Symptom::WriteOutage && !impact.transactions.waits.is_empty();
    // The hazards of a migration share their ids with other conditions.
    let migrates = impact.steps.iter().any(|step| &*step.kind == MigrationStep::MIGRATE);
    let own_chain = |it: &Cause| match it.explains {
        Symptom::ConsumerDelay | Symptom::LostRecords => Some(it.explains),
        Symptom::Violation if migrates => Some(it.explains),
        _ => None,
    };
    let mut is_new = |it: &Cause| named.insert((it.cluster, it.id, blocks_writer(it), own_chain(it)));
    // Each failed step has a cause of its own.
    main.retain(|cause| is_new(cause) || cause.id == CauseId::StepFailed);
    minor.retain(is_new);
    (main, minor)
}

/// Puts the causes of a symptom first, because a gate has made it the headline.
pub(super) fn lead_with(answer: &mut Answer, symptom: Symptom) {
    if !answer.causes.iter().any(|cause| cause.explains == symptom) {
        answer.causes.extend(answer.minor_causes.extract_if(.., |cause| cause.explains == symptom).take(1));
    }
    answer.causes.sort_by_key(|cause| cause.explains != symptom);
}

/// Orders causes by severity, except that those of `lead` directly follow violations and losses.
fn rank(cause: &Cause, lead: Option<Symptom>) -> impl Ord + use<> {
    (cause.explains.min(Symptom::FailedStep), Some(cause.explains) != lead, cause.explains)
}

/// Returns the symptom whose causes explain an effect. Failed sends and failed transactions have
/// none: they follow from a stall, whose chain leads to the fault.
pub(super) fn symptom(effect: &Effect, impact: &Impact, all: &[Effect]) -> Option<Symptom> {
    Some(match effect.id {
        "lost-records" => Symptom::LostRecords,
        "failed-step" => Symptom::FailedStep,
        "skipped-records" => Symptom::SkippedRecords,
        "lso-stall" => Symptom::LsoStall,
        "write-outage" | "no-producer" | "slow-writes" | "blocked-sends" | "blocked-transactions" => {
            Symptom::WriteOutage
        }
        "impaired-partitions" | "open-reassignments" => Symptom::UnsettledPartitions,
        "not-recovered" if all.iter().any(|it| it.id == "lost-metadata") => Symptom::NoRecovery,
        // The chain of a stall that never ended leads further than the unmet condition does.
        "not-recovered"
            if impact
                .worst_stall()
                .is_some_and(|stall| !stall.resumed && stall.causes.first() != Some(&CauseId::Stuck)) =>
        {
            Symptom::WriteOutage
        }
        "not-recovered"
            if all.iter().any(|it| {
                it.status != Status::Pass
                    && matches!(it.id, "slow-reads" | "unread-records" | "commit-outage" | "mirror-lag")
            }) =>
        {
            Symptom::ConsumerDelay
        }
        "not-recovered" => Symptom::NoRecovery,
        "split-brain" => Symptom::SplitBrain,
        "metadata-stall" | "zookeeper-outage" => Symptom::MetadataStall,
        "consumer-delay" | "slow-reads" | "unread-records" | "commit-outage" | "mirror-lag" | "stuck-checkpoints" => {
            Symptom::ConsumerDelay
        }
        _ => return None,
    })
}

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
            !impact.causes.iter().any(|it| it.id == CauseId::StepFailed && it.text.ends_with(&cause.text))
        }
        Symptom::MetadataStall => cause.duration >= MIN_EXPLAINED_DELAY.max(impact.write_outage() * 2),
        _ => true,
    }
}
