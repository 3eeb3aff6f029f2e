//! One cluster's stored metadata, its controllers, and the metadata that its brokers serve.
//!
//! The stored metadata comes from the metadata log if that is read. Otherwise it is inferred: a partition's state is
//! what its newest leader serves.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_invariants::Visibility;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::workload::Workload;
use faultline_types::id::{BrokerId, ProcessId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::observation::{Observation, QuorumRole};

use super::Output;
use super::controllers::Controllers;
use crate::observe::history::Saw;
use crate::observe::state::{MetadataRecord, PartitionState};

#[derive(Clone, Debug)]
pub(super) struct Store {
    deployment: Deployment,
    workload: Workload,
    reads_log: bool,
    /// Whether the observers ask each broker whether it is the controller.
    asks_brokers: bool,
    /// Each partition's state, with its partition epoch.
    stored: BTreeMap<TopicPartition, (PartitionState, i32)>,
    served: BTreeMap<(TopicPartition, ProcessId), PartitionState>,
    /// The live brokers, as each broker last listed them.
    listed: BTreeMap<ProcessId, BTreeSet<i32>>,
    /// The brokers that are live according to the latest change in any of those lists.
    live: BTreeSet<i32>,
    /// The processes that have ended and not listed themselves since.
    ended: BTreeSet<ProcessId>,
    /// The broker epoch under which each broker was last unfenced.
    broker_epochs: BTreeMap<i32, i64>,
    /// Offset after each partition's last acknowledged record, which stands for a new leader's log end offset.
    acknowledged: BTreeMap<TopicPartition, u64>,
    controllers: Controllers,
    /// The brokers whose last response named themselves as the controller.
    self_named: BTreeSet<ProcessId>,
    /// The newest controller epoch in the store.
    epoch: Option<i32>,
    /// The real offset up to which the metadata log is known to be committed.
    committed: u64,
    /// The next offset of the log that is reported, which has only some of the real records.
    reported: u64,
}

impl Store {
    pub(super) fn new(scenario: &Scenario, deployment: Deployment, visibility: Visibility) -> Self {
        Self {
            deployment,
            workload: scenario.workload.clone(),
            reads_log: visibility.contains(Visibility::METADATA_LOG),
            asks_brokers: visibility.contains(Visibility::BROKERS),
            stored: BTreeMap::new(),
            served: BTreeMap::new(),
            listed: BTreeMap::new(),
            live: BTreeSet::new(),
            ended: BTreeSet::new(),
            broker_epochs: BTreeMap::new(),
            acknowledged: BTreeMap::new(),
            controllers: Controllers::default(),
            self_named: BTreeSet::new(),
            epoch: None,
            committed: 0,
            reported: 0,
        }
    }

    pub(super) fn take(&mut self, process: &Process, saw: &Saw, out: &mut Output) {
        let id = process.id;
        self.controllers.take(id, saw, out);
        let kind = match process.kind {
            ProcessKind::Replacement { broker } => &ProcessKind::Broker { broker },
            ref kind => kind,
        };
        match (kind, saw) {
            (ProcessKind::Broker { broker }, Saw::Serves { brokers, controller, partitions }) => {
                if !self.reads_log {
                    self.infer(id, *broker, brokers, *controller, partitions, out);
                }
                out.seen.push((id, Observation::AliveServed { brokers: ids(brokers) }));
                partitions.iter().for_each(|state| self.on_served(id, *broker, state, out));
            }
            (ProcessKind::Broker { .. }, &Saw::DescribesQuorum { leader, epoch, high_watermark }) => {
                if self.epoch < Some(epoch) {
                    self.infer_controller(BrokerId(leader), epoch, out);
                } else if high_watermark > self.committed {
                    self.commit(id, Vec::new(), out);
                }
                self.committed = self.committed.max(high_watermark);
            }
            (ProcessKind::Controller { node }, &Saw::Quorum { epoch, leader, leads_to }) => {
                self.on_role(id, *node, epoch, leader, leads_to, out);
            }
            (ProcessKind::Broker { .. }, Saw::Controller { active: false }) if self.asks_brokers => {
                self.controllers.resign(id, out);
            }
            (ProcessKind::Broker { broker }, Saw::Controller { active: true }) if self.asks_brokers => {
                let claimed = self.controllers.claim_of(id);
                let epoch = claimed.unwrap_or(self.next_epoch());
                self.controllers.claim(id, epoch, out);
                if claimed.is_none() {
                    self.on_batch(id, epoch, &[MetadataRecord::Leader(broker.0)], out);
                }
            }
            (
                ProcessKind::Controller { .. },
                &Saw::Metadata { offset, count, epoch, crc, high_watermark, ref records },
            ) => {
                let append =
                    Observation::QuorumAppend { base_offset: offset, epoch, records: count, digest: crc.into() };
                let leads = self.controllers.claim_of(id);
                let batches = Default::default();
                let (value, leads, leads_in) = (high_watermark, leads.is_some(), leads.unwrap_or(epoch));
                out.seen.push((id, append));
                out.seen.push((id, Observation::QuorumHighWatermark { value, epoch: leads_in, leads, batches }));
                // A new leader serves the whole log again.
                if offset >= self.committed {
                    self.committed = offset.saturating_add(count.into());
                    self.on_batch(id, epoch, records, out);
                }
            }
            (ProcessKind::Admin, Saw::Requested(request)) => {
                out.seen.push((id, Observation::AdminCall { request: Arc::new(request.clone()) }));
                // Configuration records are never read, because those of other resources may hold secrets.
                if let AdminRequest::AlterConfigs { resource, changes } = request {
                    self.commit(id, vec![Record::Config { resource: *resource, changes: changes.clone() }], out);
                }
            }
            (_, &Saw::Acknowledged { partition, offset: Some(offset), .. }) => {
                let end = self.acknowledged.entry(partition.0).or_default();
                *end = offset.saturating_add(1).max(*end);
            }
            (_, Saw::Killed | Saw::Exited { .. }) => {
                self.served.retain(|(_, broker), _| *broker != id);
                self.self_named.remove(&id);
                self.listed.remove(&id);
                self.ended.insert(id);
            }
            _ => {}
        }
    }

    fn on_role(
        &mut self,
        process: ProcessId,
        node: BrokerId,
        epoch: i32,
        leader: Option<i32>,
        leads_to: Option<u64>,
        out: &mut Output,
    ) {
        let leader = leader.map(BrokerId);
        let role = match (leads_to, leader) {
            (Some(_), _) => QuorumRole::Leader,
            // A new leader does not serve the log until it has committed a record of its epoch.
            (None, Some(leader)) if leader == node && self.epoch < Some(epoch) => QuorumRole::Unattached,
            (None, Some(leader)) if leader == node => QuorumRole::Resigned,
            (None, Some(_)) => QuorumRole::Follower,
            (None, None) => QuorumRole::Unattached,
        };
        if leads_to.is_some() && self.controllers.claim_of(process) == Some(epoch) {
            return self.controllers.claim(process, epoch, out);
        }
        self.controllers.resign(process, out);
        let end = leads_to.unwrap_or(self.committed);
        out.seen.push((process, Observation::QuorumRole { role, epoch, leader, end }));
        if leads_to.is_none() {
            return;
        }
        self.controllers.claim(process, epoch, out);
        if !self.reads_log {
            self.on_batch(process, epoch, &[MetadataRecord::Leader(node.0)], out);
        } else if self.epoch.is_none() {
            // The log is read from the start of the run on, when every broker was live.
            let live =
                |(broker, _): (BrokerId, _)| MetadataRecord::Registered { broker: broker.0, epoch: 0, fenced: false };
            let records = [MetadataRecord::Leader(node.0)].into_iter().chain(self.deployment.brokers().map(live));
            self.on_batch(process, epoch, &records.collect::<Vec<_>>(), out);
        }
    }

    /// Stores the changes that a broker's response reveals.
    fn infer(
        &mut self,
        process: ProcessId,
        broker: BrokerId,
        live: &[i32],
        controller: Option<i32>,
        partitions: &[PartitionState],
        out: &mut Output,
    ) {
        // A deposed controller keeps naming itself until it hears from its successor, so only a change is an election.
        if controller != Some(broker.0) {
            self.self_named.remove(&process);
        } else if self.self_named.insert(process) && !self.asks_brokers {
            self.infer_controller(broker, self.next_epoch(), out);
        }
        let live: BTreeSet<i32> = live.iter().copied().collect();
        let before = self.listed.insert(process, live.clone());
        let mut records = Vec::new();
        for &listed in live.symmetric_difference(before.as_ref().unwrap_or(&BTreeSet::new())) {
            let is_live = live.contains(&listed);
            // The first broker to list a change reveals it, and the others follow.
            let has_changed = if is_live { self.live.insert(listed) } else { self.live.remove(&listed) };
            // A broker that restarts quickly registers again before anyone misses it.
            let has_restarted = listed == broker.0 && self.ended.remove(&process);
            if has_changed || has_restarted {
                let epoch = self.reported as i64 + 1;
                let fenced = Some(!is_live);
                records.push(MetadataRecord::Broker { broker: listed, epoch, fenced, shutting_down: false });
            }
        }
        let is_news = |state: &&PartitionState| match self.stored.get(&state.partition.0) {
            None => true,
            Some((stored, _)) if stored.leader_epoch != state.leader_epoch => stored.leader_epoch < state.leader_epoch,
            Some((stored, _)) => stored != *state && state.leader == Some(broker.0),
        };
        records.extend(partitions.iter().filter(is_news).cloned().map(MetadataRecord::Partition));
        if !records.is_empty() {
            self.on_batch(process, self.epoch.unwrap_or(0), &records, out);
        }
    }

    /// Returns the number of the next election in ZooKeeper mode, where brokers do not serve the controller epoch.
    fn next_epoch(&self) -> i32 {
        self.epoch.map_or(1, |epoch| epoch.saturating_add(1))
    }

    fn infer_controller(&mut self, node: BrokerId, epoch: i32, out: &mut Output) {
        let controller = self.deployment.controllers().find(|(id, _)| *id == node).map(|(_, process)| process);
        let Some(process) = controller.or_else(|| self.deployment.broker(node)) else { return };
        self.controllers.replace(process, epoch, out);
        self.on_batch(process, epoch, &[MetadataRecord::Leader(node.0)], out);
    }

    fn on_batch(&mut self, process: ProcessId, epoch: i32, batch: &[MetadataRecord], out: &mut Output) {
        let mut records = Vec::new();
        let mut changed = BTreeSet::new();
        for record in batch {
            match *record {
                MetadataRecord::Leader(_) if self.epoch >= Some(epoch) => {}
                MetadataRecord::Leader(node) => {
                    self.epoch = Some(epoch);
                    records.push(Record::LeaderChange { leader: BrokerId(node) });
                }
                MetadataRecord::Registered { broker: id, epoch: broker_epoch, fenced } => {
                    let broker = BrokerId(id);
                    let incarnation = 0;
                    let shutting_down = false;
                    records.push(Record::RegisterBroker { broker, broker_epoch, incarnation, fenced, shutting_down });
                    self.on_registration(broker, broker_epoch, Some(fenced), out);
                }
                MetadataRecord::Broker { broker, epoch: broker_epoch, fenced, shutting_down } => {
                    records.push(Record::BrokerChange {
                        broker: BrokerId(broker),
                        broker_epoch,
                        fenced,
                        shutting_down,
                    });
                    self.on_registration(BrokerId(broker), broker_epoch, fenced, out);
                }
                MetadataRecord::Partition(ref state) => {
                    self.store(state, &mut records);
                    changed.insert(state.partition.0);
                }
                MetadataRecord::ClearEligible(of) => {
                    let topic = of.map(|it| it.0.topic);
                    records.push(Record::ClearEligible { topic });
                    self.clear_eligible(topic);
                }
            }
        }
        self.commit(process, records, out);
        // A broker's response may have overtaken the record.
        for ((_, broker), state) in self.served.iter().filter(|((partition, _), _)| changed.contains(partition)) {
            out.seen.push((*broker, self.served(state)));
        }
    }

    /// Raises the partition epochs that every reader of a `ClearEligible` record raises.
    fn clear_eligible(&mut self, topic: Option<Topic>) {
        for (partition, (state, version)) in &mut self.stored {
            let has_any = !state.eligible.is_empty() || !state.last_known.is_empty();
            if has_any && topic.is_none_or(|topic| partition.topic == topic) {
                (state.eligible, state.last_known) = Default::default();
                *version = version.saturating_add(1);
            }
        }
    }

    /// Reports that a broker knows its epoch, which it must have sent in a heartbeat to be unfenced.
    fn on_registration(&mut self, broker: BrokerId, broker_epoch: i64, fenced: Option<bool>, out: &mut Output) {
        if let Some(process) = self.deployment.broker(broker).filter(|_| fenced == Some(false))
            && self.broker_epochs.insert(broker.0, broker_epoch) != Some(broker_epoch)
        {
            out.seen.push((process, Observation::Registered { broker, broker_epoch }));
        }
    }

    fn commit(&mut self, process: ProcessId, mut records: Vec<Record>, out: &mut Output) {
        if records.is_empty() {
            records.push(Record::NoOp);
        }
        let base_offset = self.reported;
        let epoch = self.epoch.unwrap_or(0);
        self.reported += records.len() as u64;
        out.seen.push((process, Observation::MetadataCommitted { base_offset, epoch, records: records.into() }));
    }

    /// Stores a partition's new state, and appends the records that lead to it.
    fn store(&mut self, new: &PartitionState, records: &mut Vec<Record>) {
        let partition = new.partition.0;
        if partition.topic.0 >= self.workload.topics
            || partition.partition >= self.workload.partitions_of(partition.topic)
        {
            return;
        }
        if !self.stored.keys().any(|known| known.topic == partition.topic) {
            records.extend(self.creation(partition.topic));
        }
        let version = self.stored.get(&partition).map_or(0, |(_, version)| version.saturating_add(1));
        let state = Arc::new(leader_and_isr(new, version));
        let eligible = ids(&new.eligible);
        let last_known_leader = new.last_known.first().copied().map(BrokerId);
        records.push(match self.stored.insert(partition, (new.clone(), version)) {
            None => Record::Partition { partition, replicas: ids(&new.replicas), state },
            Some((old, _)) if assignment(&old) == assignment(new) => {
                Record::PartitionChange { partition, state, eligible, last_known_leader }
            }
            Some(_) => {
                let assignment = Arc::new(assignment(new));
                Record::Reassignment { partition, assignment, state, eligible, last_known_leader }
            }
        });
    }

    fn creation(&self, topic: Topic) -> impl Iterator<Item = Record> {
        let properties = self.workload.definition(topic, TopicId::FIRST).properties;
        let changes = properties.iter().map(|(name, value)| (name.clone(), Some(value.clone()))).collect();
        let config = (!properties.is_empty()).then_some(Record::Config { resource: Resource::Topic(topic), changes });
        [Record::Topic(topic)].into_iter().chain(config)
    }

    fn on_served(&mut self, process: ProcessId, broker: BrokerId, state: &PartitionState, out: &mut Output) {
        let partition = state.partition.0;
        let term = |state: &PartitionState| (state.leader == Some(broker.0)).then_some(state.leader_epoch);
        let before = self.served.insert((partition, process), state.clone()).as_ref().and_then(term);
        out.seen.push((process, self.served(state)));
        match (before, term(state)) {
            (Some(leader_epoch), None) => out.seen.push((process, Observation::LeaderEnd { partition, leader_epoch })),
            (None, None) => {}
            (_, Some(leader_epoch)) => {
                if before != Some(leader_epoch) {
                    let leo = self.acknowledged.get(&partition).copied().unwrap_or(0);
                    out.seen.push((process, Observation::LeaderBegin { partition, leader_epoch, leo }));
                }
                let isr = ids(&state.isr);
                let maximal_isr = ids(&state.isr);
                let partition_epoch = self.stored.get(&partition).map_or(0, |(_, version)| *version);
                let local = Observation::IsrLocal { partition, leader_epoch, isr, maximal_isr, partition_epoch };
                out.retold.push((process, local));
            }
        }
    }

    /// Returns the observation of a served state. Its partition epoch is -1 unless it is the stored state.
    fn served(&self, state: &PartitionState) -> Observation {
        let key = |it: &PartitionState| (it.leader, it.leader_epoch, it.isr.iter().copied().collect::<BTreeSet<_>>());
        let stored = self.stored.get(&state.partition.0).filter(|(stored, _)| key(stored) == key(state));
        let served = stored.map_or_else(|| leader_and_isr(state, -1), |(it, version)| leader_and_isr(it, *version));
        Observation::MetadataServed { states: [served.seen_as(state.partition.0)].into() }
    }
}

fn ids(brokers: &[i32]) -> Arc<[BrokerId]> {
    brokers.iter().copied().map(BrokerId).collect()
}

fn assignment(state: &PartitionState) -> Assignment {
    Assignment { replicas: ids(&state.replicas), adding: ids(&state.adding), removing: ids(&state.removing) }
}

fn leader_and_isr(state: &PartitionState, partition_epoch: i32) -> LeaderAndIsr {
    let PartitionState { leader, leader_epoch, recovering, .. } = *state;
    LeaderAndIsr { leader: leader.map(BrokerId), leader_epoch, isr: ids(&state.isr), partition_epoch, recovering }
}
