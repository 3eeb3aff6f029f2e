//! A light workload for campaigns. Unlike the audit's sample, it keeps the clients and the expectations.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::Census;
use faultline_scenario::start::logs::{self, Estimate};
use faultline_scenario::swarm::load;
use faultline_scenario::workload::Workload;
use faultline_scenario::{Scenario, bootstrap, placement, start};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::{Numbering, Sample, brokers, clients, representatives};
use crate::Goal;
use crate::analysis::Analysis;
use crate::layout::Layout;
use crate::subject::Subject;

/// Lowest steady rate of a light load, in records per second.
const MIN_RATE: u32 = 8;

/// Returns the scenario with representatives of every partition class, and with bursts in place of most steady traffic.
pub fn light_load(scenario: &Scenario, census: Census) -> Scenario {
    classes(scenario, census).unwrap_or_else(|| scenario.clone()).in_each_cluster(|one| {
        let workload = &mut one.workload;
        limit_rate(workload);
        if workload.bursts.is_none() && workload.producer_count() > 0 {
            workload.bursts = Some(load::BURSTS);
        }
    })
}

/// Lowers the steady rate to about one record per partition and second.
fn limit_rate(workload: &mut Workload) {
    let rate = workload.partition_count().max(workload.producer_count()).max(MIN_RATE);
    workload.records_per_second = workload.records_per_second.min(rate);
}

/// Returns a cluster under a [light load](light_load) with only a few brokers of each site and configuration; `None` if
/// it has no more, if its logs have sizes,
/// or if the placement of its partitions is not known or depends on their state or on constraints.
pub fn with_fewer_brokers(light: &Scenario) -> Option<Scenario> {
    let mut topics = light.workload.named_topics.clone();
    if topics.is_empty() || topics.iter().any(|topic| topic.assignment.is_empty()) {
        return None;
    }
    if start::is_degraded(light) || start::has_sizes(light) || placement::is_mentioned(light) {
        return None;
    }

    // The brokers create the coordinators' topics themselves, and must be able to spread them as widely as before.
    let layout = Layout::of(light);
    let factors = light.cluster.kafka.brokers.iter().flat_map(|broker| {
        [broker.config.offsets_topic_replication_factor, broker.config.transaction_state_log_replication_factor]
    });
    let widest = factors.max()? as usize;
    let min_kept = widest.div_ceil(layout.sites.len()).max(brokers::MIN_KEPT);

    let pinned = bootstrap::restricted(&light.deployment()).into_iter().flat_map(|(_, listed)| listed).collect();
    let mut partitions: Vec<_> = topics.iter_mut().flat_map(|topic| &mut topic.assignment).collect();
    let dropped = brokers::vacate(light, &pinned, &BTreeSet::new(), min_kept, &mut partitions);
    if dropped.is_empty() || layout.brokers.len() - dropped.len() < widest {
        return None;
    }

    let mut leaders = BTreeSet::new();
    for topic in &mut topics {
        // Only the last partitions can go, so that the others keep their numbers.
        let needed = needed_partitions(&topic.assignment, &layout, &mut leaders);
        topic.assignment.truncate(needed);
        topic.partitions = needed as u16;
    }

    let mut scenario = Scenario { faults: Vec::new(), ..light.clone() };
    start::clear(&mut scenario);
    scenario.workload.set_topics(topics);
    limit_rate(&mut scenario.workload);
    Scenario::parse("", &brokers::without(&scenario, &layout, &dropped).to_yaml()).ok()
}

/// Counts a topic's partitions up to the last that has a new placement by site, or whose leader is not among `leaders`.
fn needed_partitions(assignment: &[Vec<BrokerId>], layout: &Layout, leaders: &mut BTreeSet<BrokerId>) -> usize {
    let mut placements = BTreeSet::new();
    let mut needed = 0;
    for (index, replicas) in assignment.iter().enumerate() {
        let is_new_placement = placements.insert((layout.brokers.get(&replicas[0]), layout.count(replicas)));
        let is_new_leader = leaders.insert(replicas[0]);
        if is_new_placement || is_new_leader {
            needed = index + 1;
        }
    }
    needed
}

/// Replaces the topics. Returns `None` if the result would hide a broken class, or mirrors or checks need the old ones.
fn classes(scenario: &Scenario, census: Census) -> Option<Scenario> {
    let workload = &scenario.workload;
    if !scenario.others.is_empty() || workload.auto_create_topics || workload.producers.is_empty() {
        return None;
    }

    let mut scenario = Scenario { faults: Vec::new(), ..scenario.clone() };
    scenario.rollback.restart.clear();
    let subject = Subject { scenario: scenario.clone(), ..Subject::new(&scenario, census) };
    // The classes do not depend on the goal.
    let analysis = Analysis::of(&subject, &Goal { survive: Vec::new(), max_outage: Span::ZERO, max_lost: 0 });
    // Representatives would lose the lags and reassignments of a degraded cluster.
    if !analysis.classes.iter().all(|class| class.shape.works()) || start::is_degraded(&scenario) {
        return None;
    }

    let mut chosen = representatives(&subject, &analysis, &BTreeSet::new());
    brokers::spread_leaders(&subject, &analysis, &scenario, &mut chosen, &BTreeSet::new());
    let mut sample = Sample { scenario, classes: BTreeMap::new(), real_names: BTreeMap::new() };
    sample.configure_coordinators(&subject);
    let origins = sample.set_topics(&subject, &analysis, chosen, Numbering::Real);
    clients::select_topics(&mut sample.scenario, &subject, &origins);
    logs::preserve(&mut sample.scenario, &logs::active_segments(&subject.scenario, &subject.census, Estimate::Even));
    Scenario::parse("", &sample.scenario.to_yaml()).ok()
}
