//! Prints the `start` section.

use faultline_types::id::BrokerId;
use faultline_types::kafka::start::{InternalTopics, PartitionStart};

use super::{Text, inline, scalar};
use crate::scenario::Scenario;
use crate::start;
use crate::units::{show_rate_of_bytes, show_size};

/// Prints the state of the current cluster, as far as it fits the cluster.
pub(super) fn start(out: &mut Text, scenario: &Scenario) {
    let recovery_rate = crate::extras::recovery_rate(&scenario.cluster.kafka);
    let other_logs = crate::extras::other_logs(&scenario.cluster.kafka);
    let internal = start::coordinators::fitted(scenario);
    let has_extras = recovery_rate.is_some() || !other_logs.is_empty() || internal != InternalTopics::default();
    if start::of(scenario).is_none() && !has_extras {
        return;
    }
    let state = start::fitted(scenario, start::of(scenario).cloned().unwrap_or_default());
    let kind = |id: &BrokerId| if scenario.cluster.kafka.broker(*id).is_some() { "broker" } else { "controller" };
    let nodes = state.stopped.iter().map(|id| format!("{}{id}", kind(id)));
    let stopped: Vec<String> = nodes.chain(state.stopped_servers.iter().map(|sid| format!("zk{sid}"))).collect();

    out.map("start", |out| {
        if !stopped.is_empty() {
            out.field("stopped", format!("[{}]", stopped.join(", ")));
        }
        if let Some(rate) = state.copy_rate {
            out.field("copy_rate", show_rate_of_bytes(rate));
        }
        if let Some(rate) = recovery_rate {
            out.field("recovery_rate", show_rate_of_bytes(rate));
        }
        out.map("other_logs", |out| {
            for (id, logs) in &other_logs {
                out.field(id.to_string(), start::logs::show(*logs));
            }
        });
        out.map("assignments", |out| {
            for (topic, assignment) in &internal.assignments {
                let lists = Vec::from_iter(assignment.iter().map(|replicas| list(replicas)));
                out.field(topic.name(), format!("[{}]", lists.join(", ")));
            }
        });
        if let Some(min_isr) = internal.offsets_min_isr {
            out.field("offsets_min_isr", min_isr.to_string());
        }
        out.map("groups", |out| {
            for (name, group) in &state.groups {
                out.field(
                    scalar(name),
                    inline(&[("lag", group.lag.to_string()), ("stopped", group.is_stopped.to_string())]),
                );
            }
        });
        out.map("partitions", |out| {
            for (topic, partitions) in &state.partitions {
                for (number, state) in partitions {
                    out.field(scalar(&format!("{topic}-{number}")), partition(state));
                }
            }
        });
    });
}

fn list(ids: &[BrokerId]) -> String {
    format!("[{}]", Vec::from_iter(ids.iter().map(ToString::to_string)).join(", "))
}

fn partition(state: &PartitionStart) -> String {
    let mut fields = Vec::new();
    fields.extend(state.leader.map(|id| ("leader", id.to_string())));
    fields.extend(state.isr.as_deref().map(|isr| ("isr", list(isr))));
    for (name, ids) in [("eligible", &state.eligible), ("moving_to", &state.moving_to)] {
        if !ids.is_empty() {
            fields.push((name, list(ids)));
        }
    }
    if state.size > 0 {
        fields.push(("size", show_size(state.size)));
    }
    if !state.lag.is_empty() {
        let lags = Vec::from_iter(state.lag.iter().map(|(id, bytes)| format!("{id}: {}", show_size(*bytes))));
        fields.push(("lag", format!("{{{}}}", lags.join(", "))));
    }
    inline(&fields)
}
