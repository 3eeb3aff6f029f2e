//! Adapts declared topics to the brokers of a scenario, and reports every difference.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::NotSimulated;
use faultline_scenario::cluster::Kafka;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::workload::TopicSpec;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties, Resource, overlay};
use faultline_types::options::OptionError;

use super::sample::{self, DEFAULT_MAX_PARTITIONS, MOST_PARTITIONS};
use super::{Declared, scenario_knows};
use crate::source::has_placeholder;
use crate::summary::counted;
use crate::{Answers, Findings, Place, Remark, accepted, remarks};

const ANY_TOPIC: Resource = Resource::Topic(Topic(0));

/// Gives the scenario's current cluster these topics. Returns the remarks that have no place in a file.
pub(super) fn apply(
    declared: Vec<Declared>,
    scenario: &mut Scenario,
    label: &str,
    answers: &Answers,
    findings: &mut Findings,
) -> Vec<Remark> {
    let Some((file, line)) = declared.first().map(|first| (first.file.clone(), first.line)) else { return Vec::new() };
    let start = Place { file: &file, line };
    if !scenario.cluster.has_kafka() {
        findings.error(start, format!("topics need brokers, and `{}` has none", scenario.name));
        return Vec::new();
    }
    let (internal, mut own): (Vec<_>, Vec<_>) =
        without_repeats(declared, findings).into_iter().partition(|topic| is_internal(&topic.name));
    let mut lines = Vec::from_iter(adopt_internal(&internal, &mut scenario.cluster.kafka, findings));
    if own.is_empty() {
        findings.assume(start, "all topics are internal, so the workload keeps its own");
        return lines;
    }
    let kafka = &scenario.cluster.kafka;
    if let Some(factor) = answers.replication_factor {
        for topic in own.iter_mut().filter(|topic| topic.factor != Some(factor)) {
            (topic.factor, topic.assignment) = (Some(factor), Vec::new());
        }
    }
    match_brokers(&mut own, kafka, findings);
    let mut topics: Vec<TopicSpec> = own.iter().map(|topic| spec(topic, kafka, findings)).collect();
    check_factors(&own, &topics, kafka, findings);
    if !findings.errors.is_empty() {
        return Vec::new();
    }
    lower_min_isr(&own, &mut topics, kafka, findings);
    let total = |(declared, topic): (&Declared, &TopicSpec)| declared.partitions.unwrap_or(topic.partitions.into());
    let real: u64 = own.iter().zip(&topics).map(total).map(u64::from).sum();
    let removed = sample::reduce(&mut topics, answers.max_partitions.unwrap_or(DEFAULT_MAX_PARTITIONS));
    let imported: usize = topics.iter().map(|topic| usize::from(topic.partitions)).sum();
    let mut files: Vec<&str> = own.iter().map(|topic| topic.file.as_str()).collect();
    files.dedup();
    let names = first_few(&topics.iter().map(|topic| &topic.name).collect::<Vec<_>>());
    let count = counted("topic", topics.len());
    let partitions = counted("partition", imported);
    lines.insert(0, Remark::notice(format!("{label}: {count} with {partitions} from {}: {names}", first_few(&files))));
    if real > imported as u64 {
        let without = if removed.is_empty() { String::new() } else { format!(", without {}", first_few(&removed)) };
        let text = format_args!(
            "only {imported} of {real} partitions are imported{without}, so counts and recovery times are lower than \
             in the real cluster (change with --max-partitions, up to {MOST_PARTITIONS})"
        );
        findings.limit(start, text);
        lines.extend((removed.len() > 4).then(|| remarks::also_not_imported("topics beyond the limit", &removed)));
    }
    lower_record_size(&topics, scenario, start, findings);
    match scenario.with_topics(topics) {
        Ok((changed, more)) => {
            *scenario = changed;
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

/// Returns the place of the first topic and the names of all.
fn named<'a>(topics: impl IntoIterator<Item = &'a Declared>) -> Option<(Place<'a>, String)> {
    let topics: Vec<&Declared> = topics.into_iter().collect();
    Some((topics.first()?.place(), first_few(&topics.iter().map(|topic| &topic.name).collect::<Vec<_>>())))
}

/// Returns whether Kafka, an operator, Confluent's services or MirrorMaker use the topic for their own state.
fn is_internal(name: &str) -> bool {
    name.starts_with("__")
        || name.starts_with("_confluent")
        || name == "_schemas"
        || name.ends_with(".checkpoints.internal")
        || name.starts_with("mm2-") && name.ends_with(".internal")
}

/// Lists the internal topics, and gives the brokers the real size of `__consumer_offsets`, which their configuration
/// decides only once. Returns the full list if the short one is incomplete.
fn adopt_internal(internal: &[Declared], kafka: &mut Kafka, findings: &mut Findings) -> Option<Remark> {
    let (place, names) = named(internal)?;
    findings.not_imported(place, format_args!("internal topics, which the workload does not write to: {names}"));
    let offsets = internal.iter().find(|topic| topic.name == Topic::CONSUMER_OFFSETS.name());
    if let Some((topic, (partitions, factor))) = offsets.and_then(|it| Some((it, it.partitions.zip(it.factor)?))) {
        let mut changed = kafka.clone();
        let sizes = [("offsets.topic.num.partitions", partitions), ("offsets.topic.replication.factor", factor.into())];
        let is_possible = usize::from(factor) <= kafka.initial_brokers().count()
            && kafka.unreachable_min_isr(factor.into()).is_none()
            && (changed.brokers.iter_mut())
                .all(|broker| sizes.iter().all(|(name, size)| broker.config.set(name, &size.to_string()).is_ok()));
        let size = format!(
            "`{}` has {} of {}",
            topic.name,
            counted("partition", partitions as usize),
            counted("replica", factor.into())
        );
        if !is_possible {
            findings
                .assume(topic.place(), format!("{size}, which does not fit these brokers; using `offsets.topic.*`"));
        } else if changed != *kafka {
            findings.assume(topic.place(), format!("{size}; overriding the brokers' `offsets.topic.*`"));
            *kafka = changed;
        }
    }
    let all: Vec<String> = internal.iter().map(|topic| topic.name.clone()).collect();
    (all.len() > 4).then(|| remarks::also_not_imported("internal topics", &all))
}

/// Makes the assignments name the cluster's brokers. Other ids are mapped in ascending order if there are equally many.
/// Otherwise the topics that have one lose their assignment.
fn match_brokers(topics: &mut [Declared], kafka: &Kafka, findings: &mut Findings) {
    let known: BTreeSet<BrokerId> = kafka.initial_brokers().map(|broker| broker.id).collect();
    let listed: BTreeSet<BrokerId> = topics.iter().flat_map(|topic| topic.assignment.concat()).collect();
    let has_unknown = |topic: &Declared| topic.assignment.iter().flatten().any(|id| !known.contains(id));
    let Some((place, names)) = named(topics.iter().filter(|topic| has_unknown(topic))) else { return };
    let list = |ids: &BTreeSet<BrokerId>| ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    if listed.len() == known.len() {
        let (theirs, ours) = (list(&listed), list(&known));
        findings.assume(place, format!("brokers {theirs} of the assignments are brokers {ours} here, in that order"));
        let new: BTreeMap<BrokerId, BrokerId> = listed.into_iter().zip(known).collect();
        topics.iter_mut().flat_map(|topic| &mut topic.assignment).flatten().for_each(|id| *id = new[id]);
    } else {
        let unknown = list(&(&listed - &known));
        let ours = list(&known);
        let why = format!("their assignments name brokers that it lacks: {unknown} (it has {ours})");
        findings.assume(place, format!("the cluster places the replicas of {names}, since {why}"));
        topics.iter_mut().filter(|topic| has_unknown(topic)).for_each(|topic| topic.assignment.clear());
    }
}

fn spec(topic: &Declared, kafka: &Kafka, findings: &mut Findings) -> TopicSpec {
    if let Err(expected) = TopicSpec::check_name(&topic.name) {
        findings.error(topic.place(), format!("`{}` is not a valid topic; expected {expected}", topic.name));
    }
    let defaults = &kafka.brokers[0].config;
    let narrow = |size: u32| u16::try_from(size).unwrap_or(u16::MAX);
    TopicSpec {
        name: topic.name.clone(),
        partitions: narrow(topic.partitions.unwrap_or(defaults.num_partitions)),
        replication_factor: topic.factor.unwrap_or(narrow(defaults.default_replication_factor)),
        assignment: topic.assignment.clone(),
        properties: properties(topic, findings),
    }
}

/// Returns the properties that are simulated or that a run must list as not simulated, and reports the others.
fn properties(topic: &Declared, findings: &mut Findings) -> Properties {
    let mut kept = Properties::new();
    // The tool prints an empty list as nothing, and a value that it may not show as `null`.
    for property in topic.properties.iter().filter(|it| !matches!(it.value.trim(), "" | "null")) {
        let place = Place { line: property.line, ..topic.place() };
        let key = &property.key;
        let value = property.value.trim();
        if has_placeholder(value) {
            findings.filled_in(place, key);
            continue;
        }
        let mut set = |value: &str| -> Result<(), OptionError> {
            ANY_TOPIC.check(key, value)?;
            kept.insert(key.clone(), value.to_owned());
            Ok(())
        };
        let result = accepted::set(place, key, &whole_number(value), &mut set, findings);
        findings.applied(place, result, key, value, ANY_TOPIC.properties());
        if scenario_knows(key) && NotSimulated::of(key, value).is_some() {
            kept.insert(key.clone(), value.to_owned());
        }
    }
    kept
}

/// Expands a whole number in exponent notation, as Helm and `kubectl` print large ones: `6.048e+08`.
fn whole_number(value: &str) -> String {
    let expanded = value.split_once(['e', 'E']).and_then(|(mantissa, exponent)| {
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let zeros = exponent.parse::<u32>().ok()?.checked_sub(fraction.len().try_into().ok()?)?;
        format!("{whole}{fraction}").parse::<u64>().ok()?.checked_mul(10_u64.checked_pow(zeros)?)
    });
    expanded.map_or_else(|| value.to_owned(), |number| number.to_string())
}

fn check_factors(declared: &[Declared], topics: &[TopicSpec], kafka: &Kafka, findings: &mut Findings) {
    let brokers = kafka.initial_brokers().count();
    let most = topics.iter().map(|topic| usize::from(topic.replication_factor)).max().unwrap_or(0);
    let too_many = declared.iter().zip(topics).filter(|(_, topic)| usize::from(topic.replication_factor) > brokers);
    if let Some((place, names)) = named(too_many.map(|(declared, _)| declared)) {
        let message = format!(
            "the replicas of {names} need {most} brokers, but the cluster has {brokers}; pass the files of all brokers, \
             or use --brokers {most} with them, or --replication-factor {brokers}"
        );
        findings.error(place, message);
    }
}

/// Lowers a `min.insync.replicas` with which the workload could never write to a topic.
fn lower_min_isr(declared: &[Declared], topics: &mut [TopicSpec], kafka: &Kafka, findings: &mut Findings) {
    let mut lowered = Vec::new();
    for (declared, topic) in declared.iter().zip(topics).filter(|_| !kafka.has_strict_min_isr()) {
        let minimums = kafka.brokers.iter().map(|it| overlay(&it.config, &topic.properties).min_insync_replicas);
        if minimums.max() > Some(topic.replication_factor.into()) {
            topic.properties.insert(MIN_ISR.to_owned(), topic.replication_factor.to_string());
            lowered.push(declared);
        }
    }
    if let Some((place, names)) = named(lowered) {
        let why = "with the configured value, every write with acks=all fails before Kafka 3.7";
        findings.assume(place, format!("`{MIN_ISR}` of {names} is lowered to the replication factor; {why}"));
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
