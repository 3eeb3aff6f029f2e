//! What the metadata log holds: control records of the quorum, and the cluster's metadata, change by change.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::voters::Voters;
use crate::fingerprint::Fingerprint;
use crate::id::{BrokerId, Topic, TopicPartition};
use crate::kafka::protocol::LeaderAndIsr;

crate::numbered! {
    /// A record of `__cluster_metadata`.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum Record {
        /// The first one of each leader (`LeaderChangeMessage`). For the quorum alone.
        LeaderChange {
            /// Who leads from here on.
            leader: BrokerId,
        } = 0,
        /// Written when nothing else is, so that everybody sees the log move.
        NoOp = 1,
        /// A broker has registered, for the first time or in a new life. It is fenced.
        RegisterBroker {
            /// Who.
            broker: BrokerId,
            /// The offset of this very record.
            broker_epoch: i64,
            /// Which life of the process.
            incarnation: u64,
            /// Whether it stays fenced; an amended registration keeps what was.
            fenced: bool,
            /// Whether it is about to stop.
            shutting_down: bool,
        } = 2,
        /// A registration changed (`BrokerRegistrationChangeRecord`); `None` is "as before".
        BrokerChange {
            /// Whose.
            broker: BrokerId,
            /// Its epoch.
            broker_epoch: i64,
            /// Whether it is fenced now.
            fenced: Option<bool>,
            /// It is about to stop.
            shutting_down: bool,
        } = 3,
        /// A topic has been created; its partitions follow.
        Topic(Topic) = 4,
        /// A partition has been created.
        Partition {
            /// Which.
            partition: TopicPartition,
            /// Its replicas, preferred leader first.
            replicas: Arc<[BrokerId]>,
            /// Its first state.
            state: Arc<LeaderAndIsr>,
        } = 5,
        /// A partition's state changed. The record carries the state that results, where the real one has the fields that differ.
        PartitionChange {
            /// Which.
            partition: TopicPartition,
            /// Its state from now on.
            state: Arc<LeaderAndIsr>,
            /// Replicas outside of the ISR that hold all that is committed (KIP-966).
            eligible: Arc<[BrokerId]>,
            /// Who led last, while nobody leads: may lead again if there is neither an ISR nor an eligible replica.
            last_known_leader: Option<BrokerId>,
        } = 6,
        /// A block of producer ids has been given away; the next one begins here.
        ProducerIds {
            /// To whom.
            broker: BrokerId,
            /// The first id that is still free.
            next: u64,
        } = 7,
        /// Who votes from here on, committed or not (`VotersRecord`). For the quorum alone, and only where its voters can change.
        Voters(Voters) = 8,
        /// A log directory has failed (`BrokerRegistrationChangeRecord.logDirs`, KIP-858). The replicas in it cannot lead until
        /// their broker restarts.
        OfflineReplicas {
            /// The broker.
            broker: BrokerId,
            /// The partitions that have a replica in the directory.
            partitions: Arc<[TopicPartition]>,
        } = 9,
    }
}

impl Record {
    /// Whether it is the quorum's own: state machines do not see it.
    pub fn is_control(&self) -> bool {
        matches!(self, Self::LeaderChange { .. } | Self::Voters(_))
    }

    /// The voters that it tells of.
    pub fn voters(&self) -> Option<&Voters> {
        if let Self::Voters(voters) = self { Some(voters) } else { None }
    }

    /// Bytes in the log, roughly.
    fn size(&self) -> u32 {
        let ids = |ids: &[BrokerId]| 4 * ids.len() as u32;
        match self {
            Self::LeaderChange { .. } => 40,
            Self::NoOp => 10,
            Self::RegisterBroker { .. } => 120,
            Self::BrokerChange { .. } | Self::OfflineReplicas { .. } => 30,
            Self::Topic(_) => 40,
            Self::Partition { replicas, state, .. } => 60 + ids(replicas) + ids(&state.isr),
            Self::PartitionChange { state, eligible, .. } => 40 + ids(&state.isr) + ids(eligible),
            Self::ProducerIds { .. } => 26,
            Self::Voters(voters) => 20 + 60 * voters.len() as u32,
        }
    }
}

/// Records that were appended at once: all of them are in a log, or none.
#[derive(Clone, Debug)]
pub struct Batch {
    /// Offset of the first record.
    pub base_offset: u64,
    /// Epoch of the leader that appended it.
    pub epoch: i32,
    /// The records; at least one.
    pub records: Arc<[Record]>,
    content: u64,
    size: u32,
}

impl Batch {
    /// Seals records.
    pub fn new(base_offset: u64, epoch: i32, records: Vec<Record>) -> Self {
        let content = Fingerprint::of(&records);
        let size = BATCH_HEADER + records.iter().map(Record::size).sum::<u32>();
        Self { base_offset, epoch, records: records.into(), content, size }
    }

    /// The offset after its last record.
    pub fn next_offset(&self) -> u64 {
        self.base_offset + self.records.len() as u64
    }

    /// The last voters that it tells of, with the offset of their record.
    pub fn voters(&self) -> Option<(u64, &Voters)> {
        (self.base_offset..)
            .zip(self.records.iter())
            .filter_map(|(offset, record)| record.voters().map(|voters| (offset, voters)))
            .last()
    }

    /// Bytes, in the log and on the wire.
    pub fn size(&self) -> u32 {
        self.size
    }

    /// Digest of the records alone.
    pub fn content(&self) -> u64 {
        self.content
    }
}

impl PartialEq for Batch {
    fn eq(&self, other: &Self) -> bool {
        (self.base_offset, self.epoch, self.content) == (other.base_offset, other.epoch, other.content)
    }
}

impl Eq for Batch {}

impl Hash for Batch {
    /// The digest stands for the records.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.base_offset, self.epoch, self.content).hash(state);
    }
}

/// `DefaultRecordBatch.RECORD_BATCH_OVERHEAD`.
const BATCH_HEADER: u32 = 61;
