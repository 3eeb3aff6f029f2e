//! The commands of the Java program, as JSON with Kafka's names for topics and partitions.

use anyhow::{Context as _, Result};
use faultline_types::id::{ClusterId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, ElectionType, TopicDefinition};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::ports::ZK_CLIENT_PORT;
use serde_json::{Value, json};

use crate::whole::layout::Layout;

/// The newest level of `metadata.version` in each release line (`MetadataVersion`).
const METADATA_LEVELS: [((u8, u8), u16); 9] = [
    ((3, 3), 7),
    ((3, 4), 8),
    ((3, 5), 11),
    ((3, 6), 14),
    ((3, 7), 19),
    ((3, 8), 20),
    ((3, 9), 21),
    ((4, 0), 25),
    ((4, 1), 27),
];

/// Converts an operator's request.
pub(super) fn request(request: &AdminRequest, layout: &Layout) -> Result<Value> {
    Ok(match request {
        AdminRequest::Describe => json!({ "api": "describe" }),
        AdminRequest::CreateTopics(topics) => {
            json!({ "api": "create_topics", "topics": Vec::from_iter(topics.iter().map(topic)) })
        }
        AdminRequest::DeleteTopic(topic) => json!({ "api": "delete_topic", "topic": topic.to_string() }),
        AdminRequest::CreatePartitions { topic, count } => {
            json!({ "api": "create_partitions", "topic": topic.to_string(), "count": count })
        }
        AdminRequest::AlterConfigs { resource, changes } => {
            json!({ "api": "alter_configs", "resource": self::resource(*resource), "changes": Vec::from_iter(changes) })
        }
        AdminRequest::ElectLeaders { election, partitions } => {
            let election = match election {
                ElectionType::Preferred => "PREFERRED",
                ElectionType::Unclean => "UNCLEAN",
            };
            json!({ "api": "elect_leaders", "election": election, "partitions": names(partitions) })
        }
        AdminRequest::Reassign(moves) => {
            let moves = moves.iter().map(|(partition, target)| (partition.to_string(), target));
            json!({ "api": "reassign", "moves": Vec::from_iter(moves) })
        }
        AdminRequest::ListReassignments => json!({ "api": "list_reassignments" }),
        AdminRequest::UnregisterBroker(broker) => json!({ "api": "unregister_broker", "broker": broker }),
        AdminRequest::UpdateMetadataVersion(version) => {
            json!({ "api": "update_metadata_version", "level": metadata_level(*version, layout)? })
        }
    })
}

/// Returns the request that deletes the records below an offset, or without one below the high watermark.
pub(super) fn delete_records(partitions: &[TopicPartition], offset: Option<u64>) -> Value {
    json!({ "api": "delete_records", "partitions": names(partitions), "offset": offset })
}

/// Returns the command that deletes `/controller`; `None` in a cluster without ZooKeeper.
pub(super) fn delete_controller(cluster: ClusterId, layout: &Layout) -> Option<Value> {
    let address = |(_, server)| format!("{}:{}", layout.host(server), ZK_CLIENT_PORT.0);
    let servers = Vec::from_iter(layout.deployment_of(cluster).zookeepers().map(address));
    (!servers.is_empty()).then(|| json!({ "tool": "delete_controller", "servers": servers.join(",") }))
}

/// Converts the owner of dynamic properties.
fn resource(resource: Resource) -> Value {
    let (kind, name) = match resource {
        Resource::Cluster => ("BROKER", String::new()),
        Resource::Broker(broker) => ("BROKER", broker.0.to_string()),
        Resource::Topic(topic) => ("TOPIC", topic.to_string()),
    };
    json!({ "type": kind, "name": name })
}

/// Converts the definition of a topic.
pub(super) fn topic(definition: &TopicDefinition) -> Value {
    json!({
        "name": definition.topic.to_string(),
        "partitions": definition.partitions,
        "replication_factor": definition.replication_factor,
        "assignment": definition.assignment,
        "properties": definition.properties,
    })
}

fn names(partitions: &[TopicPartition]) -> Vec<String> {
    partitions.iter().map(ToString::to_string).collect()
}

/// Returns the feature level of a version; `None` for the release's own line, whose level the brokers report.
fn metadata_level(version: MetadataVersion, layout: &Layout) -> Result<Option<u16>> {
    let MetadataVersion { major, minor } = version;
    if layout.release.starts_with(&format!("{version}.")) {
        return Ok(None);
    }

    let known = METADATA_LEVELS.iter().find(|(line, _)| *line == (major, minor));
    let (_, level) = known.with_context(|| format!("the level of metadata.version {version} is unknown"))?;
    Ok(Some(*level))
}
