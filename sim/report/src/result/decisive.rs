//! The findings that fail a run, or withhold its verdict, without any limit: what excuses them, and how they read.

use faultline_analysis::impact::Survival;
use faultline_analysis::impact::harm::Harm;
use faultline_analysis::timeline::many;
use faultline_scenario::Scenario;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::expect::{DecisiveFindings, Figure, Severity};

use super::answer::{Metrics, Status};
use super::{EARLY_DELETION, Finding, Kind, UNSAFE_STOP};

/// Returns the status that a finding with this id gives a run that does not accept it.
pub fn status(id: &'static str) -> Status {
    Finding::new(Kind::named(id), "").status
}

/// Returns the findings that fail a run.
pub fn harms() -> DecisiveFindings {
    DecisiveFindings::of(|id| status(id) == Status::Fail)
}

/// Returns whether the finding with this id says that data is gone.
pub(crate) fn is_loss(id: &'static str) -> bool {
    matches!(
        Kind::named(id),
        Kind::LostRecords
            | EARLY_DELETION
            | Kind::SkippedRecords
            | Kind::LostMetadata
            | Kind::LostOffsets
            | Kind::BrokenTransactions
    )
}

/// Returns the decisive ones among a run's findings.
pub(super) fn among(findings: &[Finding]) -> DecisiveFindings {
    DecisiveFindings::of(|id| findings.iter().any(|finding| finding.status != Status::Pass && finding.kind.id() == id))
}

/// Returns the findings that the scenario accepts, or whose figures are within one of its expectations.
pub(super) fn expected(scenario: &Scenario, harm: &Harm, survival: Survival) -> DecisiveFindings {
    let bounds = FigureBound::all(scenario);
    let is_within = |figure, value| {
        bounds.iter().any(|own| own.figure == figure && own.severity == Severity::Critical && own.bound.holds(value))
    };
    let clusters = Vec::from_iter(scenario.others.iter().map(|other| &other.expect).chain([&scenario.expect]));
    let mut expected = clusters.iter().fold(DecisiveFindings::NONE, |all, expect| all | expect.accept);

    // Each cluster checks its own limit, so one without a limit could lose what another was permitted to.
    let permitted = clusters.iter().try_fold(0, |sum: u64, expect| Some(sum.saturating_add(expect.permitted_losses?)));
    let has_only_lost_copies = survival.lost_copies == harm.lost_records;
    if permitted.is_some_and(|permitted| harm.lost_records <= permitted)
        || is_within(Figure::LostRecords, harm.lost_records)
        || is_within(Figure::LostEverywhere, harm.lost_records.saturating_sub(survival.lost_copies))
        || has_only_lost_copies && is_within(Figure::LostCopies, survival.lost_copies)
    {
        expected = expected | DecisiveFindings::only(Kind::LostRecords.id());
    }
    if is_within(Figure::SkippedRecords, harm.skipped_records) {
        expected = expected | DecisiveFindings::only(Kind::SkippedRecords.id());
    }
    expected
}

/// Describes a finding from the figures that a campaign stores.
pub(super) fn describe(id: &'static str, metrics: &Metrics) -> String {
    match Kind::named(id) {
        Kind::LostRecords => format!("{} lost", many(metrics.lost_records, "acknowledged record")),
        Kind::SkippedRecords => format!("readers skipped {}", many(metrics.skipped_records, "record")),
        Kind::NotRecovered => "the cluster did not recover".to_owned(),
        UNSAFE_STOP => "a planned stop took a partition out of service".to_owned(),
        kind => {
            let (first, rest) = kind.description().trim_end_matches('.').split_at(1);
            first.to_lowercase() + rest
        }
    }
}

/// Returns the step that gives a verdict to a run with this finding.
pub(crate) fn remedy(kind: Kind) -> Option<String> {
    let (step, accept) = match kind {
        Kind::UntestedFaults => ("Aim the faults at a process, a link or a port that is in use", "--allow"),
        Kind::UnusableInternalTopic => ("Change that setting in the brokers' files", "--allow"),
        Kind::NoClients => ("Point a client at the session's bootstrap servers", "--allow"),
        Kind::MissedFaults => ("Keep the clients running until the last fault has begun", "--allow"),
        Kind::UnmeasuredClient => {
            ("Keep the client running until it has connected, and has written or read", "--allow")
        }
        // The bridge takes no gates.
        Kind::Unobservable => ("Check that on the models", "the scenario's `expect.accept`:"),
        Kind::UnobservedLogs | Kind::UnobservedControllers => {
            ("Repeat the run with observers that reach every server", "the scenario's `expect.accept`:")
        }
        _ => return None,
    };
    Some(format!("{step}, or accept this with {accept} {}.", kind.id()))
}
