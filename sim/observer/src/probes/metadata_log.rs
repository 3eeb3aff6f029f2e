//! Decodes the records of the KRaft metadata log that concern brokers and the run's topics.
//!
//! The layouts are those of `metadata/src/main/resources/common/metadata` in Kafka's source. Only leading fields and
//! known tags are read, so newer versions of a record still decode.

use std::collections::BTreeMap;

use faultline_bridge::observe::names::Partition;
use faultline_bridge::observe::state::{MetadataRecord, PartitionState};
use faultline_gateway::codec::log::LogBatch;
use faultline_gateway::codec::reader::Reader;
use faultline_types::id::{Topic, TopicPartition};

const REGISTER_BROKER: usize = 0;
const TOPIC: usize = 2;
const PARTITION: usize = 3;
const PARTITION_CHANGE: usize = 5;
const FENCE_BROKER: usize = 7;
const UNFENCE_BROKER: usize = 8;
const BROKER_REGISTRATION_CHANGE: usize = 17;
const CLEAR_ELR: usize = 28;
/// The key of a `LeaderChangeMessage`: version 0 and `ControlRecordType.LEADER_CHANGE`.
const LEADER_CHANGE_KEY: [u8; 4] = [0, 0, 0, 2];
/// The value of `Leader` in a `PartitionChangeRecord` that keeps the leader and its epoch.
const NO_LEADER_CHANGE: i32 = -2;
const UUID_BYTES: usize = 16;

/// The state of the run's topics, to which each change applies.
#[derive(Clone, Debug, Default)]
pub struct MetadataLog {
    topics: BTreeMap<Vec<u8>, Topic>,
    partitions: BTreeMap<TopicPartition, PartitionState>,
}

impl MetadataLog {
    /// Applies a batch, and returns its relevant records; `None` if it is malformed. `own` identifies the run's topics.
    pub(super) fn apply(
        &mut self,
        batch: &LogBatch<'_>,
        own: impl Fn(&str) -> Option<Topic>,
    ) -> Option<Vec<MetadataRecord>> {
        let records = batch.map_records(|key, value| match batch.is_control() {
            true if key == LEADER_CHANGE_KEY => Some(Some(MetadataRecord::Leader(Reader(value.get(2..)?).int()?))),
            true => Some(None),
            false => self.record(Reader(value), &own),
        });
        Some(records?.into_iter().flatten().collect())
    }

    /// Applies one data record. Returns `None` if it is malformed, and `Some(None)` if it is not relevant.
    pub fn record(
        &mut self,
        mut it: Reader<'_>,
        own: impl Fn(&str) -> Option<Topic>,
    ) -> Option<Option<MetadataRecord>> {
        let _frame = it.length_varint()?;
        let kind = it.length_varint()?;
        let version = it.length_varint()?;
        Some(match kind {
            REGISTER_BROKER => {
                let broker = it.int()?;
                it.take(usize::from(version >= 2) + UUID_BYTES)?;
                Some(MetadataRecord::Registered { broker, epoch: it.long()?, fenced: is_fenced(it)? })
            }
            FENCE_BROKER | UNFENCE_BROKER => {
                let broker = it.int()?;
                let epoch = it.long()?;
                let fenced = Some(kind == FENCE_BROKER);
                Some(MetadataRecord::Broker { broker, epoch, fenced, shutting_down: false })
            }
            BROKER_REGISTRATION_CHANGE => {
                let broker = it.int()?;
                let epoch = it.long()?;
                let tags = tags(&mut it)?;
                let flag = |tag| tags.get(&tag).and_then(|value| value.0.first()).map(|byte| *byte == 1);
                Some(MetadataRecord::Broker { broker, epoch, fenced: flag(0), shutting_down: flag(1) == Some(true) })
            }
            TOPIC => {
                let name = string(&mut it)?;
                let id = it.take(UUID_BYTES)?;
                self.topics.extend(own(name).map(|topic| (id.to_vec(), topic)));
                None
            }
            PARTITION | PARTITION_CHANGE => {
                let index = it.int()?;
                let id = it.take(UUID_BYTES)?;
                let Some(&topic) = self.topics.get(id) else { return Some(None) };
                let partition = TopicPartition { topic, partition: index.try_into().ok()? };
                let state =
                    self.partitions.entry(partition).or_insert_with(|| PartitionState::new(Partition(partition)));
                if kind == PARTITION { create(state, it) } else { change(state, it) }?;
                Some(MetadataRecord::Partition(state.clone()))
            }
            CLEAR_ELR => {
                let name = string(&mut it)?;
                let topic = own(name);
                let is_all = name.is_empty();
                for state in self.partitions.values_mut().filter(|it| is_all || Some(it.partition.0.topic) == topic) {
                    (state.eligible, state.last_known) = Default::default();
                }
                let of = topic.map(|topic| Partition(TopicPartition { topic, partition: 0 }));
                (is_all || of.is_some()).then_some(MetadataRecord::ClearEligible(of))
            }
            _ => None,
        })
    }
}

/// Reads a `RegisterBrokerRecord` from its endpoints on, up to `Fenced`.
fn is_fenced(mut it: Reader<'_>) -> Option<bool> {
    // Endpoints have a name, a host, a port and a protocol. Features have a name and two versions.
    for strings in [2, 1] {
        for _ in 1..it.length_varint()? {
            (0..strings).try_for_each(|_| string(&mut it).map(drop))?;
            it.take(4)?;
            tags(&mut it)?;
        }
    }
    let _rack = string(&mut it)?;
    Some(it.take(1)? != [0])
}

fn create(state: &mut PartitionState, mut it: Reader<'_>) -> Option<()> {
    (state.replicas, state.isr) = (ints(&mut it)?, ints(&mut it)?);
    (state.removing, state.adding) = (ints(&mut it)?, ints(&mut it)?);
    (state.leader, state.leader_epoch) = (Some(it.int()?).filter(|leader| *leader >= 0), it.int()?);
    Some(())
}

fn change(state: &mut PartitionState, mut it: Reader<'_>) -> Option<()> {
    for (tag, mut value) in tags(&mut it)? {
        match tag {
            0 => state.isr = ints(&mut value)?,
            1 => match value.int()? {
                NO_LEADER_CHANGE => {}
                leader => {
                    (state.leader, state.leader_epoch) = ((leader >= 0).then_some(leader), state.leader_epoch + 1);
                }
            },
            2 => state.replicas = ints(&mut value)?,
            3 => state.removing = ints(&mut value)?,
            4 => state.adding = ints(&mut value)?,
            5 => state.recovering = value.take(1)? == [1],
            6 => state.eligible = ints(&mut value)?,
            7 => state.last_known = ints(&mut value)?,
            _ => {}
        }
    }
    Some(())
}

/// Reads a compact string; null is empty.
fn string<'a>(it: &mut Reader<'a>) -> Option<&'a str> {
    let length = it.length_varint()?.saturating_sub(1);
    str::from_utf8(it.take(length)?).ok()
}

/// Reads a compact array of INT32; null is empty.
fn ints(it: &mut Reader<'_>) -> Option<Vec<i32>> {
    (1..it.length_varint()?).map(|_| it.int()).collect()
}

fn tags<'a>(it: &mut Reader<'a>) -> Option<BTreeMap<usize, Reader<'a>>> {
    let count = it.length_varint()?;
    let field = |_| {
        let tag = it.length_varint()?;
        let length = it.length_varint()?;
        Some((tag, Reader(it.take(length)?)))
    };
    (0..count).map(field).collect()
}

#[test]
fn changes_apply_to_the_runs_own_partitions_only() {
    let mut log = MetadataLog::default();
    let own = |name: &str| (name == "t").then_some(Topic(0));
    let int = |value: i32| value.to_be_bytes();
    let mut apply = |parts: &[&[u8]]| log.record(Reader(&parts.concat()), own);
    assert_eq!(apply(&[&[1, 2, 0, 2], b"t", &[7; 16]]), Some(None));
    assert_eq!(apply(&[&[1, 2, 0, 2], b"u", &[8; 16]]), Some(None));
    let both = [&[3][..], &int(1), &int(2)].concat();
    let created = apply(&[&[1, 3, 2], &int(0), &[7; 16], &both, &both, &[1, 1], &int(1), &int(0)]);
    let Some(Some(MetadataRecord::Partition(created))) = created else { panic!("{created:?}") };
    assert_eq!((created.leader, &created.isr[..]), (Some(1), &[1, 2][..]));

    let shrink = [&[3, 0, 5, 2][..], &int(2), &[1, 4], &int(2), &[6, 5, 2], &int(1)].concat();
    let expected = PartitionState { leader: Some(2), leader_epoch: 1, isr: vec![2], eligible: vec![1], ..created };
    assert_eq!(apply(&[&[1, 5, 2], &int(0), &[7; 16], &shrink]), Some(Some(MetadataRecord::Partition(expected))));
    assert_eq!(apply(&[&[1, 5, 2], &int(0), &[8; 16], &shrink]), Some(None));
    assert_eq!(apply(&[&[1, 5, 2], &int(0), &[7; 16], &shrink[..9]]), None);

    let unfenced = MetadataRecord::Broker { broker: 2, epoch: 9, fenced: Some(false), shutting_down: false };
    assert_eq!(apply(&[&[1, 17, 0], &int(2), &9_i64.to_be_bytes(), &[1, 0, 1, 0xff]]), Some(Some(unfenced)));
}
