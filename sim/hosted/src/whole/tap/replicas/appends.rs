//! The batches that a replica writes to its segments.

use std::sync::Arc;

use faultline_gateway::codec::log::LogBatch;
use faultline_types::fingerprint::IfSet;
use faultline_types::id::{ProcessId, Topic, ValueId};
use faultline_types::kafka::cleanup::events::{CleanupEvent, ExpiredOffsets};
use faultline_types::kafka::group::messages::CoordinatorRecord;
use faultline_types::kafka::protocol::{ProducerMark, RecordBatch};
use faultline_types::kafka::transaction::TxnPart;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{GroupState, Observation};
use faultline_types::ranges::Ranges;

use super::Partition;
use super::replica::Role;
use super::writes::Subject;
use crate::whole::tap::disk::records::Contents;
use crate::whole::tap::seen::Seen;
use crate::whole::tap::store::Store;

impl Partition {
    /// Handles a batch that a broker has appended.
    pub(super) fn on_append(
        &mut self,
        process: ProcessId,
        batch: &LogBatch<'_>,
        contents: Contents,
        store: &Store,
        seen: &mut Seen,
    ) {
        let epoch = batch.leader_epoch;
        let leads = match &self.replica(process).role {
            Role::Unknown | Role::Deposed(_) => true,
            Role::Follower(known) => epoch > *known,
            Role::Leader(term) => epoch > term.epoch,
        };
        if leads {
            self.begin(process, epoch, store, seen);
        }

        // An empty log takes the whole batch that contains its start.
        let replica = self.replica(process);
        if batch.base_offset < replica.log.end() {
            replica.move_end(batch.base_offset, seen);
        }
        // A follower does not get the records that its leader's cleaner has removed.
        let mut gaps = Ranges::default();
        let mut present = contents.records.iter().peekable();
        let mut entries = Vec::new();
        for offset in replica.log.end()..batch.next_offset {
            entries.push(if let Some((_, value, _)) = present.next_if(|(own, ..)| *own == offset) {
                (*value, epoch)
            } else {
                gaps.add(offset, offset + 1);
                self.entry(offset).unwrap_or((ValueId::marker(offset), epoch))
            });
        }

        let replica = self.replica(process);
        // Only a workload's producer numbers its batches.
        let producer = batch.producer.filter(|_| !replica.id.topic.is_internal());
        replica.append(&entries, producer, seen);
        replica.on_compacted(gaps, true, seen);
        if let Some(subject) = subject(batch, &contents) {
            replica.writes.add(subject, epoch, batch.base_offset..batch.next_offset, seen.tick);
        } else if let Some((producer, _)) = batch.transaction {
            replica.writes.on_transactional(producer, batch.base_offset);
        }
        if replica.leader_epoch().is_some() {
            self.on_own_batch(process, batch, contents, store, seen);
        }
    }

    /// Reports the contents of a leader's batch.
    fn on_own_batch(
        &mut self,
        process: ProcessId,
        batch: &LogBatch<'_>,
        contents: Contents,
        store: &Store,
        seen: &mut Seen,
    ) {
        let partition = self.id;
        let values: Arc<[_]> = contents.records.iter().map(|(_, value, _)| *value).collect();
        if store.has_compaction && !partition.topic.is_internal() && !batch.is_control() {
            let keys = contents.records.iter().map(|(.., key)| *key).collect();
            seen.observe(process, CleanupEvent::Keys { partition, values: Arc::clone(&values), keys });
        }

        let mut has_state = false;
        for record in &contents.coordinated {
            match record {
                CoordinatorRecord::Transaction(record) => {
                    has_state = true;
                    // A response may show the high watermark only after the next transaction has begun.
                    let proved = self.states.supersede(record, batch.base_offset, batch.leader_epoch, seen.now);
                    if let Some(offset) = proved {
                        self.update(process, seen, |replica, seen| replica.commit(offset + 1, seen.tick, seen));
                    }
                    self.states.on_appended(batch.base_offset, batch.leader_epoch, record);
                }
                // No workload deletes offsets. The coordinator's reasons are only in its memory.
                CoordinatorRecord::OffsetTombstone { group, partition } => {
                    let (group, retention) = (group.clone(), store.offsets_retention);
                    let (state, offsets) = (GroupState::Empty, vec![(*partition, retention)]);
                    let expired = ExpiredOffsets { group, state, subscribed: Vec::new(), offsets, retention };
                    seen.observe(process, Observation::OffsetsExpired { expired: Box::new(expired) });
                }
                // The deletion of any topic also removes the empty groups that have no offsets.
                CoordinatorRecord::GroupTombstone(group) => {
                    seen.observe(process, Observation::GroupDeleted { group: group.clone() });
                }
                _ => {}
            }
        }

        // A verifier or a service may commit offsets in transactions whose states are not followed. They would seem to hang.
        let is_foreign = partition.topic == Topic::CONSUMER_OFFSETS && !store.has_transactions;
        if has_state || contents.part.is_some() && !is_foreign {
            let base_sequence = batch.producer.map_or(0, |mark| mark.base_sequence);
            let batch = RecordBatch {
                base_offset: batch.base_offset,
                leader_epoch: batch.leader_epoch,
                producer: batch.transaction.map(|(id, epoch)| ProducerMark { id, epoch, base_sequence }),
                values,
                content: (partition.topic.is_internal() && !batch.is_control()).then(|| contents.coordinated.into()),
                size: batch.size as u32,
                timestamp: seen.now,
                transaction: IfSet(contents.part),
            };
            seen.observe(process, TxnEvent::Logged { partition, batch: Arc::new(batch) });
        }
        if self.commits_alone(process, store) {
            let now = seen.tick;
            self.update(process, seen, |replica, seen| replica.commit(batch.next_offset, now, seen));
        }
    }

    /// Returns whether a leader commits its batches at once. It may then never show its high watermark.
    fn commits_alone(&mut self, process: ProcessId, store: &Store) -> bool {
        let Some(stored) = store.partition(self.id) else { return false };
        let replica = self.replica(process);
        let is_alone = stored.latest().isr.len() == 1 && replica.leader_epoch() == Some(stored.latest().leader_epoch);
        // An append does not prove that one replica meets the min ISR, since the leader may not know of the shrink yet.
        let topic = replica.id.topic;
        let has_min_isr = stored.replicas.len() == 1 || topic == Topic::TRANSACTION_STATE && store.min_isr(topic) == 1;
        is_alone && has_min_isr && !replica.followers.values().any(|follower| follower.was_caught_up)
    }
}

/// Returns the subject by which a response names a batch, if it does so.
fn subject(batch: &LogBatch<'_>, contents: &Contents) -> Option<Subject> {
    if let Some((producer, _)) = batch.transaction {
        return matches!(contents.part, Some(TxnPart::Marker { .. })).then_some(Subject::Marker(producer));
    }
    let mut committed = None;
    let mut offsets = Vec::new();
    for record in &contents.coordinated {
        if let CoordinatorRecord::Offset { group, partition, position } = record {
            committed = Some(group.clone());
            offsets.push((*partition, position.offset));
        }
    }
    offsets.sort_unstable();
    Some(Subject::Offsets(committed?, offsets))
}
