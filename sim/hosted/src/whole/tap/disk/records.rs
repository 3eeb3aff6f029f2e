//! The contents of record batches: the workloads' ids and keys, markers, and the records of the coordinators.
//!
//! The coordinators' layouts are those of `OffsetCommitKey`, `OffsetCommitValue`, `TransactionLogKey` and
//! `TransactionLogValue` in Kafka's source.

use std::sync::Arc;

use faultline_gateway::codec::log::LogBatch;
use faultline_types::application::Blob;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{Group, ProducerId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::group::messages::{CoordinatorRecord, Position};
use faultline_types::kafka::transaction::{Outcome, ProducerEpoch, TransactionalId, TxnPart, TxnRecord, TxnState};
use faultline_types::time::{Instant, Span};

use crate::whole::tap::fields::Fields;

/// The wall clock at the start of a run, in milliseconds since 1970.
const RUN_START_MS: i64 = 1_767_225_600_000;
/// The upper bits of the ids that stand for the coordinators' records. No producer has them.
const COORDINATOR_IDS: u64 = ValueId::marker(0).0 - (1 << ValueId::PRODUCER_SHIFT);

/// The last version of a key in `__consumer_offsets` that names an offset. The later ones are about groups.
const LAST_OFFSET_KEY: i16 = 1;
/// The versions of `GroupMetadataKey` and `ConsumerGroupMetadataKey`.
const GROUP_KEYS: [i16; 2] = [2, 3];

/// The decoded records of a batch.
#[derive(Debug, Default)]
pub(in crate::whole::tap) struct Contents {
    /// The offset, the id and the key of each record.
    pub(in crate::whole::tap) records: Vec<(u64, ValueId, Key)>,
    pub(in crate::whole::tap) part: Option<TxnPart>,
    /// The committed offsets, the tombstones of offsets and groups, and the states of transactions.
    pub(in crate::whole::tap) coordinated: Vec<CoordinatorRecord>,
}

impl Contents {
    /// Decodes a batch of a topic; `None` if it has an unknown format.
    pub(in crate::whole::tap) fn of(batch: &LogBatch<'_>, topic: Topic) -> Option<Self> {
        let mut contents = Self { part: batch.transaction.map(|_| TxnPart::Data), ..Self::default() };
        let mut has_group_state = false;
        contents.records = batch.map_with_offsets(|offset, fields| {
            // The checksum would do, but compaction changes it.
            let digest = || Fingerprint::of(&(offset, batch.leader_epoch, fields)) % (1 << ValueId::PRODUCER_SHIFT);
            let (key, value) = (fields[0], fields[1]);
            if batch.is_control() {
                contents.part = Some(marker(key, value)?);
                return Some((offset, ValueId::marker(digest()), Key::UNIQUE));
            }
            match topic {
                Topic::CONSUMER_OFFSETS if Fields::new(key, false).short()? > LAST_OFFSET_KEY => {
                    has_group_state |= !value.is_empty();
                    group_tombstone(key, value, &mut contents.coordinated)?;
                }
                Topic::CONSUMER_OFFSETS => committed_offset(key, value, &mut contents.coordinated)?,
                Topic::TRANSACTION_STATE => transaction_state(key, value, &mut contents.coordinated)?,
                _ => {
                    // `Payload.java` has the layout. A tombstone's id is in its header.
                    let id = number(if value.is_empty() { fields.last()? } else { value })?;
                    let key = number(key).map_or(Key::NULL, |key| Key::new(key, value.is_empty()));
                    return Some((offset, ValueId(id), key));
                }
            }
            Some((offset, ValueId(COORDINATOR_IDS | digest()), Key::UNIQUE))
        })?;

        // A group that changes its protocol lives on, and its new records are in the batch of its tombstone.
        if has_group_state {
            contents.coordinated.retain(|record| !matches!(record, CoordinatorRecord::GroupTombstone(_)));
        }
        Some(contents)
    }
}

fn number(bytes: &[u8]) -> Option<u64> {
    bytes.first_chunk().copied().map(u64::from_be_bytes)
}

/// Decodes an `EndTxnMarker` and its `ControlRecordType`.
fn marker(key: &[u8], value: &[u8]) -> Option<TxnPart> {
    let outcome = match key {
        [0, 0, 0, 0] => Outcome::Abort,
        [0, 0, 0, 1] => Outcome::Commit,
        _ => return None,
    };
    Some(TxnPart::Marker { outcome, coordinator_epoch: Fields::new(value.get(2..)?, false).int()? })
}

/// Adds a record about a group if it deletes the group's metadata.
fn group_tombstone(key: &[u8], value: &[u8], out: &mut Vec<CoordinatorRecord>) -> Option<()> {
    let mut key = Fields::new(key, false);
    if GROUP_KEYS.contains(&key.short()?) && value.is_empty() {
        out.push(CoordinatorRecord::GroupTombstone(Group(key.string()?.into())));
    }
    Some(())
}

/// Adds a record about an offset if that is in one of the run's topics.
fn committed_offset(key: &[u8], value: &[u8], out: &mut Vec<CoordinatorRecord>) -> Option<()> {
    let mut key = Fields::new(key, false);
    key.short()?;
    let group = Group(key.string()?.into());
    let Some(topic) = Topic::parse(key.string()?) else { return Some(()) };
    let partition = TopicPartition { topic, partition: key.int()?.try_into().ok()? };
    if value.is_empty() {
        out.push(CoordinatorRecord::OffsetTombstone { group, partition });
        return Some(());
    }

    let mut value = Fields::new(value, false);
    value.short().filter(|version| *version <= 4)?;
    let position = Position { offset: value.long()?.try_into().ok()?, leader_epoch: None, metadata: Blob::default() };
    out.push(CoordinatorRecord::Offset { group, partition, position });
    Some(())
}

/// Adds a record of `__transaction_state`, unless its id has expired.
fn transaction_state(key: &[u8], value: &[u8], out: &mut Vec<CoordinatorRecord>) -> Option<()> {
    let mut key = Fields::new(key, false);
    key.short().filter(|version| *version == 0)?;
    let id = TransactionalId(key.string()?.into());
    let mut fields = match value {
        [] => return Some(()),
        [0, version @ 0..=1, rest @ ..] => Fields::new(rest, *version == 1),
        _ => return None,
    };

    let producer_id = |fields: &mut Fields<'_>| fields.long()?.try_into().ok().map(ProducerId);
    let producer = ProducerEpoch { id: producer_id(&mut fields)?, epoch: fields.short()?.cast_unsigned() };
    let timeout = Span::from_ms(fields.int()?.try_into().ok()?);
    let state = match fields.byte()? {
        0 => TxnState::Empty,
        1 => TxnState::Ongoing,
        2 => TxnState::Prepare(Outcome::Commit),
        3 => TxnState::Prepare(Outcome::Abort),
        4 => TxnState::Complete(Outcome::Commit),
        5 => TxnState::Complete(Outcome::Abort),
        _ => return None,
    };
    let mut partitions = Vec::new();
    for (topic, indexes) in fields.structures(|it| Some((Topic::parse(it.string()?), it.array(Fields::int)?)))? {
        if let Some(topic) = topic {
            partitions.extend(indexes.iter().map(|index| TopicPartition { topic, partition: *index as u16 }));
        }
    }
    partitions.sort_unstable();

    let _updated = fields.long()?;
    let started = Instant::ZERO + Span::from_ms((fields.long()? - RUN_START_MS).try_into().unwrap_or(0));
    let mut tags = fields.tags()?;
    let [previous_id, next_id] = [0, 1].map(|tag| tags.get_mut(&tag).and_then(producer_id));
    let is_bumped = tags.get_mut(&2).and_then(Fields::short) >= Some(2);
    let partitions = partitions.into();
    let record = TxnRecord { id, producer, next_id, previous_id, timeout, state, partitions, started, is_bumped };
    out.push(CoordinatorRecord::Transaction(Arc::new(record)));
    Some(())
}

#[test]
fn a_newer_version_of_a_transactions_state_is_not_guessed() {
    let key = [0, 0, 0, 1, b't'];
    let partitions = [&[2, 8][..], b"topic-3", &[2, 0, 0, 0, 5, 0]].concat();
    let rest = [&7_i64.to_be_bytes()[..], &[0, 4, 0, 0, 0, 9, 3], &partitions, &[0; 16], &[1, 2, 2, 0, 2]].concat();
    let mut out = Vec::new();
    assert_eq!(transaction_state(&key, &[&[0, 2], &rest[..]].concat(), &mut out), None);

    transaction_state(&key, &[&[0, 1], &rest[..]].concat(), &mut out).unwrap();
    let [CoordinatorRecord::Transaction(record)] = &out[..] else { panic!("{out:?}") };
    assert_eq!((record.state, record.producer.epoch, record.is_bumped), (TxnState::Prepare(Outcome::Abort), 4, true));
    assert_eq!(record.partitions[..], [TopicPartition { topic: Topic(3), partition: 5 }]);
}
