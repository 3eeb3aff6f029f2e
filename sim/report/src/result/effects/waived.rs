//! Effects and causes of violations that the configuration or a permanent fault allows.

use faultline_analysis::impact::{Cause, CauseId, Symptom};
use faultline_analysis::released::{self, permits, without_state};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_invariants::{Family, Invariant, InvariantReport, Outcome, Permit};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_types::id::ClusterId;

use crate::result::{Finding, Kind};

/// Returns the allowed damage that no count of records shows.
pub(super) fn effects(finished: &Finished) -> Vec<Finding> {
    let reports = &finished.judgement.reports;
    let is_allowed = |accepts: fn(Invariant) -> bool| {
        let mut reasons = reports.iter().filter(|report| accepts(report.law)).flat_map(reasons);
        reasons.any(|reason| reason != Permit::KnownBreach.reason())
    };

    let mut effects = Vec::new();
    if reports.iter().flat_map(reasons).any(|reason| reason == Permit::ForgetfulQuorum.reason()) {
        effects.push(Finding::new(Kind::LostMetadata, "committed metadata was lost with a server's disk or log"));
    }
    if is_allowed(|invariant| Family::of(invariant) == Family::Transactions) {
        let text = "transactions lost their guarantees, because their records, markers or states were lost";
        effects.push(Finding::new(Kind::BrokenTransactions, text));
    }
    if is_allowed(|invariant| invariant == Invariant::CommitDurable) {
        effects.push(Finding::new(Kind::LostOffsets, "a group lost committed offsets"));
    }
    effects
}

fn reasons(report: &InvariantReport) -> impl Iterator<Item = &str> {
    permits(report).map(|(_, reason)| reason)
}

/// Returns whether replicas that are catching up explain every unmet liveness condition.
pub(super) fn awaits_only_copies(finished: &Finished) -> bool {
    let mut unmet = finished.judgement.reports.iter().filter(|report| released::unmet(report).is_some());
    finished.judgement.is_clean()
        && !finished.judgement.ended_early
        && stuck_mirror(finished).is_none()
        && unmet.all(|report| reasons(report).eq([Permit::Throttled.reason()]))
}

/// Names the first mirror that did not catch up.
pub(super) fn stuck_mirror(finished: &Finished) -> Option<String> {
    let mirror =
        finished.mirrors.iter().find(|mirror| mirror.reports.iter().any(|report| released::unmet(report).is_some()))?;
    Some(format!("mirror {}", mirror.name))
}

/// Returns an unmet liveness condition of each cluster and mirror that did not recover, unless one is a violation.
pub(super) fn not_recovered(scenario: &Scenario, finished: &Finished) -> Vec<Cause> {
    let cause = |prefix: String, cluster, reports: &[InvariantReport]| {
        let unmet = reports.iter().filter_map(|report| Some((report, released::unmet(report)?)));
        if unmet.clone().any(|(report, _)| matches!(report.outcome, Outcome::Broken(_))) {
            return None;
        }

        let (report, condition) = unmet.min_by_key(|(report, _)| rank(report.law))?;
        let condition = TopicNames::of(scenario).in_cluster(cluster).translate(without_state(condition, ": "));
        let reason = reasons(report).next().map(|reason| format!(": {reason}")).unwrap_or_default();
        let text = format!("{prefix}At the end of the run, {condition} ({}){reason}.", report.name);
        let cause =
            Cause { cluster, ..Cause::new(CauseId::NotRecovered, Symptom::NoRecovery, finished.outcome.ended, text) };

        // No setting helps here, so no rerun would propose this.
        let own = scenario.seen_from(cluster).cluster;
        let (count, voters) = match own.kafka.quorum.as_ref().filter(|_| own.kafka.is_kraft()) {
            Some(quorum) => (quorum.controllers.len(), "controllers"),
            None => (own.zookeeper.servers.len(), "ZooKeeper servers"),
        };
        if count < 3 && reasons(report).any(|reason| reason == Permit::NoSurvivingQuorum.reason()) {
            return Some(cause.with_fix(format!("Run three {voters}, each on a host of its own.")));
        }
        Some(cause)
    };

    if finished.clusters.is_empty() {
        return cause(String::new(), ClusterId::default(), &finished.judgement.reports).into_iter().collect();
    }

    let mut causes = Vec::new();
    for (id, (name, results)) in scenario.cluster_ids().zip(&finished.clusters) {
        causes.extend(cause(format!("{name}: "), id, &results.reports));
    }
    for (mirror, results) in scenario.mirrors.iter().zip(&finished.mirrors) {
        causes.extend(cause(format!("Mirror {}: ", results.name), mirror.to, &results.reports));
    }
    causes
}

/// Orders conditions by their reach: the quorum, then clients, then the rest.
fn rank(invariant: Invariant) -> u8 {
    match invariant {
        Invariant::ZkQuorum | Invariant::OneController => 0,
        Invariant::Produce | Invariant::GroupStable | Invariant::Consume | Invariant::TxnResolved => 1,
        Invariant::OneActingLeader => 3,
        _ => 2,
    }
}
