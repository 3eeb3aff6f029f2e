//! A controller's configuration and metadata as JSON.

use std::collections::BTreeMap;

use faultline_cluster::kafka::kraft::image::{Image, PartitionImage};
use faultline_cluster::kafka::kraft::server::{Controller, ControllerSpec, spec_of, stale_elrs};
use faultline_hosted::wire::requests::{name, settings};
use faultline_types::id::{BrokerId, TopicPartition};
use serde_json::{Value, json};

/// Returns what a controller starts its term with, apart from brokers and partitions.
pub(crate) fn activation(controller: &Controller) -> Value {
    let image = controller.metadata();
    let stale = stale_elrs(controller).iter().map(|(broker, id)| (broker.0, id.map(name)));
    let mut state = settings(spec_of(controller));
    state["stale_elrs"] = json!(Vec::from_iter(stale));
    state["configs"] = json!(image.configs());
    state["next_producer_id"] = json!(image.next_producer_id());
    state
}

/// Returns the brokers and partitions that differ, if any do. A removed one is `null`.
pub(crate) fn changes(old: &Image, new: &Image, spec: &ControllerSpec) -> Option<Value> {
    let mut brokers = BTreeMap::new();
    for (id, _) in old.brokers().filter(|(id, _)| new.broker(*id).is_none()) {
        brokers.insert(id.0, Value::Null);
    }
    for (id, broker) in new.brokers().filter(|(id, broker)| old.broker(*id) != Some(broker)) {
        let state =
            json!({"epoch": broker.broker_epoch, "fenced": broker.fenced, "shuttingDown": broker.shutting_down});
        brokers
            .insert(id.0, json!({"state": state, "incarnation": broker.incarnation as i64, "offset": broker.offset}));
    }

    let mut partitions = BTreeMap::new();
    for (id, _) in old.partitions().filter(|(id, _)| new.partition(*id).is_none()) {
        partitions.insert(name(id), Value::Null);
    }
    for (id, partition) in new.partitions().filter(|(id, partition)| old.partition(*id) != Some(partition)) {
        let offline = Vec::from_iter(partition.replicas.iter().filter(|broker| new.is_offline(**broker, id)));
        let is_preset = spec.config.preset.partition(id).is_some();
        let state = partition_state(new, id, partition);
        partitions.insert(name(id), json!({"state": state, "offline": offline, "preset": is_preset}));
    }

    if brokers.is_empty() && partitions.is_empty() {
        return None;
    }
    Some(json!({"brokers": brokers, "partitions": partitions}))
}

fn partition_state(image: &Image, id: TopicPartition, partition: &PartitionImage) -> Value {
    let moving = image.reassignment(id).cloned().unwrap_or_default();
    let state = &partition.state;
    json!({
        "replicas": partition.replicas,
        "adding": moving.adding,
        "removing": moving.removing,
        "isr": state.isr,
        "leader": state.leader.unwrap_or(BrokerId(-1)),
        "leaderEpoch": state.leader_epoch,
        "partitionEpoch": state.partition_epoch,
        "recovering": state.recovering,
        "elr": partition.eligible,
        "lastKnownElr": partition.last_known_leader.as_slice(),
    })
}
