//! The cluster's stored metadata: partition states, registrations, the controller and its epoch.
//!
//! The view applies [`StoreChange`]s in commit order, each with its position in that order. [`znodes`] derives them
//! from ZooKeeper transactions, where the position is the zxid, and [`metadata_log`] from KRaft records, where it is
//! the offset.

mod metadata_log;
mod znodes;

use std::sync::Arc;

use faultline_types::id::{BrokerId, SessionId, Topic, TopicPartition, Zxid};
use faultline_types::kafka::protocol::LeaderAndIsr;

use self::metadata_log::Read;
use self::znodes::Sessions;
use crate::config::Roster;

/// A change to the stored metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StoreChange {
    /// A topic, with the replicas of each partition, preferred leader first.
    Topic { topic: Topic, partitions: Vec<(u16, Arc<[BrokerId]>)> },
    /// A partition's new state, with the replicas that may be elected if its ISR is empty.
    Partition { partition: TopicPartition, state: LeaderAndIsr, reserve: EligibleLeaders },
    /// A broker registered. The position of this change is its broker epoch.
    Registered(BrokerId),
    /// A broker's registration ended.
    Unregistered(BrokerId),
    /// This broker is the active controller, or none is.
    Controller(Option<BrokerId>),
    /// A controller was elected in this epoch.
    ControllerEpoch(i32),
    /// A block of producer ids was allocated.
    ProducerIds,
}

/// The replicas that may be elected if a partition's ISR is empty (KIP-966).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct EligibleLeaders {
    /// Eligible leader replicas (ELR), which have all committed records.
    pub(crate) eligible: Vec<BrokerId>,
    /// The last known leader, used if there is no eligible replica.
    pub(crate) last_known_leader: Option<BrokerId>,
}

impl EligibleLeaders {
    pub(crate) fn is_empty(&self) -> bool {
        self.eligible.is_empty() && self.last_known_leader.is_none()
    }
}

/// An event caused by a change to the stored metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StoreEvent {
    /// A partition's state changed. The eligible replicas are those before the change.
    PartitionState { partition: usize, before: Option<LeaderAndIsr>, reserve: EligibleLeaders, now: LeaderAndIsr },
    /// The registration of the broker with this index was created or removed.
    Registration { broker: usize },
    /// `/controller` changed.
    Controller,
    /// `/controller_epoch` changed.
    ControllerEpoch,
    /// The session of a registered broker expired: ZooKeeper ended it, not the broker.
    BrokerSessionExpired,
    /// An ephemeral node was created for a session that had ended before.
    OrphanCreated { path: Arc<str>, session: SessionId, zxid: Zxid },
}

/// Summary counts of the stored metadata, as a dashboard would show them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreSummary {
    /// Brokers that are registered.
    pub registered: u64,
    /// Partitions whose ISR is smaller than their replication factor.
    pub under_replicated: u64,
    /// Partitions whose ISR is smaller than `min.insync.replicas`.
    pub under_min_isr: u64,
    /// Partitions with a state and without a leader.
    pub offline: u64,
    /// Registrations so far, renewed ones included.
    pub registrations: u64,
    /// Expired sessions so far, of registered brokers and of applications with their own session. A clean shutdown
    /// closes its session and does not count.
    pub sessions_expired: u64,
    /// Leader changes so far.
    pub leader_changes: u64,
    /// Writes so far that removed a replica from an ISR.
    pub isr_shrinks: u64,
}

impl StoreSummary {
    fn on_partition(
        &mut self,
        before: Option<&LeaderAndIsr>,
        now: &LeaderAndIsr,
        replication_factor: u32,
        min_isr: u32,
    ) {
        let under = |state: &LeaderAndIsr| u64::from((state.isr.len() as u32) < replication_factor);
        let below_min = |state: &LeaderAndIsr| u64::from((state.isr.len() as u32) < min_isr);
        let offline = |state: &LeaderAndIsr| u64::from(state.leader.is_none());
        self.under_replicated = self.under_replicated + under(now) - before.map_or(0, under);
        self.under_min_isr = self.under_min_isr + below_min(now) - before.map_or(0, below_min);
        self.offline = self.offline + offline(now) - before.map_or(0, offline);
        if let Some(before) = before {
            self.leader_changes += u64::from(now.leader.is_some() && now.leader != before.leader);
            self.isr_shrinks += u64::from(now.isr.len() < before.isr.len());
        }
    }
}

/// The stored metadata after all committed changes. Positions increase, and 0 precedes all changes.
#[derive(Clone, Debug)]
pub(crate) struct StoreView {
    partitions: Vec<Option<LeaderAndIsr>>,
    reserves: Vec<EligibleLeaders>,
    /// Per partition its replicas, preferred leader first.
    assignments: Vec<Option<Arc<[BrokerId]>>>,
    /// The position of each broker's registration, by broker index.
    registered: Vec<Option<u64>>,
    controller: Option<BrokerId>,
    /// Every controller epoch with the position of its election, oldest first.
    controller_epochs: Vec<(u64, i32)>,
    sessions: Sessions,
    read: Read,
    summary: StoreSummary,
    /// The position of each partition's last state change.
    written: Vec<u64>,
    /// Position of the last change relevant to Kafka.
    newest: u64,
    /// Position of the last producer id allocation.
    producer_ids: u64,
    /// Position of the election of the latest controller that completed its failover.
    taken_over: u64,
}

impl StoreView {
    pub(crate) fn new(roster: &Roster) -> Self {
        Self {
            partitions: vec![None; roster.facts.partitions.len()],
            reserves: vec![EligibleLeaders::default(); roster.facts.partitions.len()],
            assignments: vec![None; roster.facts.partitions.len()],
            registered: vec![None; roster.brokers.len()],
            controller: None,
            controller_epochs: Vec::new(),
            sessions: Sessions::default(),
            read: Read::default(),
            summary: StoreSummary::default(),
            written: vec![0; roster.facts.partitions.len()],
            newest: 0,
            producer_ids: 0,
            taken_over: 0,
        }
    }

    /// Records that the controller of `epoch` completed its failover.
    pub(crate) fn on_failover_complete(&mut self, epoch: i32) {
        let election = self.controller_epochs.iter().rev().find(|(_, stored)| *stored == epoch);
        self.taken_over = self.taken_over.max(election.map_or(0, |(at, _)| *at));
    }

    /// Returns whether the broker's ISR membership applies to its current registration. It does if, since the broker
    /// registered, the partition's state was written or a newly elected controller completed its failover. Otherwise
    /// the membership belongs to an earlier incarnation whose end the controller has not yet noticed.
    pub(crate) fn is_membership_current(&self, partition: usize, broker: usize) -> bool {
        let vouched = self.written[partition].max(self.taken_over);
        self.registered[broker].is_some_and(|registered| registered < vouched)
    }

    /// Returns whether any Kafka metadata was written after position `at`.
    pub(crate) fn is_newer_than(&self, at: u64) -> bool {
        self.newest.max(self.producer_ids) > at
    }

    /// Returns whether a partition depends on a write after position `at`. That write may be the partition's own state
    /// or a producer id allocation. If an allocation is lost, a new producer's batches can be mistaken for an old
    /// producer's.
    pub(crate) fn depends_on(&self, partition: usize, at: u64) -> bool {
        self.written[partition].max(self.producer_ids) > at
    }

    /// Returns the summary counts.
    pub(crate) fn summary(&self) -> &StoreSummary {
        &self.summary
    }

    /// The stored state of a partition.
    pub(crate) fn partition(&self, partition: usize) -> Option<&LeaderAndIsr> {
        self.partitions[partition].as_ref()
    }

    /// Returns a partition's eligible leader replicas and last known leader.
    pub(crate) fn reserve(&self, partition: usize) -> &EligibleLeaders {
        &self.reserves[partition]
    }

    /// The replicas of a partition, preferred leader first; `None` if its topic was not seen to be created.
    pub(crate) fn replicas(&self, partition: usize) -> Option<&[BrokerId]> {
        self.assignments[partition].as_deref()
    }

    /// The stored controller epoch.
    pub(crate) fn controller_epoch(&self) -> Option<i32> {
        self.controller_epochs.last().map(|(_, epoch)| *epoch)
    }

    /// The broker epoch under which a broker is registered.
    pub(crate) fn broker_epoch(&self, broker: usize) -> Option<i64> {
        self.registered[broker].map(|at| at as i64)
    }

    /// Returns the stored controller.
    pub(crate) fn controller(&self) -> Option<BrokerId> {
        self.controller
    }

    /// Returns the controller epoch stored before position `at`.
    pub(crate) fn controller_epoch_before(&self, at: u64) -> Option<i32> {
        self.controller_epochs.iter().rev().find(|(election, _)| *election < at).map(|(_, epoch)| *epoch)
    }

    /// Applies the next change, at position `at`, and pushes the resulting events to `out`.
    fn take(&mut self, at: u64, change: StoreChange, roster: &Roster, out: &mut Vec<StoreEvent>) {
        let events = out.len();
        match change {
            StoreChange::Topic { topic, partitions } => {
                self.newest = at;
                for (number, replicas) in partitions {
                    if let Some(partition) = roster.partition(TopicPartition { topic, partition: number }) {
                        self.assignments[partition] = Some(replicas);
                    }
                }
            }
            StoreChange::Partition { partition, state: now, reserve } => {
                let Some(partition) = roster.partition(partition) else { return };
                let before = self.partitions[partition].replace(now.clone());
                let reserve = std::mem::replace(&mut self.reserves[partition], reserve);
                self.written[partition] = at;
                let replication_factor = roster.facts.partitions[partition].replication_factor;
                self.summary.on_partition(
                    before.as_ref(),
                    &now,
                    replication_factor,
                    roster.facts.min_isr_of(partition),
                );
                out.push(StoreEvent::PartitionState { partition, before, reserve, now });
            }
            StoreChange::Registered(broker) => {
                let Some(broker) = roster.broker_number(broker) else { return };
                self.summary.registered += u64::from(self.registered[broker].replace(at).is_none());
                self.summary.registrations += 1;
                out.push(StoreEvent::Registration { broker });
            }
            StoreChange::Unregistered(broker) => {
                let Some(broker) = roster.broker_number(broker) else { return };
                self.summary.registered -= u64::from(self.registered[broker].take().is_some());
                out.push(StoreEvent::Registration { broker });
            }
            StoreChange::Controller(controller) => {
                self.controller = controller;
                out.push(StoreEvent::Controller);
            }
            StoreChange::ControllerEpoch(epoch) => {
                self.controller_epochs.push((at, epoch));
                out.push(StoreEvent::ControllerEpoch);
            }
            StoreChange::ProducerIds => self.producer_ids = at,
        }
        if out.len() > events {
            self.newest = at;
        }
    }
}
