//! Matches the broker ids of a listing to the brokers of a cluster.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::CensusPartition;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::topology::SiteId;
use faultline_types::id::BrokerId;

use super::{Declared, Target, named};
use crate::Findings;

/// The site of each broker that runs from the start.
pub(super) type BrokerSites = BTreeMap<BrokerId, SiteId>;

pub(super) fn sites(scenario: &Scenario) -> BrokerSites {
    let brokers = scenario.cluster.kafka.initial_brokers();
    brokers.map(|broker| (broker.id, scenario.topology.hosts[usize::from(broker.host.0)].site)).collect()
}

/// Returns the brokers that have a replica.
pub(super) fn listed(topics: &[Declared]) -> BTreeSet<BrokerId> {
    let mut ids = BTreeSet::new();
    ids.extend(topics.iter().flat_map(|topic| &topic.placement).flat_map(|it| &it.replicas));
    ids
}

/// Returns whether the partition shows that this replica's broker is running.
pub(super) fn is_running(partition: &CensusPartition, id: BrokerId) -> bool {
    !partition.is_offline && partition.isr().any(|member| member == id)
}

/// Renumbers the replicas if the listing only numbers the cluster's brokers differently, and otherwise reports the
/// brokers that the cluster lacks. A dead broker is never mistaken for the empty one that has replaced it.
pub(super) fn reconcile(topics: &mut [Declared], target: &mut Target<'_>, findings: &mut Findings) {
    let known: BTreeSet<BrokerId> = sites(target.scenario).into_keys().collect();
    let has_unknown = |it: &&Declared| it.placement.iter().flat_map(|it| &it.replicas).any(|id| !known.contains(id));
    let Some((place, names)) = named(topics.iter().filter(has_unknown)) else { return };
    let listed = listed(topics);
    let unknown = &listed - &known;
    let mut running = BTreeSet::new();
    for partition in topics.iter().flat_map(|topic| &topic.placement) {
        running.extend(partition.replicas.iter().filter(|id| unknown.contains(id) && is_running(partition, **id)));
    }
    let shifts: BTreeSet<i64> = listed.iter().zip(&known).map(|(a, b)| i64::from(a.0) - i64::from(b.0)).collect();
    let is_foreign = listed.is_disjoint(&known);
    let is_renumbered = target.evidence.is_some_and(|it| it.has_assumed_ids)
        || is_foreign && !running.is_empty()
        || running == unknown && (shifts.len() == 1 || target.evidence.is_none());
    let list = |ids: &BTreeSet<BrokerId>| first_few(&Vec::from_iter(ids.iter().map(ToString::to_string)));
    let (theirs, ours) = (list(&listed), list(&known));
    let why = format!("name brokers that the cluster lacks: {} (it has {ours})", list(&unknown));
    if listed.len() == known.len() && is_renumbered {
        findings.assume(place, format!("brokers {theirs} of the assignments are brokers {ours} here, in that order"));
        // The audit recognises this guess by its words, and then writes no plan (`audit::unplannable`).
        target.census.guess(format!(
            "Brokers {theirs} of the listing are assumed to be {ours} here; pass files that have the real ids."
        ));
        let new: BTreeMap<BrokerId, BrokerId> = listed.into_iter().zip(known).collect();
        for partition in
            topics.iter_mut().flat_map(|topic| topic.placement.iter_mut().chain(topic.after_gap.values_mut()))
        {
            partition.renumber(|id| new.get(&id).copied().unwrap_or(id));
        }
    } else if is_foreign && target.evidence.is_none() {
        findings.assume(place, format!("the cluster places the replicas of {names}, since their assignments {why}"));
        target.census.guess(format!(
            "Replicas are placed afresh, since `{}` has none of the listed brokers; pass your cluster's files.",
            target.scenario.name
        ));
        topics.iter_mut().for_each(|topic| topic.placement.clear());
    } else {
        findings.warn(place, format!("the assignments of {names} {why}; a run moves only those replicas, if it can"));
        if !running.is_empty() {
            let ids = list(&running);
            target
                .census
                .guess(format!("The listing has in-sync replicas on unknown brokers ({ids}); pass their files."));
        }
    }
}

/// Returns `factor` replicas of a partition on the cluster's brokers. A stand-in for an unknown broker is preferably in
/// a site that the partition already uses, so that it gains no site. `turn` spreads the stand-ins.
pub(super) fn runnable(replicas: &[BrokerId], factor: usize, sites: &BrokerSites, turn: usize) -> Vec<BrokerId> {
    let mut kept: Vec<BrokerId> = replicas.iter().copied().filter(|id| sites.contains_key(id)).take(factor).collect();
    if kept.len() < factor {
        let in_turn = sites.iter().cycle().skip(turn % sites.len()).take(sites.len());
        let used: Vec<SiteId> = kept.iter().map(|id| sites[id]).collect();
        let (near, far): (Vec<_>, Vec<_>) =
            in_turn.filter(|(id, _)| !kept.contains(id)).partition(|(_, site)| used.contains(site));
        kept.extend(near.into_iter().chain(far).map(|(id, _)| *id).take(factor - used.len()));
    }
    kept
}

/// Like [`runnable`], and keeps the position of each known replica, which makes it a follower or an observer.
pub(super) fn runnable_in_place(replicas: &[BrokerId], sites: &BrokerSites, turn: usize) -> Vec<BrokerId> {
    let mut stand_ins = runnable(replicas, replicas.len(), sites, turn).into_iter().filter(|id| !replicas.contains(id));
    replicas.iter().filter_map(|id| if sites.contains_key(id) { Some(*id) } else { stand_ins.next() }).collect()
}
