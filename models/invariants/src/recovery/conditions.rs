//! Unmet liveness conditions and their subjects.

use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::time::Instant;

use crate::check_log::{Invariant, Permit};

/// The part of a deployment that a liveness condition is about. The checker gives partitions by their index, and
/// others get their names.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject<P = usize> {
    /// The controller, and the ensemble or metadata quorum as a whole.
    Quorum,
    /// The copy of the metadata from ZooKeeper to the metadata log.
    MetadataCopy,
    /// The writes that keep ZooKeeper equal to the metadata log.
    DualWrite,
    /// The writes of plain ZooKeeper clients.
    Sessions,
    /// A server's contact with the quorum and the controller.
    Server(ProcessId),
    /// A broker's copy of a partition's state.
    Metadata(P, ProcessId),
    /// A broker's copy of the dynamic configuration of a resource.
    Config(ProcessId, Resource),
    /// The existence of a partition's log on a broker, and its role.
    Log(P, ProcessId),
    /// A leader's request to change a partition's ISR.
    IsrChange(P, ProcessId),
    /// The leader of a partition that has an electable replica.
    Leader(P),
    /// The controller's choice of a replica in a failed log directory as a partition's leader.
    OfflineLeader(P),
    /// The followers of a partition.
    Replication(P),
    /// One follower of a partition.
    Follower(P, ProcessId),
    /// A reassignment.
    Reassignment {
        /// The partition that is moving.
        partition: P,
        /// Whether it needs a broker that is permanently gone.
        is_blocked: bool,
    },
    /// The deletion of a partition's topic.
    Deletion(P),
    /// The writes to a partition, by one producer or by all.
    Writes(P, Option<ProcessId>),
    /// The membership of a group.
    Group(Group),
    /// A group's reads from a partition.
    Reads(Group, P),
    /// The current transaction of an id.
    Transaction(TransactionalId),
    /// The last stable offset of a partition.
    StableOffset(P),
}

impl Subject {
    /// Replaces the index of its partition by the name.
    pub(crate) fn named(self, name: impl Fn(usize) -> TopicPartition) -> Subject<TopicPartition> {
        match self {
            Self::Quorum => Subject::Quorum,
            Self::MetadataCopy => Subject::MetadataCopy,
            Self::DualWrite => Subject::DualWrite,
            Self::Sessions => Subject::Sessions,
            Self::Server(process) => Subject::Server(process),
            Self::Metadata(partition, broker) => Subject::Metadata(name(partition), broker),
            Self::Config(broker, resource) => Subject::Config(broker, resource),
            Self::Log(partition, broker) => Subject::Log(name(partition), broker),
            Self::IsrChange(partition, leader) => Subject::IsrChange(name(partition), leader),
            Self::Leader(partition) => Subject::Leader(name(partition)),
            Self::OfflineLeader(partition) => Subject::OfflineLeader(name(partition)),
            Self::Replication(partition) => Subject::Replication(name(partition)),
            Self::Follower(partition, follower) => Subject::Follower(name(partition), follower),
            Self::Reassignment { partition, is_blocked } => {
                Subject::Reassignment { partition: name(partition), is_blocked }
            }
            Self::Deletion(partition) => Subject::Deletion(name(partition)),
            Self::Writes(partition, producer) => Subject::Writes(name(partition), producer),
            Self::Group(group) => Subject::Group(group),
            Self::Reads(group, partition) => Subject::Reads(group, name(partition)),
            Self::Transaction(id) => Subject::Transaction(id),
            Self::StableOffset(partition) => Subject::StableOffset(name(partition)),
        }
    }
}

/// The worst unmet condition of a liveness invariant, as data. The released `Unmet` and `Violation` have its sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnmetSubject {
    /// The invariant.
    pub invariant: Invariant,
    /// The part of the deployment that has not recovered.
    pub subject: Subject<TopicPartition>,
    /// The time since which the condition has been unmet.
    pub since: Instant,
    /// The reason why it cannot be required, if there is one.
    pub permit: Option<Permit>,
}

/// An unmet condition.
pub(crate) struct Condition {
    pub(crate) subject: Subject,
    pub(crate) since: Instant,
    pub(crate) what: String,
    /// The reason why it cannot be required, if there is one.
    pub(crate) permit: Option<Permit>,
}

/// Returns the waiver that covers a subject.
pub(crate) type WaiverOf<'a> = &'a dyn Fn(&Subject) -> Option<Permit>;

/// Receives all unmet conditions of one invariant, and keeps the worst: the oldest without a waiver, or else the
/// oldest.
pub(crate) struct Conditions<'a> {
    waiver_of: WaiverOf<'a>,
    pub(crate) worst: Option<Condition>,
}

impl<'a> Conditions<'a> {
    pub(crate) fn new(waiver_of: WaiverOf<'a>) -> Self {
        Self { waiver_of, worst: None }
    }

    /// Adds a condition. `what` describes it, and is called only if it is the worst so far.
    pub(crate) fn add(&mut self, since: Instant, subject: Subject, what: impl FnOnce() -> String) {
        let permit = (self.waiver_of)(&subject);
        if self.worst.as_ref().is_none_or(|worst| (permit.is_some(), since) < (worst.permit.is_some(), worst.since)) {
            self.worst = Some(Condition { subject, since, what: what(), permit });
        }
    }
}
