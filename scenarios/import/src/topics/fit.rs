//! Adapts declared topics to the brokers of a scenario, and reports every difference.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::{CensusPartition, CensusTopic};
use faultline_scenario::cluster::Kafka;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::placement::UNKNOWN_CONSTRAINTS;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::start::logs::{self, Estimate};
use faultline_scenario::start::{self, coordinators};
use faultline_scenario::workload::TopicSpec;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::constraints::Constraints;
use faultline_types::kafka::dynamic_config::{MIN_ISR, overlay};
use faultline_types::kafka::start::StartState;

use super::brokers::{self, BrokerSites};
use super::sample::{self, DEFAULT_MAX_PARTITIONS, MOST_PARTITIONS, Omitted};
use super::state::{self, States};
use super::{CONSTRAINTS, Declared, Target, census, constraints, named};
use crate::remarks::summary::counted;
use crate::{Findings, Place, Remark, remarks};

/// Kafka's own topics, each with the prefix of the broker options that decide its size.
const OF_KAFKA: [(Topic, &str); 2] =
    [(Topic::CONSUMER_OFFSETS, "offsets.topic"), (Topic::TRANSACTION_STATE, "transaction.state.log")];

/// A topic in its file and in the census.
type Described<'a> = (&'a Declared, &'a CensusTopic);

/// Gives a cluster and its census these topics. Returns the remarks that have no place in a file.
pub(super) fn apply(
    declared: Vec<Declared>,
    target: &mut Target<'_>,
    label: &str,
    is_live: bool,
    findings: &mut Findings,
) -> Vec<Remark> {
    let Some((file, line)) = declared.first().map(|first| (first.file.clone(), first.line)) else { return Vec::new() };
    let start = Place { file: &file, line };
    if !target.scenario.cluster.has_kafka() {
        findings.error(start, format!("topics need brokers, and `{}` has none", target.scenario.name));
        return Vec::new();
    }
    let mut declared = without_repeats(declared, findings);
    constraints::resolve(&mut declared, &target.scenario.cluster.kafka, findings);
    census::report_health(&declared, findings);
    census::add_guesses(&declared, target.census);
    if let Some(factor) = target.answers.replication_factor {
        for topic in declared.iter_mut().filter(|topic| !CensusTopic::is_internal(&topic.name)) {
            topic.factor = Some(factor);
            if topic.placement.iter().any(|partition| partition.replicas.len() != usize::from(factor)) {
                topic.placement.clear();
            }
        }
    }
    brokers::reconcile(&mut declared, target, findings);
    let Target { scenario, census, answers, .. } = target;
    census.topics = census::topics(&declared, &scenario.cluster.kafka, findings);
    for topic in declared.iter().filter(|topic| !topic.after_gap.is_empty()) {
        census.reading.after_gaps.insert(topic.name.clone(), topic.after_gap.clone());
    }
    census::add_origins(&declared, scenario, answers, census);
    if declared.iter().any(|topic| !topic.placement.is_empty()) {
        let sites = brokers::sites(scenario);
        let stopped = if is_live { BTreeSet::new() } else { state::stopped_brokers(&declared, &sites, findings) };
        census.add_stopped(stopped.iter().copied(), scenario, &file);
        let copy_rate = start::of(scenario).and_then(|state| state.copy_rate);
        start::set(scenario, StartState { stopped, copy_rate, ..StartState::default() });
    }
    let (internal, own): (Vec<_>, Vec<_>) =
        declared.iter().zip(&census.topics).partition(|(topic, _)| CensusTopic::is_internal(&topic.name));
    let mut lines = Vec::from_iter(adopt_internal(&internal, scenario, findings));
    if own.is_empty() {
        findings.assume(start, "all topics are internal, so the workload keeps its own");
        adopt_placement(&internal, scenario);
        return lines;
    }
    let limit = answers.max_partitions.unwrap_or(DEFAULT_MAX_PARTITIONS);
    lines.splice(0..0, set_workload(&own, scenario, limit, label, start, findings));
    adopt_placement(&internal, scenario);
    logs::preserve(scenario, &logs::active_segments(scenario, census, Estimate::Even));
    coordinators::adopt_sizes(scenario, census);
    lines
}

/// Makes a sample of the topics the workload. Returns a summary, and the other remarks that have no place in a file.
fn set_workload(
    described: &[Described<'_>],
    scenario: &mut Scenario,
    limit: u16,
    label: &str,
    start: Place<'_>,
    findings: &mut Findings,
) -> Vec<Remark> {
    let kafka = &scenario.cluster.kafka;
    let sites = brokers::sites(scenario);
    let own: Vec<&Declared> = described.iter().map(|(declared, _)| *declared).collect();
    let mut topics: Vec<TopicSpec> = described.iter().map(|topic| spec(*topic, &sites)).collect();
    check_factors(&own, &topics, kafka, findings);
    if !findings.errors.is_empty() {
        return Vec::new();
    }
    lower_min_isr(&own, &mut topics, kafka, findings);
    let real: u64 =
        described.iter().map(|(declared, it)| u64::from(declared.partitions.unwrap_or(it.partitions))).sum();
    let states = described.iter().zip(&topics).map(|((_, topic), spec)| state::of_topic(topic, spec, &sites));
    let mut states: BTreeMap<String, States> = topics.iter().map(|topic| topic.name.clone()).zip(states).collect();
    let Omitted { topics: removed, classes } = sample::reduce(&mut topics, &mut states, &sites, limit);
    let imported: usize = topics.iter().map(|topic| usize::from(topic.partitions)).sum();
    let mut files: Vec<&str> = own.iter().map(|topic| topic.file.as_str()).collect();
    files.dedup();
    let names = first_few(&topics.iter().map(|topic| &topic.name).collect::<Vec<_>>());
    let count = counted("topic", topics.len());
    let partitions = counted("partition", imported);
    let mut lines =
        vec![Remark::notice(format!("{label}: {count} with {partitions} from {}: {names}", first_few(&files)))];
    if real > imported as u64 {
        let without = if removed.is_empty() { String::new() } else { format!(", without {}", first_few(&removed)) };
        let coverage = match classes {
            0 => "every class (durability settings and replicas per site) is kept".to_owned(),
            _ => format!("that omits {classes} of the classes (durability settings and replicas per site)"),
        };
        let text = format_args!(
            "runs use only {imported} of {real} partitions{without}, so their counts and recovery times are lower than \
             in the real cluster; {coverage}, and `sim audit` checks all partitions (change with --max-partitions, up \
             to {MOST_PARTITIONS})"
        );
        findings.limit(start, text);
        lines.extend((removed.len() > 4).then(|| remarks::also_not_imported("topics beyond the limit", &removed)));
    }
    lower_record_size(&topics, scenario, start, findings);
    let state = start::clear(scenario).unwrap_or_default();
    match scenario.with_topics(topics) {
        Ok((changed, more)) => {
            *scenario = changed;
            start::set(scenario, StartState { partitions: states, ..state });
            lines.extend(more.into_iter().map(Remark::notice));
        }
        Err(why) => findings.error(start, why),
    }
    lines
}

/// Keeps the last description of each topic.
fn without_repeats(declared: Vec<Declared>, findings: &mut Findings) -> Vec<Declared> {
    let mut positions = BTreeMap::new();
    let mut repeated = BTreeSet::new();
    let mut unique: Vec<Declared> = Vec::new();
    for topic in declared {
        let position = *positions.entry(topic.name.clone()).or_insert(unique.len());
        match unique.get_mut(position) {
            Some(earlier) => {
                *earlier = topic;
                repeated.insert(position);
            }
            None => unique.push(topic),
        }
    }
    if let Some((place, names)) = named(repeated.into_iter().map(|position| &unique[position])) {
        findings.assume(place, format!("there are several descriptions of {names}; using the one in this file"));
    }
    unique
}

/// Lists the internal topics, and gives the brokers the real sizes of Kafka's own, which their configuration decides
/// only once. Returns the full list if the short one is incomplete.
fn adopt_internal(internal: &[Described<'_>], scenario: &mut Scenario, findings: &mut Findings) -> Option<Remark> {
    let (place, names) = named(internal.iter().map(|(declared, _)| *declared))?;
    findings.not_imported(place, format_args!("internal topics, which runs create themselves: {names}"));
    for (id, prefix) in OF_KAFKA {
        if let Some(topic) = internal.iter().find(|(topic, _)| topic.name == id.name()) {
            adopt_size(*topic, id, prefix, scenario, findings);
        }
    }
    let all: Vec<String> = internal.iter().map(|(topic, _)| topic.name.clone()).collect();
    (all.len() > 4).then(|| remarks::also_not_imported("internal topics", &all))
}

fn adopt_size(
    (declared, topic): Described<'_>,
    id: Topic,
    prefix: &str,
    scenario: &mut Scenario,
    findings: &mut Findings,
) {
    let Some((partitions, real_factor)) = declared.partitions.zip(declared.factor) else { return };
    let sites = brokers::sites(scenario);
    let factor = u32::from(runnable_factor(topic, &sites));
    let kafka = &mut scenario.cluster.kafka;
    let mut changed = kafka.clone();
    let own = topic.properties.get(MIN_ISR).and_then(|value| value.parse().ok());
    let mut sizes = vec![("num.partitions", partitions), ("replication.factor", factor)];
    let is_writable = if id == Topic::TRANSACTION_STATE {
        sizes.extend(own.map(|min_isr| ("min.isr", min_isr)));
        own.unwrap_or(kafka.brokers[0].config.transaction_state_log_min_isr) <= factor
    } else {
        coordinators::set_offsets_min_isr(&mut changed, own);
        coordinators::unreachable_offsets_min_isr(&changed, factor).is_none()
    };
    let is_valid = changed.brokers.iter_mut().all(|broker| {
        sizes.iter().all(|(name, size)| broker.config.set(&format!("{prefix}.{name}"), &size.to_string()).is_ok())
    });
    let replicas = counted("replica", real_factor.into());
    let size = format!("`{}` has {} of {replicas}", topic.name, counted("partition", partitions as usize));
    if !is_writable {
        findings.warn(declared.place(), format!("{size}, too few for its minimum ISR; runs use `{prefix}.*`"));
    } else if !is_valid || factor as usize > sites.len() {
        findings.warn(declared.place(), format!("{size}, which does not fit these brokers; runs use `{prefix}.*`"));
    } else if changed != *kafka {
        findings.assume(declared.place(), format!("{size}; overriding the brokers' `{prefix}.*`"));
        *kafka = changed;
    }
}

/// Gives Kafka's own topics their listed replicas, leaders and ISRs. A topic whose size a run does not take has none.
fn adopt_placement(internal: &[Described<'_>], scenario: &mut Scenario) {
    let sites = brokers::sites(scenario);
    for id in coordinators::TOPICS {
        let Some(&(declared, topic)) = internal.iter().find(|(topic, _)| topic.name == id.name()) else { continue };
        let spec = spec((declared, topic), &sites);
        let mut states = state::of_topic(topic, &spec, &sites);
        if !coordinators::assign(scenario, id, spec.assignment) {
            continue;
        }

        // Only a huge partition's size matters, which `adopt_sizes` gives it.
        for state in states.values_mut() {
            state.size = 0;
        }
        let mut state = start::clear(scenario).unwrap_or_default();
        state.partitions.insert(topic.name.clone(), states);
        start::set(scenario, state);
    }
}

/// Returns the replication factor of a topic in a run. It is lower than the real one if too few brokers are left
/// without the stopped ones.
fn runnable_factor(topic: &CensusTopic, sites: &BrokerSites) -> u16 {
    let lacks_running_broker =
        |it: &CensusPartition| it.replicas.iter().any(|id| !sites.contains_key(id) && brokers::is_running(it, *id));
    let mut factor = topic.replication_factor;
    if constraints_of(topic).is_none() {
        factor = topic.placement.iter().map(|it| it.by_kind().0.len() as u16).fold(factor, u16::min);
    }
    if topic.placement.is_empty() || topic.placement.iter().any(lacks_running_broker) {
        return factor;
    }
    factor.min(sites.len() as u16)
}

fn constraints_of(topic: &CensusTopic) -> Option<Constraints> {
    Constraints::parse(topic.properties.get(CONSTRAINTS)?).ok()
}

/// Returns a topic as the known brokers can hold it. Its assignment may be longer than a scenario allows.
fn spec((declared, topic): Described<'_>, sites: &BrokerSites) -> TopicSpec {
    let partitions = declared.partitions.unwrap_or(topic.partitions);
    let factor = runnable_factor(topic, sites);
    let complete = topic.placement.iter().filter(|_| partitions == topic.partitions).zip(declared.line..);
    // A workload's topics may be created on real brokers, which would reject this value.
    let mut properties = topic.properties.clone();
    properties.retain(|key, value| key != CONSTRAINTS || value != UNKNOWN_CONSTRAINTS);
    let constraints = constraints_of(topic).filter(|it| it.factor() == usize::from(topic.replication_factor));
    if let Some(real) = constraints.as_ref().filter(|it| it.factor() > usize::from(factor)) {
        // Too few brokers are left for all replicas, so the last ones go.
        let synchronous = real.synchronous_count().min(factor.into());
        let fewer = Constraints::of_counts(synchronous, usize::from(factor) - synchronous, real.promotion);
        properties.insert(CONSTRAINTS.to_owned(), fewer.to_json());
    }
    let replicas = |(partition, turn): (&CensusPartition, usize)| -> Vec<BrokerId> {
        match &constraints {
            Some(it) if it.factor() == usize::from(factor) => {
                brokers::runnable_in_place(&partition.replicas, sites, turn)
            }
            _ => brokers::runnable(&partition.replicas, factor.into(), sites, turn),
        }
    };
    TopicSpec {
        name: topic.name.clone(),
        partitions: u16::try_from(partitions).unwrap_or(u16::MAX),
        replication_factor: factor,
        assignment: complete.map(replicas).collect(),
        properties,
    }
}

fn check_factors(declared: &[&Declared], topics: &[TopicSpec], kafka: &Kafka, findings: &mut Findings) {
    let brokers = kafka.initial_brokers().count();
    let most = topics.iter().map(|topic| usize::from(topic.replication_factor)).max().unwrap_or(0);
    let too_many = declared.iter().zip(topics).filter(|(_, topic)| usize::from(topic.replication_factor) > brokers);
    if let Some((place, names)) = named(too_many.map(|(declared, _)| *declared)) {
        let message = format!(
            "the replicas of {names} need {most} brokers, but the cluster has {brokers}; pass the files of all brokers, \
             or use --brokers {most} with them, or --replication-factor {brokers}"
        );
        findings.error(place, message);
    }
}

/// Lowers a `min.insync.replicas` with which the workload could never write to a topic.
fn lower_min_isr(declared: &[&Declared], topics: &mut [TopicSpec], kafka: &Kafka, findings: &mut Findings) {
    if kafka.has_strict_min_isr() {
        return;
    }
    let of_brokers = kafka.brokers.iter().map(|broker| broker.config.min_insync_replicas).max();
    let mut lowered = Vec::new();
    for (declared, topic) in declared.iter().zip(topics) {
        let own = topic.properties.get(MIN_ISR).and_then(|value| value.parse().ok());
        if own.or(of_brokers) > Some(topic.replication_factor.into()) {
            topic.properties.insert(MIN_ISR.to_owned(), topic.replication_factor.to_string());
            lowered.push(*declared);
        }
    }
    if let Some((place, names)) = named(lowered) {
        let why = "with the configured value, every write with acks=all fails before Kafka 3.7";
        findings.warn(place, format!("runs lower `{MIN_ISR}` of {names} to the replication factor; {why}"));
    }
}

/// Makes the workload's records small enough for every topic.
fn lower_record_size(topics: &[TopicSpec], scenario: &mut Scenario, place: Place<'_>, findings: &mut Findings) {
    let config = &scenario.cluster.kafka.brokers[0].config;
    let limits = topics.iter().map(|topic| (overlay(config, &topic.properties).message_max_bytes, &topic.name));
    if let Some((limit, name)) = limits.min().filter(|(limit, _)| *limit < scenario.workload.record_size) {
        scenario.workload.record_size = limit.max(1);
        findings.assume(place, format!("records have {limit} bytes, the `max.message.bytes` of {name}"));
    }
}
