//! What a cluster has stored of itself: partition states, registrations, the controller and its epoch.
//!
//! The view takes one [`StoreChange`] after the other, in the order in which they were stored, and knows of each only its place in that
//! order, a plain number. Whoever stores the metadata has a reader here that tells the changes: [`znodes`] reads ZooKeeper's transactions,
//! whose place is the zxid, and [`metadata_log`] the records of KRaft mode, whose place is the offset.

mod metadata_log;
mod znodes;

use std::sync::Arc;

use faultline_types::id::{BrokerId, SessionId, Topic, TopicPartition, Zxid};
use faultline_types::kafka::protocol::LeaderAndIsr;

use self::metadata_log::Read;
use self::znodes::Sessions;
use crate::facts::Roster;

/// One thing that the stored metadata say from now on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StoreChange {
    /// A topic exists; of each partition its replicas, preferred leader first.
    Topic { topic: Topic, partitions: Vec<(u16, Arc<[BrokerId]>)> },
    /// A partition's state is this, and these may lead if its ISR is empty.
    Partition { partition: TopicPartition, state: LeaderAndIsr, reserve: Reserve },
    /// A broker is registered, perhaps anew. The place of this change is its broker epoch.
    Registered(BrokerId),
    /// A broker is registered no more.
    Unregistered(BrokerId),
    /// This broker is the active controller, or none is.
    Controller(Option<BrokerId>),
    /// A controller was elected in this epoch.
    ControllerEpoch(i32),
    /// Producer ids were given away.
    ProducerIds,
}

/// Who may lead a partition whose ISR is empty (KIP-966).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reserve {
    /// Replicas that hold all that is committed.
    pub(crate) eligible: Vec<BrokerId>,
    /// Without any of those, who led last.
    pub(crate) last_known_leader: Option<BrokerId>,
}

impl Reserve {
    pub(crate) fn is_empty(&self) -> bool {
        self.eligible.is_empty() && self.last_known_leader.is_none()
    }
}

/// Something that Kafka's part of the store says now and did not say before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StoreEvent {
    /// A partition's state changed; `reserve` is from before.
    PartitionState { partition: usize, before: Option<LeaderAndIsr>, reserve: Reserve, now: LeaderAndIsr },
    /// A broker's node appeared or went; it is given by its number.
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

/// Kafka's part of the store in numbers: what a dashboard over ZooKeeper would show.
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
    /// Sessions of registered brokers, and of applications with a session of their own, that have expired so far. Whoever
    /// stops in an orderly way closes its session, which is no expiry.
    pub sessions_expired: u64,
    /// Elections so far that gave a partition another leader.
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

/// What is stored, by committed changes. Their places in the order are numbers that rise; 0 is before all of them.
#[derive(Clone, Debug)]
pub(crate) struct StoreView {
    partitions: Vec<Option<LeaderAndIsr>>,
    reserves: Vec<Reserve>,
    /// Per partition its replicas, preferred leader first.
    assignments: Vec<Option<Arc<[BrokerId]>>>,
    /// Per broker number the place of its registration.
    registered: Vec<Option<u64>>,
    controller: Option<BrokerId>,
    /// Every controller epoch with the place of its election, oldest first.
    controller_epochs: Vec<(u64, i32)>,
    sessions: Sessions,
    read: Read,
    summary: StoreSummary,
    /// Per partition the last change of its state.
    written: Vec<u64>,
    /// The last change that meant anything to Kafka.
    newest: u64,
    /// The last one that gave producer ids away.
    producer_ids: u64,
    /// The election of the newest controller that has completed its failover.
    taken_over: u64,
}

impl StoreView {
    pub(crate) fn new(roster: &Roster) -> Self {
        Self {
            partitions: vec![None; roster.facts.partitions.len()],
            reserves: vec![Reserve::default(); roster.facts.partitions.len()],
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

    /// The controller elected in `epoch` has completed its failover.
    pub(crate) fn on_taken_over(&mut self, epoch: i32) {
        let election = self.controller_epochs.iter().rev().find(|(_, stored)| *stored == epoch);
        self.taken_over = self.taken_over.max(election.map_or(0, |(at, _)| *at));
    }

    /// Whether the broker's place in the stored ISR is meant for its present registration: the state was written, or a
    /// controller was elected and took the state over, after the broker had registered. Before that, the place is its
    /// earlier life's, and the controller has yet to notice that it ended.
    pub(crate) fn is_vouched_for(&self, partition: usize, broker: usize) -> bool {
        let vouched = self.written[partition].max(self.taken_over);
        self.registered[broker].is_some_and(|registered| registered < vouched)
    }

    /// Whether anything of Kafka's was written after the place `at`.
    pub(crate) fn is_newer_than(&self, at: u64) -> bool {
        self.newest.max(self.producer_ids) > at
    }

    /// Whether a partition depends on what was written after the place `at`: on its own state, or on the ids of its producers, without
    /// which a new producer's batches pass for an old one's.
    pub(crate) fn depends_on(&self, partition: usize, at: u64) -> bool {
        self.written[partition].max(self.producer_ids) > at
    }

    /// All of it in numbers.
    pub(crate) fn summary(&self) -> &StoreSummary {
        &self.summary
    }

    /// The stored state of a partition.
    pub(crate) fn partition(&self, partition: usize) -> Option<&LeaderAndIsr> {
        self.partitions[partition].as_ref()
    }

    /// Who may lead a partition beside its ISR.
    pub(crate) fn reserve(&self, partition: usize) -> &Reserve {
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

    /// Whom `/controller` names.
    pub(crate) fn controller(&self) -> Option<BrokerId> {
        self.controller
    }

    /// The controller epoch that was stored before the place `at`.
    pub(crate) fn controller_epoch_before(&self, at: u64) -> Option<i32> {
        self.controller_epochs.iter().rev().find(|(election, _)| *election < at).map(|(_, epoch)| *epoch)
    }

    /// Takes the next change, whose place is `at`; what it means is pushed on `out`.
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
