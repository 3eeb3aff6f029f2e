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
}
