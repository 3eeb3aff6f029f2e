//! The choice of Kafka's own code in place of models (`--kafka-jars`).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The name of the violation that a hosted server reports when an exception escapes Kafka's classes. The report is an
/// [`Observation::Guest`](crate::observation::Observation::Guest), and its detail is the stack trace.
pub const EXCEPTION: &str = "KAFKA-EXCEPTION";

/// The parts of a cluster that run Kafka's own classes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KafkaCode {
    /// Whether the controllers do: the Raft client with its log and network client, and `QuorumController`.
    pub controllers: bool,
    /// Whether the brokers' `ReplicaManager` does, for all topics but the coordinators'.
    pub replication: bool,
    /// The SHA-256 of each of Kafka's jars and directories of classes, by name.
    pub jars: BTreeMap<String, String>,
    /// The details of a run on whole Kafka, in which no model takes part. `controllers` and `replication` are then true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub whole: Option<WholeKafka>,
}

/// The details of a cluster whose servers and clients are all Kafka's own programs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WholeKafka {
    /// The release of the jars, such as `3.9.1`.
    pub release: String,
    /// The user's properties that the models ignore, by the name of a process within its cluster, such as `broker1`.
    pub properties: BTreeMap<String, BTreeMap<String, String>>,
}
