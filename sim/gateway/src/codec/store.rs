//! The bytes of the batches that the simulated logs refer to. A batch is freed once retention, compaction or a deletion
//! has removed it from every replica.

use std::collections::BTreeMap;

use faultline_types::id::{ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::observation::{Observation, Observed, ReplicaRole, TruncateReason};
use faultline_types::ranges::Ranges;
use faultline_types::sorted_map::SortedMap;
use faultline_types::time::{Instant, Span};

use super::batch::Batch;
use super::encodings::Encodings;

/// Time after which an unanswered request can no longer reach a broker. Linux retransmits for about 16 minutes.
const REQUEST_LIFETIME: Span = Span::from_secs(20 * 60);

/// First record, last record and number of records. A client may regroup records when it retries them.
type Key = (ValueId, ValueId, usize);

fn key(values: &[ValueId]) -> Key {
    (values.first().copied().unwrap_or_default(), values.last().copied().unwrap_or_default(), values.len())
}

#[derive(Debug, Default)]
pub(super) struct Store {
    partitions: BTreeMap<TopicPartition, Partition>,
    bytes: u64,
    /// Whether the store does not see the logs, so that any batch may be in one.
    keeps_all: bool,
}

#[derive(Debug, Default)]
struct Partition {
    batches: SortedMap<Key, Entry>,
    /// The log start offset of each replica that holds records.
    replicas: BTreeMap<ProcessId, u64>,
    /// The offsets that compaction has removed from each replica, and those whose batches were therefore freed.
    compacted: BTreeMap<ProcessId, Ranges>,
    freed: Ranges,
}

#[derive(Debug, Default)]
struct Entry {
    /// The encodings that the client sent. A retry may have another producer epoch or other timestamps.
    encodings: Encodings,
    /// The highest end offset at which a leader appended it.
    end: Option<u64>,
    /// Whether compaction must not free it: it is at several offsets, or a follower may yet need a tombstone in it.
    is_pinned: bool,
    /// Requests with this batch that may still reach a broker, and the time of the last one.
    in_flight: u32,
    sent: Instant,
}

impl Store {
    /// Creates a store that gets no observations, and never frees a batch.
    pub(super) fn unobserved() -> Self {
        Self { keeps_all: true, ..Self::default() }
    }

    /// Returns the total size of the stored batches.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Stores a batch that is about to be sent to a broker.
    pub(super) fn insert(&mut self, partition: TopicPartition, values: &[ValueId], batch: &Batch, now: Instant) {
        let entry =
            self.partitions.entry(partition).or_default().batches.get_or_insert_with(key(values), Entry::default);
        (entry.in_flight, entry.sent) = (entry.in_flight + 1, now);
        if entry.encodings.insert(batch) {
            self.bytes += batch.size() as u64;
        }
    }

    /// Notes that a broker has answered a request with this batch. Frees the batch if no leader has appended it.
    pub(super) fn on_answered(&mut self, partition: TopicPartition, values: &[ValueId]) {
        let Some(batches) = self.partitions.get_mut(&partition).map(|it| &mut it.batches) else { return };
        let Some(entry) = batches.get_mut(key(values)) else { return };
        entry.in_flight = entry.in_flight.saturating_sub(1);
        if entry.in_flight == 0 && entry.end.is_none() && !self.keeps_all {
            self.bytes -= entry.size();
            batches.remove(key(values));
        }
    }

    /// Returns the bytes of a batch in a log; `None` if they were freed while a response was in flight.
    pub(super) fn get(&self, partition: TopicPartition, stored: &RecordBatch) -> Option<Batch> {
        let encodings = &self.partitions.get(&partition)?.batches.get(key(&stored.values))?.encodings;
        let candidates = encodings.batches().filter(|batch| batch.producer == stored.producer);
        // With LogAppendTime, no encoding has the log's timestamp.
        candidates.max_by_key(|batch| batch.timestamp == stored.timestamp)
    }

    /// Returns whether compaction has freed a batch that was in flight to a consumer or to a new replica.
    pub(super) fn was_compacted(&self, partition: TopicPartition, stored: &RecordBatch) -> bool {
        self.partitions.get(&partition).is_some_and(|it| it.freed.contains(stored.base_offset))
            && !stored.is_marker()
            && self.get(partition, stored).is_none()
    }

    /// Follows the replicas' logs.
    pub(super) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::Append { partition, base_offset, values, role, .. } => {
                let Some(known) = self.partitions.get_mut(partition) else { return };
                known.replicas.entry(seen.process).or_default();
                known.compacted.entry(seen.process).or_default().truncate(*base_offset);
                if let Some(entry) = known.batches.get_mut(key(values)).filter(|_| *role == ReplicaRole::Leader) {
                    entry.is_pinned |= entry.end.is_some();
                    entry.end = entry.end.max(Some(base_offset + values.len() as u64));
                }
            }
            Observation::LogStart { partition, log_start: start }
            | Observation::Truncate { partition, to: start, reason: TruncateReason::Full, .. } => {
                self.release(*partition, seen, Some(*start));
            }
            Observation::Cleanup { event } => self.on_cleanup(seen.process, event),
            Observation::LogDeleted { partition, .. } => self.release(*partition, seen, None),
            _ => {}
        }
    }

    fn on_cleanup(&mut self, replica: ProcessId, event: &CleanupEvent) {
        let Some(Partition { batches, replicas, compacted, freed }) = self.partitions.get_mut(&event.partition())
        else {
            return;
        };
        match event {
            CleanupEvent::Keys { values, keys, .. } if keys.iter().any(|key| key.is_tombstone()) => {
                batches.get_mut(key(values)).into_iter().for_each(|entry| entry.is_pinned = true);
            }
            CleanupEvent::Compacted { removed, .. } => {
                compacted.entry(replica).or_default().add_all(removed);
                batches.retain(|(.., records), entry| {
                    let Some(end) = entry.end.filter(|_| !entry.is_pinned && entry.in_flight == 0) else { return true };
                    let base = end - records as u64;
                    let is_gone =
                        replicas.keys().all(|it| compacted.get(it).is_some_and(|gaps| gaps.next_gap(base) >= end));
                    if is_gone {
                        self.bytes -= entry.size();
                        freed.add(base, end);
                    }
                    !is_gone
                });
            }
            _ => {}
        }
    }

    /// Frees what no replica holds any more, now that one of them starts at `start` or has been deleted.
    fn release(&mut self, partition: TopicPartition, seen: &Observed, start: Option<u64>) {
        let Some(Partition { batches, replicas, .. }) = self.partitions.get_mut(&partition) else { return };
        match start {
            Some(start) => replicas.insert(seen.process, start),
            None => replicas.remove(&seen.process),
        };
        let oldest = replicas.values().copied().min().unwrap_or(u64::MAX);
        batches.retain(|_, entry| {
            let may_arrive = entry.in_flight > 0 && seen.at - entry.sent < REQUEST_LIFETIME;
            let is_needed = may_arrive || entry.end.is_some_and(|end| end > oldest);
            self.bytes -= if is_needed { 0 } else { entry.size() };
            is_needed
        });
    }
}

impl Entry {
    fn size(&self) -> u64 {
        self.encodings.size()
    }
}
