//! Applies committed records of the KRaft metadata log to the store view.

use std::sync::Arc;

use faultline_types::id::BrokerId;
use faultline_types::kafka::kraft::records::Record;

use super::{EligibleLeaders, StoreChange, StoreEvent, StoreView};
use crate::config::Roster;

/// Read position in the metadata log. Every incarnation of every controller reports each record; only the first report
/// counts.
#[derive(Clone, Debug, Default)]
pub(super) struct Read {
    next_offset: u64,
    /// Brokers in controlled shutdown, whose fencing is not a session expiry.
    leaving: Vec<BrokerId>,
}

impl StoreView {
    /// Applies a batch appended in `epoch`, unless it was already applied, and pushes the resulting events to `out`.
    pub(crate) fn apply_records(
        &mut self,
        base_offset: u64,
        epoch: i32,
        records: &[Record],
        roster: &Roster,
        out: &mut Vec<StoreEvent>,
    ) {
        if base_offset < self.read.next_offset {
            return;
        }
        self.read.next_offset = base_offset + records.len() as u64;
        for (at, record) in (base_offset..).zip(records) {
            self.apply_record(at, epoch, record, roster, out);
        }
    }

    /// Rewinds to `end` after the quorum lost committed records, which others will replace.
    pub(crate) fn rewind_to(&mut self, end: u64) {
        self.read.next_offset = self.read.next_offset.min(end);
    }

    fn apply_record(&mut self, at: u64, epoch: i32, record: &Record, roster: &Roster, out: &mut Vec<StoreEvent>) {
        match record {
            Record::LeaderChange { leader } => {
                self.take(at, StoreChange::Controller(Some(*leader)), roster, out);
                self.take(at, StoreChange::ControllerEpoch(epoch), roster, out);
            }
            Record::RegisterBroker { broker, broker_epoch, fenced, .. } => {
                self.read.leaving.retain(|leaving| leaving != broker);
                self.admit(at, (*broker, *broker_epoch), !fenced, roster, out);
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
                self.admit(at, (*broker, *broker_epoch), !fenced, roster, out);
            }
            Record::Partition { partition, replicas, state } => {
                let partitions = vec![(partition.partition, Arc::clone(replicas))];
                self.take(at, StoreChange::Topic { topic: partition.topic, partitions }, roster, out);
                let (partition, state, reserve) = (*partition, state.as_ref().clone(), EligibleLeaders::default());
                self.take(at, StoreChange::Partition { partition, state, reserve }, roster, out);
            }
            Record::PartitionChange { partition, state, eligible, last_known_leader }
            | Record::Reassignment { partition, state, eligible, last_known_leader, .. } => {
                let reserve = EligibleLeaders { eligible: eligible.to_vec(), last_known_leader: *last_known_leader };
                let (partition, state) = (*partition, state.as_ref().clone());
                self.take(at, StoreChange::Partition { partition, state, reserve }, roster, out);
            }
            Record::ProducerIds { .. } => self.take(at, StoreChange::ProducerIds, roster, out),
            Record::NoOp
            | Record::Topic(_)
            | Record::Voters(_)
            | Record::OfflineReplicas { .. }
            | Record::Config { .. }
            | Record::ClearEligible { .. }
            | Record::TopicId { .. }
            | Record::RemoveTopic(_)
            | Record::UnregisterBroker(_)
            | Record::SupportedVersion { .. }
            | Record::MetadataVersion(_) => {}
        }
    }

    /// Fences or unfences a broker. The invariants treat a fenced broker as unregistered.
    fn admit(
        &mut self,
        at: u64,
        (broker, broker_epoch): (BrokerId, i64),
        admitted: bool,
        roster: &Roster,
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
