//! Settings that are fields of a scenario file, not options of a process.

use std::str::FromStr;

use faultline_types::defect::Defects;
use faultline_types::id::Group;
use faultline_types::time::Span;
use faultline_types::zk::release::ZooKeeperRelease;

use super::{Refusal, summarize, topics};
use crate::cluster::FIXED;
use crate::scenario::{Restart, Scenario};
use crate::units::{self, parse_span, show_size, show_span};
use crate::workload::Workload;

/// A setting with its accessors. Ranges are checked when the changed scenario is read back.
pub(super) struct Field {
    /// The key, followed by its aliases.
    pub(super) keys: &'static [&'static str],
    /// Returns the value, or why the scenario has no such setting.
    pub(super) get: fn(&Scenario) -> Result<String, &'static str>,
    pub(super) set: fn(&mut Scenario, &str) -> Result<(), Refusal>,
}

/// Settings of each cluster.
pub(super) const CLUSTER_FIELDS: &[Field] = &[
    Field {
        keys: &["replication.factor", "replication_factor", "workload.replication_factor"],
        get: |it| of_kafka(it, topics::sizes(&it.workload, Workload::replication_factor_of)),
        set: |it, text| {
            it.workload.set_replication_factor(number(text)?);
            follow_topics(it);
            Ok(())
        },
    },
    Field {
        keys: &["partitions", "workload.partitions"],
        get: |it| of_kafka(it, topics::sizes(&it.workload, Workload::partitions_of)),
        set: |it, text| {
            it.workload.set_partitions(number(text)?);
            follow_topics(it);
            Ok(())
        },
    },
    Field {
        keys: &["topics", "workload.topics"],
        get: |it| of_kafka(it, it.workload.topics),
        set: |it, text| it.set_topic_count(number(text)?).map_err(Refusal::Invalid),
    },
    Field {
        keys: &["rate", "records_per_second", "workload.records_per_second"],
        get: |it| of_kafka(it, it.workload.records_per_second),
        set: |it, text| number(text).map(|rate| it.workload.records_per_second = rate),
    },
    Field {
        keys: &["record.size", "record_size", "workload.record_size"],
        get: |it| of_kafka(it, show_size(it.workload.record_size.into())),
        set: |it, text| {
            let size = units::parse_size(text).and_then(|size| u32::try_from(size).ok());
            it.workload.record_size = size.ok_or_else(|| Refusal::expected(units::SIZE))?;
            Ok(())
        },
    },
    Field {
        keys: &["skew", "workload.skew"],
        get: |it| of_kafka(it, it.workload.skew),
        set: |it, text| {
            it.workload.skew = units::parse_share(text).ok_or_else(|| Refusal::expected(units::SHARE))?;
            Ok(())
        },
    },
    Field {
        keys: &["group.id", "consumer.group.id"],
        get: |it| {
            let groups = it.workload.consumers.iter().map(|entry| entry.group.as_ref());
            summarize(groups.map(|group| group.map(ToString::to_string).unwrap_or_default()))
                .ok_or("the scenario has no consumers")
        },
        set: |it, text| {
            for entry in &mut it.workload.consumers {
                entry.group = (!text.is_empty()).then(|| Group(text.into()));
            }
            Ok(())
        },
    },
    // Changing the version changes the behaviour and the known bugs. Options keep their values, so that only one thing
    // varies.
    Field {
        keys: &["kafka.version", "cluster.kafka.version"],
        get: |it| of_kafka(it, &it.cluster.kafka.version),
        set: |it, text| {
            let kafka = &mut it.cluster.kafka;
            kafka.defects = carried_over(kafka.defects, kafka.known_defects(), text);
            text.clone_into(&mut kafka.version);
            Ok(())
        },
    },
    Field {
        keys: &["zookeeper.version", "cluster.zookeeper.version"],
        get: |it| match it.cluster.kafka.kraft_quorum() {
            Some(_) => Err("the cluster runs in KRaft mode and has no ZooKeeper"),
            None => Ok(it.cluster.zookeeper.version.clone()),
        },
        set: |it, text| {
            let zookeeper = &mut it.cluster.zookeeper;
            let of_release = zookeeper.release().map(ZooKeeperRelease::defects).unwrap_or_default();
            zookeeper.defects = carried_over(zookeeper.defects, of_release, text);
            text.clone_into(&mut zookeeper.version);
            Ok(())
        },
    },
];

macro_rules! span_field {
    ($key:literal, $($field:ident).+) => {
        Field {
            keys: &[$key],
            get: |it| Ok(show_span(it.$($field).+)),
            set: |it, text| span(text).map(|span| it.$($field).+ = span),
        }
    };
}

macro_rules! count_field {
    ($key:literal, $($field:ident).+) => {
        Field {
            keys: &[$key],
            get: |it| Ok(it.$($field).+.to_string()),
            set: |it, text| number(text).map(|count| it.$($field).+ = count),
        }
    };
}

/// Settings that all clusters of a scenario share.
pub(super) const SHARED_FIELDS: &[Field] = &[
    Field {
        keys: &["supervisor.restart"],
        get: |it| {
            Ok(match it.supervisor {
                Restart::After(delay) => show_span(delay),
                Restart::Never => "never".to_owned(),
            })
        },
        set: |it, text| {
            let restart = if text == "never" { Some(Restart::Never) } else { parse_span(text).map(Restart::After) };
            it.supervisor = restart.ok_or_else(|| Refusal::expected(format_args!("`never` or {}", units::SPAN)))?;
            Ok(())
        },
    },
    Field {
        keys: &["supervisor.start_up", "start_up"],
        get: |it| Ok(show_range(it.start_up)),
        set: |it, text| range(text).map(|range| it.start_up = range),
    },
    Field {
        keys: &["supervisor.broker_start_up", "broker_start_up"],
        get: |it| Ok(it.broker_start_up.map(show_range).unwrap_or_default()),
        set: |it, text| {
            it.broker_start_up = (!text.is_empty()).then(|| range(text)).transpose()?;
            Ok(())
        },
    },
    span_field!("lan", topology.lan.delay),
    span_field!("tcp.rto_min", tcp.rto_min),
    span_field!("tcp.rto_max", tcp.rto_max),
    span_field!("tcp.rto_initial", tcp.rto_initial),
    count_field!("tcp.retries2", tcp.retries2),
    count_field!("tcp.syn_retries", tcp.syn_retries),
    count_field!("tcp.syn_linear_timeouts", tcp.syn_linear_timeouts),
    span_field!("monitoring.interval", monitoring.interval),
    span_field!("monitoring.timeout", monitoring.timeout),
    span_field!("phases.warm_up", phases.warm_up),
    span_field!("phases.faults", phases.faults),
    span_field!("phases.quiet_hold", phases.quiet_hold),
    Field {
        keys: &["phases.random_timers"],
        get: |it| Ok(it.phases.random_timers.to_string()),
        set: |it, text| {
            it.phases.random_timers = text.parse().map_err(|_| Refusal::expected("true or false"))?;
            Ok(())
        },
    },
    Field {
        keys: &["phases.quiet_limit"],
        get: |it| Ok(it.phases.quiet_limit.map(show_span).unwrap_or_default()),
        set: |it, text| {
            it.phases.quiet_limit = (!text.is_empty()).then(|| span(text)).transpose()?;
            Ok(())
        },
    },
];

/// Sets the field of `fields` that has this key.
pub(super) fn set(fields: &[Field], scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    let field = fields.iter().find(|field| field.keys.contains(&key)).ok_or(Refusal::Unknown)?;
    (field.get)(scenario).map_err(|why| Refusal::NotApplicable(why.to_owned()))?;
    (field.set)(scenario, value)
}

/// Returns the values of those `fields` that the scenario has.
pub(super) fn values(fields: &[Field], scenario: &Scenario) -> impl Iterator<Item = (String, String)> {
    fields.iter().filter_map(|field| Some((field.keys[0].to_owned(), (field.get)(scenario).ok()?)))
}

/// Parses a duration with its unit.
pub(super) fn span(text: &str) -> Result<Span, Refusal> {
    parse_span(text).ok_or_else(|| Refusal::expected(units::expected_span(text)))
}

fn range(text: &str) -> Result<(Span, Span), Refusal> {
    let (low, high) = text.split_once("..").unwrap_or((text, text));
    let range = parse_span(low).zip(parse_span(high)).filter(|(low, high)| low <= high);
    range.ok_or_else(|| Refusal::expected("a time or an ascending range, such as 30s..40s"))
}

fn show_range((low, high): (Span, Span)) -> String {
    format!("{}..{}", show_span(low), show_span(high))
}

pub(super) fn number<T: FromStr>(text: &str) -> Result<T, Refusal> {
    let is_whole = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().map_err(|_| Refusal::expected(if is_whole { "a smaller number" } else { "a whole number" }))
}

fn of_kafka(scenario: &Scenario, value: impl std::fmt::Display) -> Result<String, &'static str> {
    if scenario.cluster.has_kafka() { Ok(value.to_string()) } else { Err("the scenario has no brokers") }
}

/// If topics are created automatically, sets the brokers' default replication factor and partition count to the
/// workload's values.
fn follow_topics(scenario: &mut Scenario) {
    let workload = &scenario.workload;
    for broker in scenario.cluster.kafka.brokers.iter_mut().filter(|_| workload.auto_create_topics) {
        broker.config.default_replication_factor = workload.replication_factor.into();
        broker.config.num_partitions = workload.partitions.into();
    }
}

/// Returns the known bugs that stay enabled in `new_version`: those that the scenario lists in addition to its old
/// version's. The idealised version keeps none.
fn carried_over(enabled: Defects, of_old_version: Defects, new_version: &str) -> Defects {
    enabled.iter().filter(|defect| new_version != FIXED && !of_old_version.has(*defect)).collect()
}
