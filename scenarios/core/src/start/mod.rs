//! The state in which a cluster is when its faults begin: a scenario's `start` section.
//!
//! A run reaches it during the warm-up. Partitions are created with their stated leaders and ISRs, and the invariants
//! check them like any others. The admin client then starts the reassignments, and the stopped processes get SIGTERM.

pub mod coordinators;
pub mod logs;
mod partition;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, Group, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::start::{PartitionStart, Preset, PresetTables, StartState};
use faultline_types::time::Span;

pub(crate) use self::partition::TopicRules;
use crate::census::CensusPartition;
use crate::deployment::{Deployment, ProcessKind};
use crate::extras;
use crate::not_simulated::first_few;
use crate::placement;
use crate::scenario::{Phases, Scenario};

/// Bytes per second at which a broker copies data from before the run, unless the scenario gives a rate. This and the
/// next rate come from `tests/external/lab/sizes` on two cores, where they vary by a factor of two.
pub const DEFAULT_COPY_RATE: u64 = 150_000_000;
/// Bytes per second at which one thread recovers such data, unless the scenario gives a rate.
pub const DEFAULT_RECOVERY_RATE: u64 = 500_000_000;
/// Time before the end of the warm-up at which the reassignments start.
pub const MOVES_BEFORE: Span = Span::from_secs(45);
/// Time before the end of the warm-up at which servers get SIGTERM. It covers [`GRACE`] and a session timeout.
pub const STOPS_BEFORE: Span = Span::from_secs(40);
/// Time after which they get SIGKILL. A ZooKeeper-mode broker that is the last in an ISR tries for 15 s to hand over.
pub const GRACE: Span = Span::from_secs(18);
/// Longest time for which the members of a group are stopped to build up its lag.
pub const MAX_GROUP_PAUSE: Span = Span::from_secs(3_600);
/// Time that the members of a group get to commit and leave.
const GROUP_LEAVES: Span = Span::from_secs(1);

/// Returns the state of the current cluster, if the scenario states one. [`refit`] keeps it valid.
pub fn of(scenario: &Scenario) -> Option<&StartState> {
    extras::start_state(&scenario.cluster.kafka)
}

/// Gives the current cluster a state, without the parts that do not fit it, and a warm-up that is long enough.
pub fn set(scenario: &mut Scenario, state: StartState) {
    clear(scenario);
    let state = fitted(scenario, state);
    if state != StartState::default() {
        extras::set_start_state(&mut scenario.cluster.kafka, Some(state));
    }

    let lead_in = lead_in(scenario);
    if lead_in > Span::ZERO {
        scenario.phases.warm_up = scenario.phases.warm_up.max(Phases::default().warm_up + lead_in);
    }
}

/// Removes the state of the current cluster, and returns it.
pub fn clear(scenario: &mut Scenario) -> Option<StartState> {
    let state = of(scenario).cloned();
    extras::set_start_state(&mut scenario.cluster.kafka, None);
    state
}

/// Adapts the state of each cluster after a change of its brokers, topics or settings.
pub fn refit(scenario: &mut Scenario) {
    let has_topics = |kafka| extras::internal_topics(kafka).is_some();
    let others_have_topics = scenario.others.iter().any(|other| has_topics(&other.cluster.kafka));
    if is_stated(scenario) || has_topics(&scenario.cluster.kafka) || others_have_topics {
        *scenario = scenario.in_each_cluster(|one| {
            let topics = coordinators::fitted(one);
            extras::set_internal_topics(&mut one.cluster.kafka, topics);
            if let Some(state) = clear(one) {
                set(one, state);
            }
        });
    }
}

/// Returns whether any cluster has a state.
pub fn is_stated(scenario: &Scenario) -> bool {
    let mut clusters = scenario.others.iter().map(|other| &other.cluster).chain([&scenario.cluster]);
    clusters.any(|cluster| extras::start_state(&cluster.kafka).is_some())
}

/// Returns whether the current cluster starts with a stopped server, or with a replica that is not in sync.
pub fn is_degraded(scenario: &Scenario) -> bool {
    let lacks_replica = |it: &PartitionStart| it.isr.is_some() || !it.lag.is_empty() || !it.moving_to.is_empty();
    of(scenario).is_some_and(|state| has_stopped(state) || partitions(state).any(lacks_replica))
}

/// Describes the state of the current cluster in a few clauses; `None` if it is healthy.
pub fn describe(scenario: &Scenario) -> Option<String> {
    let state = of(scenario)?;
    let deployment = scenario.deployment();
    let stopped =
        Vec::from_iter(stopped_servers(state, &deployment).into_iter().map(|id| deployment.name(id).to_owned()));
    let mut clauses = Vec::new();
    if !stopped.is_empty() {
        clauses.push(format!("{} stopped", first_few(&stopped)));
    }

    let [mut offline, mut behind, mut moving] = [0; 3];
    for_each_partition(scenario, |id, rules, partition| {
        if rules.replicas(id.partition).is_empty() {
            return;
        }
        let stated = CensusPartition::stated(rules, id.partition, partition, &state.stopped);
        offline += usize::from(stated.is_offline);
        behind += usize::from(!stated.is_offline && !stated.out_of_sync.is_empty());
        moving += usize::from(!stated.moving_to.is_empty());
    });
    for (count, noun, what) in [
        (offline, "partition", "offline"),
        (behind, "partition", "under-replicated"),
        (moving, "partition", "being reassigned"),
        (state.groups.len(), "group", "behind"),
    ] {
        if count > 0 {
            clauses.push(format!("{count} {noun}{} {what}", if count == 1 { "" } else { "s" }));
        }
    }
    (!clauses.is_empty()).then(|| clauses.join("; "))
}

/// Returns the part of the warm-up that the current cluster needs to reach its state, once it has formed.
pub fn lead_in(scenario: &Scenario) -> Span {
    let Some(state) = of(scenario) else { return Span::ZERO };
    let has_moves = partitions(state).any(|partition| !partition.moving_to.is_empty());
    let of_servers = if has_moves || has_stopped(state) { MOVES_BEFORE } else { Span::ZERO };
    let pauses = state.groups.iter().map(|(name, group)| group_pause(scenario, name, group.lag).min(MAX_GROUP_PAUSE));
    pauses.fold(of_servers, Span::max)
}

/// Returns the time in which the workload writes `lag` records to a group's topics, and its members can leave.
pub fn group_pause(scenario: &Scenario, name: &str, lag: u64) -> Span {
    let workload = &scenario.workload;
    let members = workload.consumers.iter().filter(|entry| entry.group == Some(Group(name.into())));
    let mut topics: Vec<_> = members.flat_map(|entry| workload.topics_of(entry)).collect();
    topics.sort_unstable();
    topics.dedup();
    let share = workload.partitions_in(&topics).count() as u64 * u64::from(workload.records_per_second);
    let seconds = lag.saturating_mul(workload.partition_count().into()).div_ceil(share.max(1));
    Span::from_secs(seconds.min(u32::MAX.into())).max(GROUP_LEAVES)
}

/// Returns the servers that a state stops. The two halves of a combined node stop together.
pub fn stopped_servers(state: &StartState, deployment: &Deployment) -> Vec<ProcessId> {
    let stopped = deployment.own().filter(|process| match &process.kind {
        ProcessKind::Broker { broker: id } | ProcessKind::Controller { node: id } => state.stopped.contains(id),
        ProcessKind::ZooKeeper { sid } => state.stopped_servers.contains(sid),
        _ => false,
    });
    stopped.map(|process| process.id).collect()
}

/// Returns the reassignments that are in progress in the current cluster.
pub fn moves(scenario: &Scenario) -> Vec<(TopicPartition, Vec<BrokerId>)> {
    let mut moves = Vec::new();
    for_each_partition(scenario, |id, _, partition| {
        if !partition.moving_to.is_empty() {
            moves.push((id, partition.moving_to.clone()));
        }
    });
    moves
}

/// Returns what the servers of the current cluster know in advance.
pub fn preset(scenario: &Scenario) -> Preset {
    let mut partitions = BTreeMap::new();
    for_each_partition(scenario, |id, rules, partition| {
        partitions.insert(id, rules.preset(id.partition, partition));
    });
    Preset::new(PresetTables { constraints: placement::of_all(scenario), partitions, copy_rate: copy_rate(scenario) })
}

/// Returns the bytes per second at which the current cluster's brokers copy data from before the run.
pub fn copy_rate(scenario: &Scenario) -> u64 {
    of(scenario).and_then(|state| state.copy_rate).unwrap_or(DEFAULT_COPY_RATE)
}

/// Returns the copy rate of a broker whose logs grow by `load` bytes per second, if the scenario states the rate `stated`.
/// An assumed rate is never the reason why a broker cannot catch up: one that carries a high load has headroom too.
pub fn copy_rate_under(stated: Option<u64>, load: u64) -> u64 {
    stated.unwrap_or(DEFAULT_COPY_RATE.max(load.saturating_mul(2)))
}

/// Returns the bytes per second at which one thread of the current cluster recovers data from before the run.
pub fn recovery_rate(scenario: &Scenario) -> u64 {
    extras::recovery_rate(&scenario.cluster.kafka).unwrap_or(DEFAULT_RECOVERY_RATE)
}

/// Returns whether a log of the current cluster has data from before the run.
pub fn has_sizes(scenario: &Scenario) -> bool {
    let has_data = |it: &PartitionStart| it.size > 0 || it.lag.values().any(|bytes| *bytes > 0);
    of(scenario).is_some_and(|state| partitions(state).any(has_data))
        || !extras::other_logs(&scenario.cluster.kafka).is_empty()
}

/// Returns the scenarios that each lack one part of the current cluster's state, the largest parts first.
pub fn simpler(scenario: &Scenario) -> Vec<Scenario> {
    let mut all = Vec::new();
    if !extras::other_logs(&scenario.cluster.kafka).is_empty() {
        let mut simpler = scenario.clone();
        extras::set_other_logs(&mut simpler.cluster.kafka, BTreeMap::new());
        all.push(simpler);
    }

    if extras::internal_topics(&scenario.cluster.kafka).is_some_and(|stated| stated.offsets_min_isr.is_none()) {
        let mut simpler = scenario.clone();
        coordinators::clear(&mut simpler);
        all.push(simpler);
    }

    let Some(state) = of(scenario) else { return all };
    let mut add = |change: &dyn Fn(&mut StartState)| {
        let (mut simpler, mut changed) = (scenario.clone(), state.clone());
        change(&mut changed);
        set(&mut simpler, changed);
        if of(&simpler) != Some(state) {
            all.push(simpler);
        }
    };
    add(&|state| *state = StartState::default());
    add(&|state| state.partitions.clear());
    add(&|state| state.groups.clear());
    state.stopped.iter().for_each(|id| add(&|state| _ = state.stopped.remove(id)));
    state.stopped_servers.iter().for_each(|sid| add(&|state| _ = state.stopped_servers.remove(sid)));
    // The shrinker removes topics and partitions first, which keeps this list short.
    for (topic, partitions) in state.partitions.iter().take(MAX_SIMPLER) {
        for number in partitions.keys().take(MAX_SIMPLER) {
            add(&|state| _ = state.partitions.entry(topic.clone()).or_default().remove(number));
        }
    }
    all
}

/// Number of topics, and of partitions in each, that [`simpler`] tries to drop at a time.
const MAX_SIMPLER: usize = 8;

/// Returns why the voters that a state leaves running cannot elect a leader, if so.
pub fn missing_quorum(scenario: &Scenario, state: &StartState) -> Option<String> {
    let cluster = &scenario.cluster;
    let are_stopped: Vec<bool> = match cluster.kafka.kraft_quorum() {
        Some(quorum) => {
            let all = quorum.controllers.iter().map(|controller| controller.id).collect();
            quorum.initial.as_ref().unwrap_or(&all).iter().map(|id| state.stopped.contains(id)).collect()
        }
        None => cluster.zookeeper.servers.iter().map(|server| state.stopped_servers.contains(&server.sid)).collect(),
    };
    let stopped = are_stopped.iter().filter(|is_stopped| **is_stopped).count();
    (stopped > 0 && stopped * 2 >= are_stopped.len())
        .then(|| format!("{stopped} of {} voters are stopped, but a run needs a majority to start", are_stopped.len()))
}

fn has_stopped(state: &StartState) -> bool {
    !state.stopped.is_empty() || !state.stopped_servers.is_empty()
}

fn partitions(state: &StartState) -> impl Iterator<Item = &PartitionStart> {
    state.partitions.values().flat_map(BTreeMap::values)
}

/// Calls `visit` with each stated partition of the current cluster, as far as it still fits.
pub(crate) fn for_each_partition(
    scenario: &Scenario,
    mut visit: impl FnMut(TopicPartition, &TopicRules<'_>, &PartitionStart),
) {
    let Some(state) = of(scenario) else { return };
    visit_fitted(scenario, state, &mut visit);
}

/// Returns the number of partitions of a topic of the workload or of the coordinators.
pub(crate) fn partition_count(scenario: &Scenario, topic: Topic) -> u16 {
    if topic.is_internal() {
        coordinators::partition_count(scenario, topic)
    } else {
        scenario.workload.partitions_of(topic)
    }
}

fn visit_fitted(
    scenario: &Scenario,
    state: &StartState,
    visit: &mut dyn FnMut(TopicPartition, &TopicRules<'_>, &PartitionStart),
) {
    let workload = &scenario.workload;
    for topic in workload.all_topics().chain(coordinators::TOPICS) {
        let Some(partitions) = state.partitions.get(&workload.topic_name(topic)) else { continue };
        let rules = TopicRules::new(scenario, topic, &state.stopped);
        for (number, partition) in partitions.range(..partition_count(scenario, topic)) {
            let partition = rules.fitted(*number, partition.clone());
            if partition != PartitionStart::default() {
                visit(TopicPartition { topic, partition: *number }, &rules, &partition);
            }
        }
    }
}

/// Returns a state without the servers, partitions and groups that the current cluster lacks.
pub(crate) fn fitted(scenario: &Scenario, mut state: StartState) -> StartState {
    let (cluster, workload) = (&scenario.cluster, &scenario.workload);
    let kafka = &cluster.kafka;
    let is_node =
        |id: &BrokerId| kafka.initial_brokers().any(|it| it.id == *id) || kafka.is_kraft() && kafka.is_controller(*id);
    state.stopped.retain(is_node);
    state.stopped_servers.retain(|sid| cluster.zookeeper.servers.iter().any(|server| server.sid == *sid));
    if missing_quorum(scenario, &state).is_some() {
        state.stopped.retain(|id| !kafka.is_controller(*id));
        state.stopped_servers.clear();
    }
    let groups = workload.groups();
    state.groups.retain(|name, group| groups.contains(&Group(name.as_str().into())) && *group != Default::default());

    let mut partitions: BTreeMap<String, BTreeMap<u16, PartitionStart>> = BTreeMap::new();
    visit_fitted(scenario, &state, &mut |id, _, partition| {
        partitions.entry(workload.topic_name(id.topic)).or_default().insert(id.partition, partition.clone());
    });
    StartState { partitions, ..state }
}
