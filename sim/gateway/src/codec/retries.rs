//! Gives each record an id, and a retried record the id that it had before. Without this, every retry would look like
//! one failed send and one new record, and duplicates would go unnoticed.
//!
//! An idempotent batch is a retry if its producer id, epoch, sequence and records repeat. Any other record is one if the
//! same client has an unacknowledged record with the same content for the partition. Records are compared one by one,
//! because librdkafka regroups them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{ProducerId, TopicPartition, ValueId};
use faultline_types::time::{Instant, Span};

use super::batch::Batch;

/// Number of batches per producer and partition that a leader recognises as duplicates (KIP-98).
const DUPLICATE_WINDOW: usize = 5;
/// Time after which a client is taken to have given up on a record. librdkafka's default is 5 minutes.
const RETRY_LIFETIME: Span = Span::from_secs(15 * 60);

/// A batch with the ids of its records.
#[derive(Clone, Debug)]
pub(super) struct Attempt {
    /// The client's index.
    pub(super) client: u16,
    pub(super) partition: TopicPartition,
    pub(super) batch: Batch,
    pub(super) values: Arc<[ValueId]>,
}

#[derive(Debug, Default)]
pub(super) struct Retries {
    last: u64,
    recent: BTreeMap<(ProducerId, TopicPartition), VecDeque<Attempt>>,
    failed: BTreeMap<(u16, TopicPartition), Failed>,
}

/// The records of one client and partition whose last attempt failed, by the hash of their content.
#[derive(Debug, Default)]
struct Failed {
    records: BTreeMap<u64, VecDeque<ValueId>>,
    latest: Instant,
}

impl Retries {
    /// Returns the batch with the ids of its records.
    pub(super) fn identify(&mut self, client: u16, partition: TopicPartition, batch: Batch, now: Instant) -> Attempt {
        if self
            .failed
            .get(&(client, partition))
            .is_some_and(|it| it.records.is_empty() || now - it.latest > RETRY_LIFETIME)
        {
            self.failed.remove(&(client, partition));
        }
        let failed = self.failed.get_mut(&(client, partition));
        let earlier: Vec<Option<ValueId>> = match failed.and_then(|failed| Some((failed, hashes(&batch)?))) {
            Some((failed, hashes)) => hashes.into_iter().map(|hash| failed.take(hash)).collect(),
            None => vec![None; batch.records],
        };
        let recent = batch.producer.map(|mark| self.recent.entry((mark.id, partition)).or_default());
        if let Some(known) = recent.iter().flat_map(|it| it.iter()).find(|known| is_same(&known.batch, &batch)) {
            return Attempt { client, partition, batch, values: Arc::clone(&known.values) };
        }
        let mut new_id = || {
            self.last += 1;
            ValueId(self.last)
        };
        let values = earlier.into_iter().map(|value| value.unwrap_or_else(&mut new_id)).collect();
        let attempt = Attempt { client, partition, batch, values };
        if let Some(recent) = recent {
            // Batches that were rejected do not move the leader's window, so keep more than it does.
            recent.truncate(4 * DUPLICATE_WINDOW);
            recent.push_front(attempt.clone());
        }
        attempt
    }

    /// Notes that an attempt got an error or no response, so that the client may send its records again.
    pub(super) fn on_failed(&mut self, attempt: &Attempt, now: Instant) {
        let failed = self.failed.entry((attempt.client, attempt.partition)).or_default();
        failed.latest = now;
        for (hash, value) in hashes(&attempt.batch).into_iter().flatten().zip(attempt.values.iter()) {
            failed.records.entry(hash).or_default().push_back(*value);
        }
    }
}

impl Failed {
    fn take(&mut self, hash: u64) -> Option<ValueId> {
        let values = self.records.get_mut(&hash)?;
        let value = values.pop_front();
        if values.is_empty() {
            self.records.remove(&hash);
        }
        value
    }
}

/// Returns whether an idempotent batch repeats another. KafkaJS gives a retry new timestamps.
fn is_same(known: &Batch, batch: &Batch) -> bool {
    let contents = |batch: &Batch| batch.map_records(|record| Fingerprint::of(&record.content));
    (known.producer, known.records) == (batch.producer, batch.records)
        && (known.crc == batch.crc || contents(known) == contents(batch))
}

/// Hashes each record. An idempotent producer's timestamps count too: mistaking its new record for a retry would report
/// a duplicate that violates an invariant.
fn hashes(batch: &Batch) -> Option<Vec<u64>> {
    batch.map_records(|record| Fingerprint::of(&(record.content, batch.producer.map(|_| record.timestamp))))
}
