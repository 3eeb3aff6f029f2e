//! Parser for `start`, the state of a cluster when its faults begin.

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::start::{GroupStart, PartitionStart, StartState};

use super::census::is_true;
use super::fields::{Item, unknown};
use crate::deployment::ProcessKind;
use crate::scenario::Scenario;
use crate::start::{self, MAX_GROUP_PAUSE, TopicRules, coordinators, logs};
use crate::units::{self, show_span};

/// Reads the state of the scenario's current cluster, and stores the parts that are no fields of it.
pub(super) fn read(item: &Item<'_>, scenario: &mut Scenario) -> StartState {
    let mut fields = item.fields();
    let mut state = StartState::default();
    if !scenario.cluster.has_kafka() || scenario.cluster.kafka.migrates() {
        item.error("`start` needs a cluster that has brokers and does not migrate");
    }
    if let Some(stopped) = fields.optional("stopped") {
        read_stopped(&stopped, scenario, &mut state);
    }
    let is_positive = |text: &str| units::parse_rate_of_bytes(text).filter(|rate| *rate >= 1_000);
    let expected = format!("at least 1kB/s, as {}", units::RATE_OF_BYTES);
    state.copy_rate = fields.optional("copy_rate").and_then(|rate| rate.parsed(&expected, is_positive));
    let recovery_rate = fields.optional("recovery_rate").and_then(|rate| rate.parsed(&expected, is_positive));
    crate::extras::set_recovery_rate(&mut scenario.cluster.kafka, recovery_rate);
    if let Some(other) = fields.optional("other_logs") {
        read_other_logs(&other, scenario);
    }
    if let Some(assignments) = fields.optional("assignments") {
        read_assignments(&assignments, scenario);
    }
    if let Some(item) = fields.optional("offsets_min_isr") {
        let min_isr = item.integer(1..=i16::MAX as u32);
        coordinators::set_offsets_min_isr(&mut scenario.cluster.kafka, min_isr);
    }
    if let Some(groups) = fields.optional("groups") {
        read_groups(&groups, scenario, &mut state);
    }
    if let Some(partitions) = fields.optional("partitions") {
        state.partitions = read_partitions(&partitions, scenario, &state);
    }
    fields.finish();
    state
}

fn read_stopped(item: &Item<'_>, scenario: &Scenario, state: &mut StartState) {
    let kafka = &scenario.cluster.kafka;
    let deployment = scenario.deployment();
    let prefix = format!("{}.", scenario.cluster_name);
    let runs = |kind: &ProcessKind| match kind {
        ProcessKind::Broker { broker } => kafka.initial_brokers().any(|it| it.id == *broker),
        _ => matches!(kind, ProcessKind::Controller { .. } | ProcessKind::ZooKeeper { .. }),
    };
    let servers = deployment.own().filter(|process| runs(&process.kind));
    let servers: BTreeMap<&str, &ProcessKind> =
        servers.map(|process| (process.name.strip_prefix(&prefix).unwrap_or(&process.name), &process.kind)).collect();

    for entry in item.list() {
        let Some(name) = entry.text("the name of a server, such as broker1") else { continue };
        match servers.get(name) {
            Some(ProcessKind::Broker { broker: id } | ProcessKind::Controller { node: id }) => {
                _ = state.stopped.insert(*id);
            }
            Some(ProcessKind::ZooKeeper { sid }) => _ = state.stopped_servers.insert(*sid),
            _ => entry.error(unknown("server", name, &Vec::from_iter(servers.keys().copied()))),
        }
    }
    if let Some(why) = start::missing_quorum(scenario, state) {
        item.error(format!("{why}; stop the others with faults"));
    } else if !state.stopped.is_empty() && kafka.initial_brokers().all(|broker| state.stopped.contains(&broker.id)) {
        item.error("all brokers are stopped, but a run needs one to start; stop it with a fault");
    }
}

/// Reads one value for all brokers, or one for each id.
fn read_other_logs(item: &Item<'_>, scenario: &mut Scenario) {
    let kafka = &mut scenario.cluster.kafka;
    let mut all = BTreeMap::new();
    if item.node.scalar().is_some() {
        let own = item.parsed(logs::OTHER_LOGS, logs::parse).unwrap_or_default();
        all.extend(kafka.initial_brokers().map(|broker| (broker.id, own)));
    } else {
        for (key, entry) in item.entries("broker ids and their logs") {
            match kafka.brokers.iter().find(|broker| broker.id.to_string() == key.name) {
                Some(broker) => all.extend(entry.parsed(logs::OTHER_LOGS, logs::parse).map(|own| (broker.id, own))),
                None => entry.error(format!("`{}` is not valid; expected the id of a broker", key.name)),
            }
        }
    }
    crate::extras::set_other_logs(kafka, all);
}

fn read_assignments(item: &Item<'_>, scenario: &mut Scenario) {
    let names = coordinators::TOPICS.map(Topic::name);
    for (key, entry) in item.entries("internal topics and their replicas, such as `__consumer_offsets: [[1], [2]]`") {
        let Some(topic) = coordinators::TOPICS.into_iter().find(|topic| topic.name() == key.name) else {
            entry.error(unknown("internal topic", &key.name, &names.each_ref().map(String::as_str)));
            continue;
        };
        let broker = |id: &Item<'_>| id.parsed("a broker id", |text| text.parse().ok().map(BrokerId));
        let replicas = |list: &Item<'_>| Vec::from_iter(list.list().iter().filter_map(broker));
        let assignment = Vec::from_iter(entry.list().iter().map(replicas));
        if let Some(why) = coordinators::misfit(scenario, topic, &assignment) {
            entry.error(why);
        }
        coordinators::assign(scenario, topic, assignment);
    }
}

fn read_groups(item: &Item<'_>, scenario: &Scenario, state: &mut StartState) {
    let known: Vec<String> = scenario.workload.groups().iter().map(ToString::to_string).collect();
    for (key, entry) in item.entries("consumer groups") {
        if !known.contains(&key.name) {
            entry.error(unknown("group", &key.name, &Vec::from_iter(known.iter().map(String::as_str))));
            continue;
        }
        let mut fields = entry.fields();
        let lag = fields.optional("lag").and_then(|lag| lag.integer(0..=u64::MAX)).unwrap_or(0);
        let is_stopped = is_true(fields.optional("stopped"));
        fields.finish();
        if start::group_pause(scenario, &key.name, lag) > MAX_GROUP_PAUSE {
            let limit = show_span(MAX_GROUP_PAUSE);
            entry.error(format!(
                "the workload needs more than {limit} to write {lag} records; raise its rate, or lower `lag`"
            ));
        }
        state.groups.insert(key.name.clone(), GroupStart { lag, is_stopped });
    }
}

fn read_partitions(
    item: &Item<'_>,
    scenario: &Scenario,
    state: &StartState,
) -> BTreeMap<String, BTreeMap<u16, PartitionStart>> {
    let workload = &scenario.workload;
    let topics: BTreeMap<String, Topic> =
        workload.all_topics().chain(coordinators::TOPICS).map(|topic| (workload.topic_name(topic), topic)).collect();
    let mut entries = item.entries("partitions or topics, such as `orders-0: {isr: [1, 2]}`");
    // A partition's own entry replaces that of its topic.
    entries.sort_by_key(|(key, _)| !topics.contains_key(&key.name));

    let mut all: BTreeMap<String, BTreeMap<u16, PartitionStart>> = BTreeMap::new();
    for (key, entry) in entries {
        let whole = topics.get(&key.name).map(|topic| (*topic, 0..start::partition_count(scenario, *topic)));
        let one = || {
            let (name, number) = key.name.rsplit_once('-')?;
            let (topic, number) = (*topics.get(name)?, number.parse::<u16>().ok()?);
            (number < start::partition_count(scenario, topic)).then(|| (topic, number..number + 1))
        };
        let Some((topic, numbers)) = one().or(whole) else {
            let names =
                Vec::from_iter(topics.iter().filter(|(_, it)| !it.is_internal()).map(|(name, _)| name.as_str()));
            entry.error(unknown("partition or topic", &key.name, &names));
            continue;
        };
        let (partition, is_leaderless) = read_partition(&entry);
        let rules = TopicRules::new(scenario, topic, &state.stopped);
        let problem = numbers.clone().find_map(|number| {
            let why_not_offline = || why_not_offline(&rules, number, &partition, state).filter(|_| is_leaderless);
            rules.contradiction(number, &partition).or_else(|| Some(("leader", why_not_offline()?)))
        });
        if let Some((field, why)) = problem {
            let at = entry.entries("fields").into_iter().find(|(key, _)| key.name == field);
            at.map_or(entry, |(_, value)| value).error(why);
        }
        all.entry(workload.topic_name(topic)).or_default().extend(numbers.map(|number| (number, partition.clone())));
    }
    all
}

fn why_not_offline(
    rules: &TopicRules<'_>,
    number: u16,
    partition: &PartitionStart,
    state: &StartState,
) -> Option<String> {
    if let Some(id) = rules.leader(number, partition) {
        return Some(format!("broker {id} is running and in the ISR, so it would be the leader; add it to `stopped`"));
    }
    let running = rules.replicas(number).iter().find(|id| !state.stopped.contains(id));
    running.filter(|_| rules.is_unclean).map(|id| format!("broker {id} is running, and would win an unclean election"))
}

/// Reads a partition's state, and whether it has `leader: none`.
fn read_partition(item: &Item<'_>) -> (PartitionStart, bool) {
    let broker = |text: &str| text.parse().ok().map(BrokerId);
    let size = |item: &Item<'_>| item.parsed(units::SIZE, units::parse_size);
    let mut fields = item.fields();
    let leader = fields.optional("leader").and_then(|leader| {
        leader.parsed("a broker id, or `none`", |text| if text == "none" { Some(None) } else { broker(text).map(Some) })
    });
    let [isr, eligible, moving_to] = ["isr", "eligible", "moving_to"].map(|name| {
        Some(fields.optional(name)?.list().iter().filter_map(|id| id.parsed("a broker id", broker)).collect())
    });
    let mut lag = BTreeMap::new();
    for (key, bytes) in fields.optional("lag").map(|lag| lag.entries("broker ids and sizes")).unwrap_or_default() {
        match broker(&key.name) {
            Some(id) => lag.extend(size(&bytes).map(|bytes| (id, bytes))),
            None => bytes.error(format!("`{}` is not valid; expected a broker id", key.name)),
        }
    }
    let partition = PartitionStart {
        leader: leader.flatten(),
        isr,
        eligible: eligible.unwrap_or_default(),
        moving_to: moving_to.unwrap_or_default(),
        size: fields.optional("size").as_ref().and_then(size).unwrap_or(0),
        lag,
    };
    fields.finish();
    (partition, leader == Some(None))
}
