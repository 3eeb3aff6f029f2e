//! Applies committed records of the KRaft metadata log to the store view.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::assignment::{Assignment, except};
use faultline_types::kafka::dynamic_config::{Properties, Resource};
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::protocol::LeaderAndIsr;

use super::{EligibleLeaders, StoreChange, StoreEvent, StoreView};
use crate::config::Roster;

/// Read position in the metadata log. Every incarnation of every controller reports each record; only the first report
/// counts.
#[derive(Clone, Debug, Default)]
pub(super) struct Read {
    next_offset: u64,
    /// Brokers in controlled shutdown, whose fencing is not a session expiry.
    leaving: Vec<BrokerId>,
    /// Partitions whose current partition epoch was derived from a `ClearEligible` record.
    derived: Vec<TopicPartition>,
    /// Replicas in failed log directories, until their broker registers again.
    offline: Vec<(BrokerId, TopicPartition)>,
    /// The finalised `metadata.version`, once an operator has set one.
    pub(super) level: Option<MetadataVersion>,
    /// The registered brokers, fenced or not, with the highest level that each supports. `None` means the level that
    /// the cluster was formatted with.
    supported: ChunkedMap<BrokerId, Option<MetadataVersion>>,
}

impl StoreView {
    /// Applies a batch appended in `epoch`, unless it was already applied, and pushes the resulting events to `out`.
    pub(crate) fn apply_records(
        &mut self,
        base_offset: u64,
        epoch: i32,
        records: &[Record],
        roster: &mut Arc<Roster>,
        out: &mut Vec<StoreEvent>,
    ) {
        if base_offset < self.read.next_offset {
            return;
        }
        self.read.next_offset = base_offset + records.len() as u64;
        for (at, record) in (base_offset..).zip(records) {
            if let Record::Topic(topic) = *record {
                let id = records.iter().find_map(|other| match other {
                    Record::TopicId { topic: of, id } if *of == topic => Some(*id),
                    _ => None,
                });
                self.take(at, StoreChange::Topic { topic, id: id.or(Some(TopicId::FIRST)) }, roster, out);
            }
            self.apply_record(at, epoch, record, roster, out);
        }
        self.topics.on_committed();
    }

    /// Iterates over the brokers that are registered in KRaft mode, with the highest `metadata.version` of each. `None`
    /// means the level that the cluster was formatted with.
    pub(crate) fn supported_versions(&self) -> impl Iterator<Item = (BrokerId, Option<MetadataVersion>)> {
        self.read.supported.iter().map(|(broker, version)| (*broker, *version))
    }

    /// Returns whether the KRaft controllers know a replica to be in a failed log directory.
    pub(crate) fn is_in_failed_dir(&self, broker: BrokerId, partition: TopicPartition) -> bool {
        self.read.offline.contains(&(broker, partition))
    }

    /// Forgets the metadata log of a quorum that has been removed.
    pub(crate) fn forget_log(&mut self) {
        self.read = Read::default();
    }

    /// Rewinds to `end` after the quorum lost committed records, which others will replace.
    pub(crate) fn rewind_to(&mut self, end: u64) {
        self.read.next_offset = self.read.next_offset.min(end);
    }

    /// Returns the states that each reader derives from a `ClearEligible` record (`TopicDelta.maybeClearElr`).
    fn states_without_eligible(&self, topic: Option<Topic>, roster: &Roster) -> Vec<(TopicPartition, LeaderAndIsr)> {
        let mut states = Vec::new();
        for (index, reserve) in self.reserves.iter().enumerate() {
            let name = roster.name(index);
            let has_any = !reserve.eligible.is_empty() || reserve.last_known_leader.is_some();
            if has_any
                && topic.is_none_or(|topic| name.topic == topic)
                && let Some(state) = self.partition(index)
            {
                states.push((name, LeaderAndIsr { partition_epoch: state.partition_epoch + 1, ..state.clone() }));
            }
        }
        states
    }

    /// Returns whether a change only spells a derived state out, as the modelled controller does.
    fn repeats_derived_state(&mut self, partition: TopicPartition, state: &LeaderAndIsr, roster: &Roster) -> bool {
        let Some(position) = self.read.derived.iter().position(|known| *known == partition) else { return false };
        self.read.derived.swap_remove(position);
        roster.partition(partition).and_then(|index| self.partition(index)) == Some(state)
    }

    fn apply_record(
        &mut self,
        at: u64,
        epoch: i32,
        record: &Record,
        roster: &mut Arc<Roster>,
        out: &mut Vec<StoreEvent>,
    ) {
        match record {
            Record::LeaderChange { leader } => {
                self.take(at, StoreChange::Controller(Some(*leader)), roster, out);
                self.take(at, StoreChange::ControllerEpoch(epoch), roster, out);
            }
            Record::RegisterBroker { broker, broker_epoch, fenced, .. } => {
                self.read.leaving.retain(|leaving| leaving != broker);
                self.read.offline.retain(|(owner, _)| owner != broker);
                self.read.supported.insert(*broker, None);
                out.extend(self.read.level.map(|_| StoreEvent::MetadataVersion));
                self.admit(at, *broker, *broker_epoch, !fenced, roster, out);
            }
            Record::BrokerChange { broker, broker_epoch, fenced, shutting_down } => {
                if *shutting_down {
                    self.read.leaving.push(*broker);
                }
                let Some(fenced) = fenced else { return };
                let is_listed = roster.broker_number(*broker).is_some_and(|it| self.broker_epoch(it).is_some());
                if *fenced && is_listed && !self.read.leaving.contains(broker) {
                    self.summary.sessions_expired += 1;
                    out.push(StoreEvent::BrokerSessionExpired);
                }
                self.admit(at, *broker, *broker_epoch, !fenced, roster, out);
            }
            Record::Partition { partition, replicas, state } => {
                let assignment = Assignment::settled(Arc::clone(replicas));
                self.take(at, StoreChange::Assignment { partition: *partition, assignment }, roster, out);
                let partition = *partition;
                let state = state.as_ref().clone();
                let reserve = EligibleLeaders::default();
                self.take(at, StoreChange::Partition { partition, state, reserve }, roster, out);
            }
            Record::PartitionChange { partition, state, eligible, last_known_leader }
            | Record::Reassignment { partition, state, eligible, last_known_leader, .. } => {
                let reserve = EligibleLeaders { eligible: eligible.to_vec(), last_known_leader: *last_known_leader };
                let partition = *partition;
                let state = state.as_ref().clone();
                if self.repeats_derived_state(partition, &state, roster) {
                    return;
                }
                let mut completes = false;
                if let Record::Reassignment { assignment, .. } = record {
                    let moving = roster.partition(partition).and_then(|index| self.assignment(index));
                    completes = moving.is_some_and(|it| it.is_moving() && it.target() == assignment.replicas);
                    let assignment = Assignment::clone(assignment);
                    let events = out.len();
                    self.take(at, StoreChange::Assignment { partition, assignment }, roster, out);
                    if let [StoreEvent::Reassigned { isrs: [_, after], .. }] = &mut out[events..] {
                        *after = Arc::clone(&state.isr);
                    }
                }
                let events = out.len();
                self.take(at, StoreChange::Partition { partition, state, reserve }, roster, out);
                if completes {
                    out[events..].iter_mut().for_each(include_expansion);
                }
            }
            Record::ProducerIds { .. } => self.take(at, StoreChange::ProducerIds, roster, out),
            Record::Config { resource, changes } => {
                Arc::make_mut(&mut self.configs).alter(*resource, changes);
                out.push(StoreEvent::Configs);
            }
            Record::ClearEligible { topic } => {
                let changes = self.states_without_eligible(*topic, roster);
                self.clear_eligible(*topic, roster);
                for (partition, state) in changes {
                    self.read.derived.push(partition);
                    self.take(
                        at,
                        StoreChange::Partition { partition, state, reserve: EligibleLeaders::default() },
                        roster,
                        out,
                    );
                }
            }
            Record::RemoveTopic(topic) => {
                self.read.offline.retain(|(_, partition)| partition.topic != *topic);
                Arc::make_mut(&mut self.configs).replace(Resource::Topic(*topic), Properties::new());
                self.take(at, StoreChange::TopicDeleted(*topic), roster, out);
            }
            Record::UnregisterBroker(broker) => {
                self.read.supported.remove(broker);
                self.take(at, StoreChange::Unregistered(*broker), roster, out);
            }
            Record::SupportedVersion { broker, supported } => _ = self.read.supported.insert(*broker, Some(*supported)),
            Record::MetadataVersion(level) => {
                self.read.level = Some(*level);
                out.push(StoreEvent::MetadataVersion);
            }
            Record::OfflineReplicas { broker, partitions } => {
                self.read.offline.extend(partitions.iter().map(|partition| (*broker, *partition)));
            }
            Record::NoOp
            | Record::Topic(_)
            | Record::TopicId { .. }
            | Record::Voters(_)
            | Record::Migration(_)
            | Record::ZkBroker(_)
            | Record::RegisterController(_)
            | Record::BeginTransaction
            | Record::AbortTransaction => {}
        }
    }

    /// Fences or unfences a broker. The invariants treat a fenced broker as unregistered.
    fn admit(
        &mut self,
        at: u64,
        broker: BrokerId,
        broker_epoch: i64,
        admitted: bool,
        roster: &mut Arc<Roster>,
        out: &mut Vec<StoreEvent>,
    ) {
        if admitted {
            // The broker epoch is the offset of the broker's earlier registration record.
            self.take(broker_epoch as u64, StoreChange::Registered(broker), roster, out);
        } else {
            self.take(at, StoreChange::Unregistered(broker), roster, out);
        }
        self.newest = self.newest.max(at);
    }
}

/// Accounts for a record that completes a reassignment. It combines the leader's request to add one replica to the ISR
/// with the removal of the old replicas, which starts a new leader epoch and may elect the added replica.
fn include_expansion(event: &mut StoreEvent) {
    if let StoreEvent::PartitionState { before: Some(before), now, .. } = event
        && let [joined] = *except(&now.isr, &before.isr)
        && before.leader.is_some()
        && !now.recovering
    {
        before.isr = before.isr.iter().copied().chain([joined]).collect();
    }
}
