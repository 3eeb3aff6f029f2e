//! The changes of a cluster that may remove the cause of an outage or a loss in a run.

use std::collections::BTreeSet;

use faultline_analysis::impact::CauseId;
use faultline_scenario::census::CensusTopic;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::time::Span;

use super::advice::candidates::supervisor::longer_start;
use super::change::{BOOTSTRAP, Change, ZOOKEEPER_CONNECT};
use super::layout::Layout;
use super::repair::{self, USUAL_FACTOR, set_factor};
use super::subject::Subject;
use super::{Goal, platform, servers};

/// Returns the alternatives for one cause. If the analysis has weaknesses of that kind, their repair is the only one.
pub(crate) fn remedies(subject: &Subject, goal: &Goal, cause: CauseId) -> Vec<Vec<Change>> {
    use CauseId::{
        AssignmentNotStored, MinIsr, NoIsrCandidate, NoQuorum, NoReplica, ReplicasLost, TransactionCoordinator,
    };
    if cause == CauseId::SingleInSyncReplica {
        // More replicas alone would leave the ISR free to shrink to one.
        let single = subject.census.topics.iter().filter(|topic| factor(topic) == 1);
        let mut changes = set_factor(subject, single.collect(), USUAL_FACTOR);
        changes.extend(set(subject, MIN_ISR, "2", &|topic| subject.min_isr(topic) == 1));
        return vec![changes];
    }

    let is_of_quorum = |change: &Change| {
        matches!(
            change,
            Change::AddVoter { .. } | Change::MoveVoter { .. } | Change::Setting { key: ZOOKEEPER_CONNECT, .. }
        )
    };
    let is_of_clients = |change: &Change| matches!(change, Change::Setting { key: "acks" | BOOTSTRAP, .. });
    let is_of_replicas = |change: &Change| !is_of_quorum(change) && !is_of_clients(change);

    // A cluster that cannot be repaired still gets the proposals.
    let repair = |is_wanted: &dyn Fn(&Change) -> bool| -> Vec<Change> {
        repair::changes(subject, goal).unwrap_or_default().into_iter().filter(is_wanted).collect()
    };
    let repair = match cause {
        NoQuorum => repair(&is_of_quorum),
        MinIsr | NoReplica | NoIsrCandidate | ReplicasLost | AssignmentNotStored | TransactionCoordinator => {
            repair(&is_of_replicas)
        }
        _ => Vec::new(),
    };

    let mut alternatives =
        if repair.is_empty() { proposals(subject, &BTreeSet::from([cause]), goal.max_outage) } else { vec![repair] };
    if matches!(cause, NoReplica | ReplicasLost | CauseId::DiskLost | CauseId::UnflushedData) {
        for changes in &mut alternatives {
            changes.extend(durability(subject, goal, changes));
        }
    }
    alternatives
}

/// Returns the settings without which replicas that `changes` add would still leave an acknowledged record with a single
/// copy. More replicas repair one schedule, and the next would lose records after its ISR has shrunk.
fn durability(subject: &Subject, goal: &Goal, changes: &[Change]) -> Vec<Change> {
    let Ok(changed) = subject.with(changes, goal) else { return Vec::new() };
    let lowest_factor = |subject: &Subject| subject.census.topics.iter().map(factor).min().unwrap_or(0);
    let layout = Layout::of(&changed.scenario);
    // In two sites, a min ISR of 2 stops the writes when the site with two replicas fails.
    let stays_available = layout.sites.len() == 1 || layout.can_spread(USUAL_FACTOR, 2);
    if lowest_factor(subject) >= USUAL_FACTOR || lowest_factor(&changed) < USUAL_FACTOR || !stays_available {
        return Vec::new();
    }

    let mut settings = set(&changed, MIN_ISR, "2", &|topic| changed.min_isr(topic) == 1);
    if changed.scenario.workload.producers.iter().any(|producer| producer.config.acks != Acks::All) {
        settings.push(Change::setting("acks", "all"));
    }
    settings
}

/// Returns sets of changes, each of which may remove one of `causes`. `max_outage` is the time within which the cluster
/// must resume writes.
pub(super) fn proposals(subject: &Subject, causes: &BTreeSet<CauseId>, max_outage: Span) -> Vec<Vec<Change>> {
    let cluster = &subject.scenario;
    let set = |key, value, wanted: &dyn Fn(&CensusTopic) -> bool| set(subject, key, value, wanted);
    let thin = subject.census.topics.iter().filter(|topic| factor(topic) < USUAL_FACTOR);
    let more_replicas = || set_factor(subject, thin.clone().collect(), USUAL_FACTOR);
    let shorter = |key| Some(vec![shorter_timeout(subject, key, max_outage)?]);
    let session = if cluster.is_kraft() { "broker.session.timeout.ms" } else { "zookeeper.session.timeout.ms" };

    let mut structural = Vec::new();
    let mut timeouts = Vec::new();
    for cause in causes {
        match cause {
            CauseId::NoQuorum => structural.push(servers::secure_quorum(cluster, false)),
            CauseId::MinIsr | CauseId::AssignmentNotStored | CauseId::TransactionCoordinator => {
                structural.extend([more_replicas(), set(MIN_ISR, "2", &|topic| subject.min_isr(topic) > 2)]);
            }
            CauseId::NoReplica
            | CauseId::NoIsrCandidate
            | CauseId::ReplicasLost
            | CauseId::SingleInSyncReplica
            | CauseId::UnflushedData
            | CauseId::DiskLost => {
                let can_require_two =
                    |topic: &CensusTopic| subject.min_isr(topic) == 1 && factor(topic) >= USUAL_FACTOR;
                structural.extend([more_replicas(), set(MIN_ISR, "2", &can_require_two)]);
            }
            CauseId::AcksZero | CauseId::AcksOne => structural.push(vec![Change::setting("acks", "all")]),
            CauseId::UncleanElection => {
                structural.push(set(UNCLEAN_ELECTION, "false", &|topic| subject.is_unclean(topic)));
            }
            CauseId::Failover => timeouts.extend(shorter(session)),
            CauseId::IsrShrink => timeouts.extend([session, "replica.lag.time.max.ms"].into_iter().filter_map(shorter)),
            CauseId::HighWatermark | CauseId::OfflineReplica => timeouts.extend(shorter("replica.lag.time.max.ms")),
            CauseId::StaleLeader | CauseId::Reconnect | CauseId::NetworkFault => {
                timeouts.extend(shorter("producer.request.timeout.ms"));
            }
            _ => {}
        }
    }

    structural.retain(|changes| !changes.is_empty());
    // Another timeout may avoid a lack of replicas with these seeds, but not with others.
    if structural.is_empty() { timeouts } else { structural }
}

/// Returns the change that ends a crash loop under the brokers' probes, if that may be among the `causes`.
pub(super) fn probes(subject: &Subject, causes: &BTreeSet<CauseId>) -> Option<Vec<Change>> {
    if !causes.contains(&CauseId::ProcessFault) {
        return None;
    }
    let (key, value) = longer_start(subject)?;
    Some(vec![Change::setting(key, value)])
}

/// Halves a timeout, to at most half of `max_outage`, as far as the platform allows. `None` if it cannot be lowered.
fn shorter_timeout(subject: &Subject, key: &'static str, max_outage: Span) -> Option<Change> {
    let cluster = &subject.scenario;
    let now: u64 = cluster.setting_values().get(key)?.split(", ").filter_map(|value| value.parse().ok()).max()?;
    let lowest = platform::lowest_ms(subject.census.platform, cluster, key)?;
    let lower = (now / 2).min(max_outage.as_ms() / 2).max(lowest);
    if lower < now { Some(Change::setting(key, lower)) } else { None }
}

/// Changes a property of the `wanted` topics: the brokers' default, and the overrides of those that have one.
fn set(subject: &Subject, key: &'static str, value: &str, wanted: &dyn Fn(&CensusTopic) -> bool) -> Vec<Change> {
    let topics = subject.census.topics.iter().filter(|topic| wanted(topic));
    let (own, heirs): (Vec<_>, Vec<_>) = topics.partition(|topic| topic.properties.contains_key(key));
    let mut changes = Vec::new();
    if !heirs.is_empty() {
        changes.push(Change::setting(key, value));
    }
    changes.extend(Change::of_topics(own, key, value));
    changes
}

fn factor(topic: &CensusTopic) -> usize {
    usize::from(topic.replication_factor)
}
