//! Printing of an operator's steps and of named topics.

use faultline_types::id::BrokerId;
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::dynamic_config::{Properties, Resource};
use faultline_types::time::Span;

use super::faults::{Written, span};
use super::{inline, quoted, scalar};
use crate::operation::migration::MigrationStep;
use crate::operation::{DEFAULT_GRACE, DEFAULT_TIMEOUT, Operation, Partitions, Roll, Step};
use crate::units::show_rate_of_bytes;
use crate::workload::{TopicSpec, Workload};

/// Returns the fields of a step, other than its kind and timing.
pub(crate) fn step(step: &Step, workload: &Workload) -> Written {
    let topic = |topic| ("topic", scalar(&workload.topic_name(topic)));
    let broker = |broker: &BrokerId| ("broker", broker.to_string());
    let throttle = |rate: &Option<u64>| rate.map(|rate| ("throttle", show_rate_of_bytes(rate)));
    let timeout = |limit: &Span| (*limit != DEFAULT_TIMEOUT).then(|| span("timeout", *limit));
    let partitions = |set: &Partitions| {
        vec![set.topic.map(topic), (!set.numbers.is_empty()).then(|| ("partitions", list(&set.numbers)))]
    };
    let fields = match &step.operation {
        Operation::SetConfig { resource, changes } => {
            let owner = match resource {
                Resource::Cluster => None,
                Resource::Broker(id) => Some(broker(id)),
                Resource::Topic(name) => Some(topic(*name)),
            };
            let set = changes.iter().filter_map(|(name, value)| Some((name.clone(), value.clone()?))).collect();
            let unset: Vec<_> = changes.iter().filter(|(_, value)| value.is_none()).map(|(name, _)| name).collect();
            vec![owner, options(&set), (!unset.is_empty()).then(|| ("unset", list(&unset)))]
        }
        Operation::ElectLeaders { election, partitions: set } => {
            let word = if *election == ElectionType::Preferred { "preferred" } else { "unclean" };
            [vec![Some(("type", word.to_owned()))], partitions(set)].concat()
        }
        Operation::Reassign { moves, throttle: rate } | Operation::ExecutePlan { moves, throttle: rate, .. } => {
            let is_uniform = moves.windows(2).all(|pair| {
                let (a, to_a) = &pair[0];
                let (b, to_b) = &pair[1];
                a.topic == b.topic && a < b && to_a == to_b
            });
            let flag = match step.operation {
                Operation::ExecutePlan { additional, .. } => additional.then_some("additional"),
                _ => Some("admin_api"),
            };
            let flag = flag.map(|name| (name, "true".to_owned()));
            match moves.first().filter(|_| is_uniform) {
                Some((first, target)) => {
                    let numbers = moves.iter().map(|(id, _)| id.partition).collect();
                    let set = partitions(&Partitions { topic: Some(first.topic), numbers });
                    [set, vec![Some(("replicas", list(target))), throttle(rate), flag]].concat()
                }
                None => {
                    let entries = moves.iter().map(|(id, target)| {
                        inline(&[topic(id.topic), ("partition", id.partition.to_string()), ("replicas", list(target))])
                    });
                    let plan = inline(&[("partitions", list(&entries.collect::<Vec<_>>()))]);
                    vec![Some(("plan", plan)), throttle(rate), flag]
                }
            }
        }
        Operation::CancelReassignment { partitions: set } => partitions(set),
        Operation::DeleteRecords { partitions: set, offset } => {
            [partitions(set), vec![offset.map(|offset| ("offset", offset.to_string()))]].concat()
        }
        Operation::VerifyReassignment { timeout: limit } => vec![timeout(limit)],
        Operation::AddBroker { broker: id, timeout: limit } => vec![Some(broker(id)), timeout(limit)],
        Operation::DecommissionBroker { broker: id, throttle: rate, timeout: limit } => {
            vec![Some(broker(id)), throttle(rate), timeout(limit)]
        }
        Operation::RemoveBroker { broker: id } => vec![Some(broker(id))],
        Operation::ReplaceBroker { broker: id, keep_old, timeout: limit } => {
            vec![Some(broker(id)), flag("keep_old", *keep_old), timeout(limit)]
        }
        Operation::AddPartitions { topic: name, count } => vec![Some(topic(*name)), Some(("count", count.to_string()))],
        Operation::DeleteTopic { topic: name } | Operation::CreateTopic { topic: name } => vec![Some(topic(*name))],
        Operation::Roll(Roll { nodes, version, properties, until, timeout: limit, grace }) => vec![
            version.as_ref().map(|version| ("version", quoted(version))),
            (!nodes.is_empty()).then(|| ("nodes", list(nodes))),
            options(properties),
            (*until != Roll::default().until).then(|| ("until", until.word().to_owned())),
            timeout(limit),
            (*grace != DEFAULT_GRACE).then(|| span("grace", *grace)),
        ],
        Operation::FinalizeUpgrade { version, timeout: limit } => {
            vec![version.as_ref().map(|version| ("version", quoted(version))), timeout(limit)]
        }
        Operation::Migrate(MigrationStep { goal, nodes, mistakes, timeout: limit, grace }) => vec![
            Some(("to", goal.word().to_owned())),
            (!nodes.is_empty()).then(|| ("nodes", list(nodes))),
            (!mistakes.is_empty())
                .then(|| ("mistakes", list(&mistakes.iter().map(|it| it.word()).collect::<Vec<_>>()))),
            timeout(limit),
            (*grace != DEFAULT_GRACE).then(|| span("grace", *grace)),
        ],
        Operation::Wait { until, timeout: limit } => vec![Some(("until", until.word().to_owned())), timeout(limit)],
    };
    fields.into_iter().chain([flag("continue_on_error", step.continue_on_error)]).flatten().collect()
}

/// Returns an entry of `workload.topics`.
pub(super) fn topic(topic: &TopicSpec) -> String {
    let mut fields = vec![
        ("name", scalar(&topic.name)),
        ("partitions", topic.partitions.to_string()),
        ("replication_factor", topic.replication_factor.to_string()),
    ];
    let assignment: Vec<String> = topic.assignment.iter().map(|replicas| list(replicas)).collect();
    fields.extend((!assignment.is_empty()).then(|| ("assignment", list(&assignment))));
    fields.extend(options(&topic.properties));
    inline(&fields)
}

fn options(properties: &Properties) -> Option<(&'static str, String)> {
    let entries: Vec<String> = properties.iter().map(|(name, value)| format!("{name}: {}", scalar(value))).collect();
    (!entries.is_empty()).then(|| ("options", format!("{{{}}}", entries.join(", "))))
}

fn flag(name: &'static str, is_set: bool) -> Option<(&'static str, String)> {
    is_set.then(|| (name, "true".to_owned()))
}

fn list(items: &[impl ToString]) -> String {
    format!("[{}]", items.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}
