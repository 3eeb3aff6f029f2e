//! Prints the section `supervisor`.

use super::{Text, inline, quoted};
use crate::Scenario;
use crate::cluster::Kafka;
use crate::extras::supervision;
use crate::supervisor::{Timers, defaults, is_node, keys};

/// Prints the `common` fields, which apply to every process, and the timers of the nodes.
pub(super) fn supervisor(out: &mut Text, common: &[(&str, String)], scenario: &Scenario) {
    let mut clusters = scenario.others.iter().map(|other| &other.cluster).chain([&scenario.cluster]);
    if clusters.all(|cluster| supervision(&cluster.kafka).is_none()) {
        if !common.is_empty() {
            out.field("supervisor", inline(common));
        }
        return;
    }

    out.map("supervisor", |out| {
        for (name, value) in common {
            out.field(name, value);
        }
        if scenario.others.is_empty() {
            return cluster(out, &scenario.cluster.kafka);
        }
        out.map("clusters", |out| {
            for one in scenario.cluster_ids().map(|id| scenario.seen_from(id)) {
                out.map(&one.cluster_name, |out| cluster(out, &one.cluster.kafka));
            }
        });
    });
}

fn cluster(out: &mut Text, kafka: &Kafka) {
    let Some(all) = supervision(kafka) else { return };
    for (role, own) in [("brokers", &all.brokers), ("controllers", &all.controllers)] {
        if let Some(own) = own {
            out.map(role, |out| timers(out, own));
        }
    }
    out.map("nodes", |out| {
        // Shrinking may have removed a node.
        for (id, own) in all.nodes.iter().filter(|(id, _)| is_node(kafka, **id)) {
            out.map(id, |out| timers(out, own));
        }
    });
}

fn timers(out: &mut Text, timers: &Timers) {
    let usual = keys::values(&defaults(timers.platform));
    let mut values = keys::values(timers);
    values.retain(|entry| entry.0 == "platform" || !usual.contains(entry));
    for (outer, _) in keys::KEYS {
        let mut nested = Vec::new();
        for (key, value) in &values {
            match key.split_once('.') {
                Some((first, name)) if first == outer => nested.push((name, value.clone())),
                None if key == outer => out.field(key, value),
                _ => {}
            }
        }
        if !nested.is_empty() {
            out.field(outer, inline(&nested));
        }
    }
    out.map("keys", |out| timers.keys.iter().for_each(|(key, name)| out.field(super::scalar(key), quoted(name))));
}
