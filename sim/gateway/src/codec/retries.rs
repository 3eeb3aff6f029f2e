//! Gives each record an id, and a retried record the id that it had before. Without this, every retry would look like
//! one failed send and one new record, and duplicates would go unnoticed.
//!
//! An idempotent batch is a retry if its producer id, epoch, sequence and records repeat. Any other record is one if
//! the same client has an unacknowledged record with the same content for the partition. Records are compared one by
//! one, because librdkafka regroups them. A record that is sent again in another transaction is a new record.
//!
//! KafkaJS retries while its first request is still open, on the same connection, with a new timestamp and perhaps to
//! another partition. Only the content identifies such a retry, so it is recognised only if the client's records differ.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::RangeInclusive;
use std::sync::Arc;

use faultline_types::application::Socket;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{ClusterId, ProducerId, Topic, TopicPartition, ValueId};
use faultline_types::time::{Instant, Span};

use super::Caller;
use super::batch::{Batch, Record};

/// Number of batches per producer and partition that a leader recognises as duplicates (KIP-98).
const DUPLICATE_WINDOW: usize = 5;
/// Time after which a client is taken to have given up on a record. librdkafka's default is 5 minutes.
const RETRY_LIFETIME: Span = Span::from_secs(15 * 60);
/// Time without a response after which a client may have given up on a request.
const OVERDUE: Span = Span::from_secs(1);
/// Fewest and most records of a client and topic that are compared to find out whether they differ.
const SAMPLE_SIZE: RangeInclusive<usize> = 8..=256;

/// A batch with the ids of its records.
#[derive(Clone, Debug)]
pub(super) struct Attempt {
    /// The client's index.
    pub(super) client: u16,
    socket: Socket,
    pub(super) partition: TopicPartition,
    pub(super) batch: Batch,
    pub(super) values: Arc<[ValueId]>,
}

#[derive(Debug, Default)]
pub(super) struct Retries {
    last: u64,
    recent: BTreeMap<(ProducerId, TopicPartition), VecDeque<Attempt>>,
    /// By client and partition: the records whose last attempt failed, and the time of the latest failure.
    failed: BTreeMap<(u16, TopicPartition), (Records, Instant)>,
    /// Unanswered attempts without idempotence.
    open: BTreeMap<(u16, TopicPartition, Socket), Open>,
    samples: BTreeMap<(u16, Topic), Sample>,
}

/// The first records of a client and topic that were acknowledged without delay.
#[derive(Debug, Default)]
struct Sample {
    contents: BTreeMap<u64, ValueId>,
    has_repeat: bool,
}

impl Sample {
    fn add(&mut self, attempt: &Attempt) {
        let room = SAMPLE_SIZE.end() - self.contents.len();
        if room > 0 && !self.has_repeat {
            for (hash, value) in hashes(&attempt.batch, false).into_iter().zip(attempt.values.iter()).take(room) {
                self.has_repeat |= self.contents.entry(hash).or_insert(*value) != value;
            }
        }
    }

    fn is_distinct(&self) -> bool {
        !self.has_repeat && SAMPLE_SIZE.contains(&self.contents.len())
    }
}

/// Record ids by hash.
#[derive(Debug, Default)]
struct Records(BTreeMap<u64, VecDeque<ValueId>>);

/// The unanswered attempts for one partition on one connection.
#[derive(Debug, Default)]
struct Open {
    /// The records of the oldest attempts, unless they have been retried. They are hashed only if there may be a retry.
    overdue: Records,
    /// Whether those hashes leave out the timestamps.
    is_distinct: bool,
    /// The other attempts, with their times.
    recent: VecDeque<(Instant, Attempt)>,
}

impl Retries {
    /// Numbers records so that [`ValueId::home`] is `cluster`, because mirrors carry the ids to other clusters.
    pub(super) fn in_cluster(cluster: ClusterId) -> Self {
        Self { last: u64::from(cluster.0) << (ValueId::PRODUCER_SHIFT + ValueId::BITS_OF_CLUSTER), ..Self::default() }
    }

    /// Returns the batch with the ids of its records.
    pub(super) fn identify(
        &mut self,
        caller: Caller,
        partition: TopicPartition,
        batch: Batch,
        now: Instant,
    ) -> Attempt {
        let Caller { client, socket, .. } = caller;
        let earlier = self.claim(caller, partition, &batch, now);
        let recent = batch.producer.map(|mark| self.recent.entry((mark.id, partition)).or_default());
        if let Some(known) = recent.iter().flat_map(|it| it.iter()).find(|known| is_same(&known.batch, &batch)) {
            return Attempt { client, socket, partition, batch, values: Arc::clone(&known.values) };
        }
        let mut new_id = || {
            self.last += 1;
            ValueId(self.last)
        };
        let values = earlier.into_iter().map(|value| value.unwrap_or_else(&mut new_id)).collect();
        let attempt = Attempt { client, socket, partition, batch, values };
        if let Some(recent) = recent {
            // Batches that were rejected do not move the leader's window, so keep more than it does.
            recent.truncate(4 * DUPLICATE_WINDOW);
            recent.push_front(attempt.clone());
        }
        attempt
    }

    fn is_distinct(&self, client: u16, topic: Topic) -> bool {
        self.samples.get(&(client, topic)).is_some_and(Sample::is_distinct)
    }

    /// Returns the id of each record that the client has sent before without an acknowledgement.
    fn claim(
        &mut self,
        caller: Caller,
        partition: TopicPartition,
        batch: &Batch,
        now: Instant,
    ) -> Vec<Option<ValueId>> {
        let Caller { client, socket, .. } = caller;
        let mut earlier = vec![None; batch.records];
        if batch.is_transactional {
            return earlier;
        }
        let is_idempotent = batch.producer.is_some();
        let [first, last] = match !is_idempotent && self.is_distinct(client, partition.topic) {
            true => [0, u16::MAX].map(|number| TopicPartition { partition: number, ..partition }),
            false => [partition; 2],
        };
        let partitions = (client, first)..=(client, last);
        let is_over = |(records, latest): &(Records, Instant)| records.0.is_empty() || now - *latest > RETRY_LIFETIME;
        self.failed.extract_if(partitions.clone(), |_, failed| is_over(failed)).for_each(drop);
        for (_, (failed, _)) in self.failed.range_mut(partitions) {
            failed.claim(&mut earlier, &hashes(batch, true));
            if !is_idempotent {
                failed.claim(&mut earlier, &hashes(batch, false));
            }
        }
        let connections = self.open.range_mut((client, first, Socket(0))..=(client, last, Socket(u64::MAX)));
        for (_, open) in connections.filter(|(key, open)| !is_idempotent && (key.2 != socket || open.is_distinct)) {
            while let Some((_, attempt)) = open.recent.pop_front_if(|(since, _)| now - *since >= OVERDUE) {
                let hashes = hashes(&attempt.batch, !open.is_distinct);
                open.overdue.extend(hashes.into_iter().zip(attempt.values.iter().copied()));
            }
            if !open.overdue.0.is_empty() {
                open.overdue.claim(&mut earlier, &hashes(batch, !open.is_distinct));
            }
        }
        earlier
    }

    /// Notes that a producer has finished sending the records of its transaction.
    pub(super) fn on_transaction_end(&mut self, producer: ProducerId) {
        let first = TopicPartition { topic: Topic(0), partition: 0 };
        let last = TopicPartition { topic: Topic(u16::MAX), partition: u16::MAX };
        self.recent.extract_if((producer, first)..=(producer, last), |_, _| true).for_each(drop);
    }

    /// Notes that an attempt awaits a response.
    pub(super) fn on_sent(&mut self, attempt: &Attempt, now: Instant) {
        if attempt.batch.producer.is_none() {
            let is_distinct = self.is_distinct(attempt.client, attempt.partition.topic);
            let open = self
                .open
                .entry((attempt.client, attempt.partition, attempt.socket))
                .or_insert_with(|| Open { is_distinct, ..Open::default() });
            open.recent.push_back((now, attempt.clone()));
        }
    }

    /// Notes the end of an attempt. If it got an error or no response, the client may send its records again.
    pub(super) fn on_ended(&mut self, attempt: &Attempt, has_failed: bool, now: Instant) {
        let Attempt { client, socket, partition, batch, values } = attempt;
        let mut retried = BTreeSet::new();
        if batch.producer.is_none() {
            let key = (*client, *partition, *socket);
            let open = self.open.entry(key).or_default();
            if let Some((since, _)) = open.recent.pop_front_if(|(_, oldest)| Arc::ptr_eq(&oldest.values, values)) {
                if !has_failed && now - since < OVERDUE {
                    self.samples.entry((*client, partition.topic)).or_default().add(attempt);
                }
            } else {
                let records = hashes(batch, !open.is_distinct).into_iter().zip(values.iter().copied());
                retried.extend(
                    records.filter(|(hash, value)| open.overdue.take(*hash, Some(*value)).is_none()).map(|it| it.1),
                );
            }
            if open.recent.is_empty() && open.overdue.0.is_empty() {
                self.open.remove(&key);
            }
        }
        if has_failed && !batch.is_transactional {
            // If the client's records are all alike, its next ones would pass for retries and hide those that it drops.
            let repeats = self.samples.get(&(*client, partition.topic)).is_some_and(|sample| sample.has_repeat);
            let (failed, latest) = self.failed.entry((*client, *partition)).or_default();
            *latest = now;
            let records = hashes(batch, batch.producer.is_some() || repeats).into_iter().zip(values.iter().copied());
            failed.extend(records.filter(|(_, value)| !retried.contains(value)));
        }
    }
}

impl Records {
    fn extend(&mut self, records: impl Iterator<Item = (u64, ValueId)>) {
        records.for_each(|(hash, value)| self.0.entry(hash).or_default().push_back(value));
    }

    /// Removes the oldest record with this hash. If `wanted` is set, that record must have this id.
    fn take(&mut self, hash: u64, wanted: Option<ValueId>) -> Option<ValueId> {
        let values = self.0.get_mut(&hash)?;
        let value = values.pop_front_if(|value| wanted.is_none_or(|wanted| *value == wanted));
        if values.is_empty() {
            self.0.remove(&hash);
        }
        value
    }

    /// Fills the gaps in `ids` with the records that have the corresponding `hashes`.
    fn claim(&mut self, ids: &mut [Option<ValueId>], hashes: &[u64]) {
        ids.iter_mut().zip(hashes).filter(|(id, _)| id.is_none()).for_each(|(id, hash)| *id = self.take(*hash, None));
    }
}

/// Returns whether an idempotent batch repeats another. KafkaJS gives a retry new timestamps.
fn is_same(known: &Batch, batch: &Batch) -> bool {
    let contents = |batch: &Batch| batch.map_records(|record| Fingerprint::of(&record.content));
    (known.producer, known.records) == (batch.producer, batch.records)
        && (known.crc == batch.crc || contents(known) == contents(batch))
}

/// Hashes each record; nothing if the batch cannot be decompressed. An idempotent producer's timestamps must count:
/// mistaking its new record for a retry would report a duplicate that violates an invariant.
fn hashes(batch: &Batch, with_timestamp: bool) -> Vec<u64> {
    let hash = |record: Record<'_>| Fingerprint::of(&(record.content, with_timestamp.then_some(record.timestamp)));
    batch.map_records(hash).unwrap_or_default()
}
