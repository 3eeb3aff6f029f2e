//! The choice of Kafka's own code in place of models (`--kafka-jars`).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The name of the violation that a hosted server reports when an exception escapes Kafka's classes. The report is an
/// [`Observation::Guest`](crate::observation::Observation::Guest), and its detail is the stack trace.
pub const EXCEPTION: &str = "KAFKA-EXCEPTION";

/// The name of the violation that a [`Verifier`] reports in the same way.
pub const GUARANTEE: &str = "KAFKA-GUARANTEE";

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
    /// The further releases that upgrades install, or that the clients run.
    pub other_releases: Vec<String>,
    /// The release of the producers and consumers, if it is not [`Self::release`].
    pub client_release: Option<String>,
    /// The programs that run next to the workload.
    pub verifiers: Vec<Verifier>,
}

/// A program that drives one part of Kafka's Java API with topics and settings of its own, and checks its guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verifier {
    /// A producer that several threads share.
    Producer,
    /// A consumer group whose members come and go.
    Group,
    /// Transactions with records and offsets.
    Transactions,
    /// The admin client.
    Admin,
    /// A share group (KIP-932).
    ShareGroup,
    /// Kafka Streams with exactly-once processing.
    Streams,
    /// Consumers that read, pause, seek and change their subscriptions.
    Consumer,
}

impl Verifier {
    /// All verifiers, with their names in scenario files.
    pub const NAMES: [(&str, Self); 7] = [
        ("producer", Self::Producer),
        ("group", Self::Group),
        ("transactions", Self::Transactions),
        ("admin", Self::Admin),
        ("share-group", Self::ShareGroup),
        ("streams", Self::Streams),
        ("consumer", Self::Consumer),
    ];

    /// Returns its name in scenario files.
    pub const fn word(self) -> &'static str {
        Self::NAMES[self as usize].0
    }
}
