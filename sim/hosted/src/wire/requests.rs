//! A controller's settings and requests as JSON.

use faultline_cluster::kafka::kraft::image::Image;
use faultline_cluster::kafka::kraft::server::ControllerSpec;
use faultline_cluster::kafka::protocol::{AlterPartitionItem, Request};
use faultline_types::id::TopicPartition;
use faultline_types::kafka::admin::AdminRequest;
use serde_json::{Value, json};

/// Returns the settings from which the adapter builds a `QuorumController`.
pub fn settings(spec: &ControllerSpec) -> Value {
    let (config, quorum, rules) = (&spec.config, &spec.raft.config, spec.raft.rules);
    let balance_s =
        if config.auto_leader_rebalance_enable { config.leader_imbalance_check_interval_seconds } else { 0 };
    json!({
        "release": rules.supported_version.to_string(),
        "eligible_replicas": rules.eligible_replicas,
        "min_isr": config.min_insync_replicas,
        "unclean_elections": config.unclean_leader_election_enable,
        "partitions": config.num_partitions,
        "replication_factor": config.default_replication_factor,
        "balance_ms": u64::from(balance_s) * 1_000,
        "session_ms": quorum.session_timeout_ms,
        "idle_ms": quorum.max_idle_interval_ms,
    })
}

/// Returns a partition's name in Kafka, where a topic is named after its number.
pub fn name(id: TopicPartition) -> String {
    format!("{}-{}", id.topic.0, id.partition)
}

/// Returns a request, unless the Raft client or the socket server answers it. `image` has the current topic ids.
pub fn request(request: &Request, image: &Image) -> Option<Value> {
    Some(match request {
        Request::Raft(_) | Request::ApiVersions => return None,
        Request::BrokerRegistration(registration) => json!({
            "kind": "register",
            "broker": registration.broker,
            "incarnation": registration.incarnation as i64,
            "previous_epoch": registration.clean_since.unwrap_or(-1),
        }),
        Request::BrokerHeartbeat(beat) => json!({
            "kind": "heartbeat",
            "broker": beat.broker,
            "epoch": beat.broker_epoch,
            "offset": beat.metadata_offset,
            "want_fence": beat.want_fence,
            "want_shut_down": beat.want_shut_down,
            "offline": Vec::from_iter(beat.offline_replicas.iter().copied().map(name)),
        }),
        Request::AllocateProducerIds { broker, broker_epoch } => {
            json!({"kind": "allocate_producer_ids", "broker": broker, "epoch": broker_epoch})
        }
        Request::AlterPartition(request) => json!({
            "kind": "alter_partition",
            "broker": request.broker,
            "epoch": request.broker_epoch,
            "partitions": Vec::from_iter(request.partitions.iter().map(|item| proposal(item, image))),
        }),
        Request::CreateTopics { topics, .. } => {
            let topics = topics.iter().map(|(topic, partitions, factor)| {
                json!({"topic": topic, "partitions": partitions, "replication_factor": factor})
            });
            json!({"kind": "create_topics", "topics": Vec::from_iter(topics)})
        }
        Request::Admin(request) => admin_request(request),
        _ => json!({"kind": "other"}),
    })
}

fn proposal(item: &AlterPartitionItem, image: &Image) -> Value {
    let mut isr = Vec::new();
    for broker in item.new_isr.iter() {
        let epoch = item.broker_epochs.iter().find(|(id, _)| id == broker).map_or(-1, |(_, epoch)| *epoch);
        isr.push(json!({"broker": broker, "epoch": epoch}));
    }
    json!({
        "partition": name(item.partition),
        "has_current_topic_id": item.topic_id == image.topic_id(item.partition.topic),
        "leader_epoch": item.leader_epoch,
        "partition_epoch": item.partition_epoch,
        "recovering": item.recovering,
        "isr": isr,
    })
}

fn admin_request(request: &AdminRequest) -> Value {
    match request {
        AdminRequest::CreateTopics(topics) => json!({"kind": "create_topics", "topics": topics}),
        AdminRequest::DeleteTopic(topic) => json!({"kind": "delete_topic", "topic": topic}),
        AdminRequest::CreatePartitions { topic, count } => {
            json!({"kind": "create_partitions", "topic": topic, "count": count})
        }
        AdminRequest::AlterConfigs { resource, changes } => {
            json!({"kind": "alter_configs", "resource": resource, "changes": changes})
        }
        AdminRequest::ElectLeaders { election, partitions } => {
            let partitions = Vec::from_iter(partitions.iter().copied().map(name));
            json!({"kind": "elect_leaders", "election": election, "partitions": partitions})
        }
        AdminRequest::Reassign(moves) => {
            let moves = moves.iter().map(|(id, target)| json!({"partition": name(*id), "target": target}));
            json!({"kind": "reassign", "moves": Vec::from_iter(moves)})
        }
        AdminRequest::ListReassignments => json!({"kind": "list_reassignments"}),
        AdminRequest::UnregisterBroker(broker) => json!({"kind": "unregister", "broker": broker}),
        AdminRequest::UpdateMetadataVersion(level) => json!({"kind": "finalize", "release": level.to_string()}),
        AdminRequest::Describe => json!({"kind": "other"}),
    }
}
