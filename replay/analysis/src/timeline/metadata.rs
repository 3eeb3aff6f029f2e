//! The changes that an operator's steps make to the stored cluster metadata, in ZooKeeper mode and KRaft mode alike.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, ProcessId, Topic, TopicPartition, Zxid};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Properties, PropertyChanges, Resource};
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::kafka::znode::{self, ConfigZnode, TopicZnode};
use faultline_types::observation::{Observation, Observed, StepClass};
use faultline_types::zk::protocol::TxnBody;
use serde::Serialize;

use super::committed::CommittedLog;
use super::migration::Succession;
use faultline_types::kafka::migration::MigrationState;

/// Returns whether the `name` of a `FaultBegin` is that of an operator's step.
pub fn is_step(name: &str) -> bool {
    StepClass::of(name).is_some()
}

/// Returns whether the `name` of a `FaultBegin` is that of a `wait` step, which does not disturb the cluster.
pub(crate) fn is_wait(name: &str) -> bool {
    StepClass::of(name) == Some(StepClass::Wait)
}

/// A committed change.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum Change {
    /// A reassignment of `partition` reached a `stage`, and its assignment went from `before` to `now`.
    Reassigned { partition: TopicPartition, stage: Stage, before: Assignment, now: Assignment },
    /// A partition was added to an existing topic.
    PartitionAdded(TopicPartition),
    /// A topic was deleted, or marked for deletion.
    TopicDeleted(Topic),
    /// A deleted topic was created again. Its offsets and leader epochs start at 0.
    TopicRecreated(Topic),
    /// The dynamic properties of `resource` had these `changes`.
    Configured { resource: Resource, changes: PropertyChanges },
    /// The controller forgot the `replicas` that it could have elected for a leaderless `partition` (KIP-966).
    EligibleCleared { partition: TopicPartition, replicas: Vec<BrokerId> },
    /// A level of `metadata.version` was finalised.
    Finalized(MetadataVersion),
}

/// The progress of a reassignment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// It began, or got a new target.
    Started,
    /// The partition is on its target replicas.
    Completed,
    /// The partition is back on its original replicas.
    Cancelled,
}

/// The stored assignments and dynamic configuration of one cluster.
#[derive(Clone, Debug, Default)]
pub struct Metadata {
    /// Whether a step has begun, or a real admin client has operated the cluster. Earlier changes only set up the cluster.
    is_operated: bool,
    log: CommittedLog,
    succession: Succession,
    /// Every server reports each transaction, and only the first report counts.
    last_zxid: Zxid,
    assignments: ChunkedMap<TopicPartition, Assignment>,
    configs: DynamicConfigs,
    /// The replicas that may be elected for each leaderless partition although they are not in its ISR.
    eligible: BTreeMap<TopicPartition, Vec<BrokerId>>,
    /// Each partition's state in the metadata log, and whether its leader came from the ISR of the state before.
    states: ChunkedMap<TopicPartition, (Arc<LeaderAndIsr>, bool)>,
    deleted: ChunkedSet<Topic>,
    /// For each topic that has been deleted, the logs that belong to its new incarnation.
    new_logs: ChunkedMap<Topic, ChunkedSet<(ProcessId, u16)>>,
}

impl Metadata {
    /// Handles an observation and returns the changes that it commits. There are none before an operator's first step.
    pub fn observe(&mut self, seen: &Observed) -> Vec<Change> {
        let mut changes = Vec::new();
        self.succession.observe(seen);
        // A migration's copy changes nothing, and neither does its dual write.
        if let records @ [_, ..] = self.log.observe(seen)
            && !records.contains(&Record::Migration(MigrationState::Migration))
        {
            self.on_records(records, &mut changes);
        }
        match &seen.what {
            Observation::FaultBegin { name, .. } => self.is_operated |= is_step(name),
            Observation::AdminCall { request } => {
                self.is_operated |= !matches!(**request, AdminRequest::CreateTopics(_));
            }
            Observation::ZkApply { txn, .. } if txn.zxid > self.last_zxid => {
                self.last_zxid = txn.zxid;
                if !self.succession.is_kraft() {
                    self.on_transaction(&txn.body, &mut changes);
                }
            }
            Observation::LogCreated { partition, .. } if !self.deleted.contains(&partition.topic) => {
                if let Some(logs) = self.new_logs.get_mut(&partition.topic) {
                    logs.insert((seen.process, partition.partition));
                }
            }
            _ => {}
        }
        if self.is_operated { changes } else { Vec::new() }
    }

    /// Returns whether an observation reports the leadership of a deleted topic, from a broker that has yet to learn of
    /// the deletion. Its epochs are not comparable with those of the topic's next incarnation.
    pub fn is_obsolete(&self, seen: &Observed) -> bool {
        let (Observation::LeaderBegin { partition, .. }
        | Observation::LeaderEnd { partition, .. }
        | Observation::IsrLocal { partition, .. }) = &seen.what
        else {
            return false;
        };
        self.new_logs.get(&partition.topic).is_some_and(|logs| !logs.contains(&(seen.process, partition.partition)))
    }

    /// Returns a partition's stored assignment, once a step has begun.
    pub fn assignment(&self, partition: TopicPartition) -> Option<&Assignment> {
        self.stored_assignment(partition).filter(|_| self.is_operated)
    }

    /// Returns a partition's stored assignment at any time.
    pub(crate) fn stored_assignment(&self, partition: TopicPartition) -> Option<&Assignment> {
        self.assignments.get(&partition)
    }

    /// Returns the replication factor against which Kafka counts a partition as under-replicated, once a step has
    /// begun. It excludes the replicas that a reassignment is adding (`OngoingReassignmentState.replicationFactor`).
    pub fn replication_factor(&self, partition: TopicPartition) -> Option<usize> {
        self.assignment(partition).map(|it| it.replicas.len().saturating_sub(it.adding.len()))
    }

    /// Returns whether a step has begun.
    pub fn is_operated(&self) -> bool {
        self.is_operated
    }

    /// Returns the stored dynamic configuration.
    pub fn configs(&self) -> &DynamicConfigs {
        &self.configs
    }

    /// Returns whether a topic is deleted now.
    pub fn is_deleted(&self, topic: Topic) -> bool {
        self.deleted.contains(&topic)
    }

    /// Returns whether a KRaft controller chose the leader of this epoch from the ISR. The previous leader may never
    /// have learned of that ISR.
    pub(crate) fn was_elected_from_isr(&self, partition: TopicPartition, leader_epoch: i32) -> bool {
        self.succession.is_kraft()
            && self
                .states
                .get(&partition)
                .is_some_and(|(state, was_in_isr)| state.leader_epoch == leader_epoch && *was_in_isr)
    }

    fn on_records(&mut self, records: &[Record], out: &mut Vec<Change>) {
        let mut created = None;
        for record in records {
            match record {
                Record::Topic(topic) => {
                    created = Some(*topic);
                    self.create(*topic, out);
                }
                Record::Partition { partition, replicas, state } => {
                    self.states.insert(*partition, (Arc::clone(state), false));
                    self.assign(
                        *partition,
                        Assignment::settled(replicas.clone()),
                        created == Some(partition.topic),
                        out,
                    );
                }
                Record::Reassignment { partition, assignment, .. } => {
                    self.assign(*partition, Assignment::clone(assignment), false, out);
                }
                Record::RemoveTopic(topic) => {
                    self.configs.replace(Resource::Topic(*topic), Properties::new());
                    self.delete(*topic, out);
                }
                Record::Config { resource, changes } => self.configure(*resource, changes.clone(), out),
                Record::ClearEligible { topic } => {
                    let cleared = self.eligible.extract_if(.., |id, _| topic.is_none_or(|topic| topic == id.topic));
                    out.extend(cleared.map(|(partition, replicas)| Change::EligibleCleared { partition, replicas }));
                }
                Record::MetadataVersion(level) => out.push(Change::Finalized(*level)),
                _ => {}
            }
            if let Record::PartitionChange { partition, state, eligible, last_known_leader }
            | Record::Reassignment { partition, state, eligible, last_known_leader, .. } = record
            {
                let (before, was_in_isr) = self.states.entry(*partition).or_insert((Arc::clone(state), false));
                if state.leader != before.leader {
                    *was_in_isr = state.leader.is_some_and(|leader| before.isr.contains(&leader));
                }
                *before = Arc::clone(state);

                self.eligible.remove(partition);
                if state.leader.is_none() && (!eligible.is_empty() || last_known_leader.is_some()) {
                    let replicas = if eligible.is_empty() { last_known_leader.as_slice() } else { eligible };
                    self.eligible.insert(*partition, replicas.to_vec());
                }
            }
        }
    }

    fn on_transaction(&mut self, body: &TxnBody, out: &mut Vec<Change>) {
        let (path, data, is_new) = match body {
            TxnBody::Create { path, data, .. } => (path, data, true),
            TxnBody::SetData { path, data, .. } => (path, data, false),
            TxnBody::Multi(bodies) => return bodies.iter().for_each(|body| self.on_transaction(body, out)),
            TxnBody::Delete { path } => {
                return znode::parse_config_path(path)
                    .into_iter()
                    .for_each(|it| self.configs.replace(it, Properties::new()));
            }
            _ => return,
        };
        if let Some(topic) = znode::parse_topic_path(path) {
            if is_new {
                self.create(topic, out);
            }
            for (partition, assignment) in znode::decode::<TopicZnode>(data).iter().flat_map(TopicZnode::assignments) {
                self.assign(TopicPartition { topic, partition }, assignment, is_new, out);
            }
        } else if let Some(resource) = znode::parse_config_path(path) {
            let new = znode::decode::<ConfigZnode>(data).map(|node| node.config).unwrap_or_default();
            let changes = difference(properties(&self.configs, resource), Some(&new));
            self.configure(resource, changes, out);
        } else if let Some((znode::DELETE_TOPICS, name)) = path.rsplit_once('/')
            && let Some(topic) = Topic::parse(name)
        {
            self.delete(topic, out);
        }
    }

    fn configure(&mut self, resource: Resource, changes: PropertyChanges, out: &mut Vec<Change>) {
        self.configs.alter(resource, &changes);
        out.push(Change::Configured { resource, changes });
    }

    fn create(&mut self, topic: Topic, out: &mut Vec<Change>) {
        if self.deleted.remove(&topic) {
            self.assignments.retain(|partition, _| partition.topic != topic);
            out.push(Change::TopicRecreated(topic));
        }
    }

    fn delete(&mut self, topic: Topic, out: &mut Vec<Change>) {
        if self.deleted.insert(topic) {
            self.eligible.retain(|partition, _| partition.topic != topic);
            self.new_logs.insert(topic, ChunkedSet::new());
            out.push(Change::TopicDeleted(topic));
        }
    }

    fn assign(&mut self, partition: TopicPartition, now: Assignment, is_new_topic: bool, out: &mut Vec<Change>) {
        match self.assignments.insert(partition, now.clone()) {
            None if !is_new_topic => out.push(Change::PartitionAdded(partition)),
            Some(before) if before != now => {
                out.push(Change::Reassigned { partition, stage: stage(&before, &now), before, now });
            }
            _ => {}
        }
    }
}

fn stage(before: &Assignment, now: &Assignment) -> Stage {
    let set = |ids: &[BrokerId]| ids.iter().copied().collect::<ChunkedSet<_>>();
    match now.is_moving() {
        true => Stage::Started,
        false if before.is_moving() && set(&now.replicas) == set(&before.original()) => Stage::Cancelled,
        false => Stage::Completed,
    }
}

/// Returns the properties that are set on exactly this resource.
pub(super) fn properties(configs: &DynamicConfigs, resource: Resource) -> Option<&Properties> {
    configs.iter().find(|(of, _)| *of == resource).map(|(_, properties)| properties)
}

/// Returns the changes that turn `old` into `new`.
pub(super) fn difference(old: Option<&Properties>, new: Option<&Properties>) -> PropertyChanges {
    let value = |of: Option<&Properties>, name: &String| of.and_then(|it| it.get(name)).cloned();
    let names = old.into_iter().chain(new).flat_map(Properties::keys);
    names.filter(|name| value(old, name) != value(new, name)).map(|name| (name.clone(), value(new, name))).collect()
}

#[test]
fn a_return_to_the_original_replicas_is_a_cancellation() {
    let ids = |ids: &[i32]| ids.iter().copied().map(BrokerId).collect::<Vec<_>>();
    let settled = |to: &[i32]| Assignment::settled(ids(to));
    let moving = Assignment::moving(&ids(&[1, 2]), &ids(&[3, 2]));
    assert_eq!(stage(&settled(&[1, 2]), &moving), Stage::Started);
    assert_eq!(stage(&moving, &settled(&[3, 2])), Stage::Completed);
    assert_eq!(stage(&moving, &settled(&[2, 1])), Stage::Cancelled);
    assert_eq!(stage(&settled(&[1, 2]), &settled(&[2, 1])), Stage::Completed, "a new order needs no move");
}
