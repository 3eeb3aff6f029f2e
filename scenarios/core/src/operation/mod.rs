//! An operator's steps: changes to a running cluster, as a runbook lists them.
//!
//! A step is a [`Fault::Step`](crate::fault::Fault::Step) in the schedule. One operator per cluster works through the
//! steps in order, so a step starts at its time or when the previous one has finished, whichever is later. [`table`]
//! has their names and fields in scenario files.

pub mod migration;
pub mod table;
mod text;

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::dynamic_config::{Properties, PropertyChanges, Resource};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use self::migration::MigrationStep;

/// Default time limit of each wait in a step.
pub const DEFAULT_TIMEOUT: Span = Span::from_secs(300);
/// Default time between SIGTERM and SIGKILL (`DefaultTimeoutStopSec` of systemd).
pub const DEFAULT_GRACE: Span = Span::from_secs(90);

/// One step of a runbook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The action.
    pub operation: Operation,
    /// Whether later steps still run if this one fails or times out.
    pub continue_on_error: bool,
}

/// An action of an operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// Changes dynamic properties (`kafka-configs --alter`).
    SetConfig {
        /// Their owner.
        resource: Resource,
        /// The changes.
        changes: PropertyChanges,
    },
    /// Elects leaders (`kafka-leader-election`).
    ElectLeaders {
        /// The type of election.
        election: ElectionType,
        /// The partitions.
        partitions: Partitions,
    },
    /// Starts reassignments and does not wait for them (`Admin.alterPartitionReassignments`).
    Reassign {
        /// Each partition's target replicas, preferred leader first.
        moves: Vec<(TopicPartition, Vec<BrokerId>)>,
        /// Replication throttle in bytes per second. It stays in place until a later step removes it.
        throttle: Option<u64>,
    },
    /// Cancels reassignments and removes the throttles (`kafka-reassign-partitions --cancel`).
    CancelReassignment {
        /// The partitions; those that are not being reassigned are ignored.
        partitions: Partitions,
    },
    /// Waits until no reassignment is in progress, and removes the throttles (`kafka-reassign-partitions --verify`).
    VerifyReassignment {
        /// Time limit of the wait.
        timeout: Span,
    },
    /// Starts a standby broker and waits until it is live. It gets no replicas.
    AddBroker {
        /// The broker.
        broker: BrokerId,
        /// Time limit of the wait.
        timeout: Span,
    },
    /// Moves a broker's replicas to the other live brokers, waits for that, and then removes the broker.
    DecommissionBroker {
        /// The broker.
        broker: BrokerId,
        /// Replication throttle in bytes per second.
        throttle: Option<u64>,
        /// Time limit of the wait.
        timeout: Span,
    },
    /// Stops a broker permanently and, in KRaft mode, unregisters it. Its replicas stay assigned to it.
    RemoveBroker {
        /// The broker.
        broker: BrokerId,
    },
    /// Starts a broker's id again with an empty disk: on its replacement host if it has one, and otherwise in place.
    ReplaceBroker {
        /// The broker.
        broker: BrokerId,
        /// Whether the previous process keeps running. This needs a replacement host.
        keep_old: bool,
        /// Time limit of the wait until the new process serves requests.
        timeout: Span,
    },
    /// Raises a topic's number of partitions (`kafka-topics --alter`).
    AddPartitions {
        /// The topic.
        topic: Topic,
        /// The new number of partitions.
        count: u16,
    },
    /// Deletes a topic.
    DeleteTopic {
        /// The topic.
        topic: Topic,
    },
    /// Creates a deleted topic again, as the workload defines it and with a new topic id.
    CreateTopic {
        /// The topic.
        topic: Topic,
    },
    /// Restarts nodes one at a time.
    Roll(Roll),
    /// Raises `metadata.version` in KRaft mode, or rolls the brokers with a new `inter.broker.protocol.version`.
    FinalizeUpgrade {
        /// The release line, such as `3.9`; `None` means that of the last upgrade.
        version: Option<String>,
        /// Time limit of each wait of the roll.
        timeout: Span,
    },
    /// Polls the cluster until a condition is true.
    Wait {
        /// The condition.
        until: Condition,
        /// Time limit.
        timeout: Span,
    },
    /// Like [`Operation::Reassign`], after the checks of `kafka-reassign-partitions --execute`: every target is live,
    /// and no other reassignment is in progress.
    ExecutePlan {
        /// Each partition's target replicas, preferred leader first.
        moves: Vec<(TopicPartition, Vec<BrokerId>)>,
        /// Replication throttle in bytes per second.
        throttle: Option<u64>,
        /// Whether other reassignments may be in progress (`--additional`).
        additional: bool,
    },
    /// Deletes the records below an offset (`kafka-delete-records`).
    DeleteRecords {
        /// The partitions.
        partitions: Partitions,
        /// The new log start offset; `None` means the high watermark.
        offset: Option<u64>,
    },
    /// Migrates from ZooKeeper to KRaft up to a phase, or rolls the migration back.
    Migrate(MigrationStep),
}

/// A rolling restart or upgrade.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roll {
    /// Node ids, in order. Empty means the dedicated KRaft controllers and then the running brokers.
    pub nodes: Vec<BrokerId>,
    /// The Kafka version to install; `None` keeps the binaries.
    pub version: Option<String>,
    /// Changes to `server.properties`.
    pub properties: Properties,
    /// The condition to wait for after each broker, once it is live again.
    pub until: Condition,
    /// Time limit of each wait.
    pub timeout: Span,
    /// Time between SIGTERM and SIGKILL.
    pub grace: Span,
}

impl Default for Roll {
    fn default() -> Self {
        Self {
            nodes: Vec::new(),
            version: None,
            properties: Properties::new(),
            until: Condition::NoUnderReplicated,
            timeout: DEFAULT_TIMEOUT,
            grace: DEFAULT_GRACE,
        }
    }
}

/// A set of partitions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Partitions {
    /// Their topic; `None` means all topics, including internal ones.
    pub topic: Option<Topic>,
    /// Their numbers; empty means all.
    pub numbers: Vec<u16>,
}

impl Partitions {
    /// Returns whether the set contains a partition.
    pub fn contains(&self, partition: TopicPartition) -> bool {
        self.topic.is_none_or(|topic| topic == partition.topic)
            && (self.numbers.is_empty() || self.numbers.contains(&partition.partition))
    }
}

/// A condition that an operator waits for. It is read through the admin client, so a broker with stale metadata can
/// make it look true.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Condition {
    /// Every partition has a live leader, and all of its replicas are in the ISR.
    NoUnderReplicated,
    /// Every partition has a live leader.
    NoOffline,
    /// No reassignment is in progress.
    NoReassignments,
    /// A broker answers. In a roll, this means that the operator waits only until the restarted broker is live.
    Reachable,
}

impl Condition {
    /// The names in scenario files.
    pub const WORDS: &[(&str, Self)] = &[
        ("no-under-replicated", Self::NoUnderReplicated),
        ("no-offline", Self::NoOffline),
        ("no-reassignments", Self::NoReassignments),
        ("reachable", Self::Reachable),
    ];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        Self::WORDS.iter().find(|(_, condition)| *condition == self).map_or("", |(word, _)| word)
    }

    /// Returns the condition as a clause: `no partition is offline`.
    pub const fn text(self) -> &'static str {
        match self {
            Self::NoUnderReplicated => "no partition is under-replicated",
            Self::NoOffline => "no partition is offline",
            Self::NoReassignments => "no reassignment is in progress",
            Self::Reachable => "a broker responds",
        }
    }
}

impl Operation {
    /// Returns the name in scenario files.
    pub fn word(&self) -> &'static str {
        match self {
            Self::SetConfig { .. } => "set-config",
            Self::ElectLeaders { .. } => "elect-leaders",
            Self::Reassign { .. } | Self::ExecutePlan { .. } => "reassign",
            Self::CancelReassignment { .. } => "cancel-reassignment",
            Self::VerifyReassignment { .. } => "verify-reassignment",
            Self::AddBroker { .. } => "add-broker",
            Self::DecommissionBroker { .. } => "decommission-broker",
            Self::RemoveBroker { .. } => "remove-broker",
            Self::ReplaceBroker { .. } => "replace-broker",
            Self::AddPartitions { .. } => "add-partitions",
            Self::DeleteRecords { .. } => "delete-records",
            Self::DeleteTopic { .. } => "delete-topic",
            Self::CreateTopic { .. } => "create-topic",
            Self::Roll(Roll { version: None, .. }) => "rolling-restart",
            Self::Roll(_) => "rolling-upgrade",
            Self::FinalizeUpgrade { .. } => "finalize-upgrade",
            Self::Wait { .. } => "wait",
            Self::Migrate(step) if step.goal.is_rollback() => MigrationStep::ROLL_BACK,
            Self::Migrate(_) => MigrationStep::MIGRATE,
        }
    }
}
