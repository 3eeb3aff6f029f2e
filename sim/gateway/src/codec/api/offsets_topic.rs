//! The records of `__consumer_offsets` in Kafka's format, which lag monitors such as Burrow read.
//!
//! The state of a KIP-848 group is left out, because the models keep it in one record where Kafka has several.

use bytes::{BufMut, Bytes, BytesMut};
use faultline_types::id::{Group, TopicPartition};
use faultline_types::kafka::group::messages::{CoordinatorRecord, Position, StoredGroup};
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::time::Instant;
use kafka_protocol::records::{
    Compression, NO_SEQUENCE, Record, RecordBatchEncoder, RecordEncodeOptions, TimestampType,
};

use super::group_admin::CLIENT_HOST;
use super::groups::member_name;
use crate::codec::Codec;
use crate::codec::records::write_empty;

/// The first field of a key, which selects `OffsetCommitKey` or `GroupMetadataKey`.
const OFFSET_KEY: i16 = 1;
const GROUP_KEY: i16 = 2;
/// The version of `OffsetCommitValue` and of `GroupMetadataValue` that Kafka writes since 2.3.
const VALUE_VERSION: i16 = 3;

/// Appends a coordinator's batch to `out`, with the records whose offsets `is_kept` accepts.
pub(super) fn write(codec: &Codec, stored: &RecordBatch, is_kept: impl Fn(u64) -> bool, out: &mut BytesMut) {
    let record = |(offset, content): (u64, &CoordinatorRecord)| {
        let (key, value) = encode(codec, content, stored.timestamp).filter(|_| is_kept(offset))?;
        Some(Record {
            transactional: stored.transaction.0.is_some(),
            control: false,
            delete_horizon: false,
            partition_leader_epoch: stored.leader_epoch,
            producer_id: stored.producer.map_or(-1, |it| it.id.0.cast_signed()),
            producer_epoch: stored.producer.map_or(-1, |it| it.epoch.cast_signed()),
            timestamp_type: TimestampType::Creation,
            offset: offset.cast_signed(),
            sequence: NO_SEQUENCE,
            timestamp: stored.timestamp.as_ms().cast_signed(),
            key: Some(key),
            value,
            headers: Default::default(),
        })
    };
    let contents = stored.content.as_deref().unwrap_or_default();
    let records: Vec<_> = (stored.base_offset..).zip(contents).filter_map(record).collect();
    let options = RecordEncodeOptions { version: 2, compression: Compression::None };
    RecordBatchEncoder::encode(out, &records, &options).expect("a coordinator's records are far below 2 GiB");
    // A reader must get past the records at the end that were left out.
    let end = records.last().map_or(stored.base_offset, |last| last.offset.cast_unsigned() + 1);
    if end < stored.next_offset() {
        let values = stored.values[(end - stored.base_offset) as usize..].into();
        write_empty(&RecordBatch { base_offset: end, values, ..stored.clone() }, out);
    }
}

/// Returns the key and the value of a record, unless it is left out.
fn encode(codec: &Codec, record: &CoordinatorRecord, at: Instant) -> Option<(Bytes, Option<Bytes>)> {
    Some(match record {
        CoordinatorRecord::Offset { group, partition, position } => {
            (key(codec, group, Some(*partition)), Some(offset_value(codec, *position, at)))
        }
        CoordinatorRecord::OffsetTombstone { group, partition } => (key(codec, group, Some(*partition)), None),
        CoordinatorRecord::Generation(stored) => {
            (key(codec, &stored.group, None), Some(group_value(codec, stored, at)))
        }
        CoordinatorRecord::GroupTombstone(group) => (key(codec, group, None), None),
        CoordinatorRecord::ConsumerGroup(_) | CoordinatorRecord::Transaction(_) => return None,
    })
}

fn key(codec: &Codec, group: &Group, partition: Option<TopicPartition>) -> Bytes {
    let mut out = BytesMut::new();
    out.put_i16(if partition.is_some() { OFFSET_KEY } else { GROUP_KEY });
    put_text(&mut out, Some(&group.0));
    if let Some(id) = partition {
        put_text(&mut out, Some(&codec.topics.name(id.topic)));
        out.put_i32(id.partition.into());
    }
    out.freeze()
}

fn offset_value(codec: &Codec, position: Position, at: Instant) -> Bytes {
    let mut out = BytesMut::new();
    out.put_i16(VALUE_VERSION);
    out.put_u64(position.offset);
    out.put_i32(position.leader_epoch.unwrap_or(-1));
    put_text(&mut out, Some(&codec.groups.text(position.metadata).unwrap_or_default()));
    out.put_u64(at.as_ms());
    out.freeze()
}

fn group_value(Codec { groups, .. }: &Codec, stored: &StoredGroup, at: Instant) -> Bytes {
    let mut out = BytesMut::new();
    out.put_i16(VALUE_VERSION);
    put_text(&mut out, Some(&groups.protocol_type(&stored.group)));
    out.put_i32(stored.generation);
    put_text(&mut out, stored.strategy.map(|it| groups.protocol_name(Some(it))).as_deref());
    put_text(&mut out, stored.leader.map(member_name).as_deref());
    out.put_u64(at.as_ms());
    out.put_u32(stored.members.len() as u32);
    for member in &stored.members {
        let (client_id, subscription) = groups.member(&member.subscription, stored.strategy);
        put_text(&mut out, Some(&member_name(member.member)));
        put_text(&mut out, groups.text(member.subscription.instance).as_deref());
        put_text(&mut out, Some(&client_id));
        put_text(&mut out, Some(CLIENT_HOST));
        out.put_u32(member.rebalance_timeout.as_ms() as u32);
        out.put_u32(member.session_timeout.as_ms() as u32);
        for bytes in [subscription, groups.get(member.encoded_assignment)] {
            out.put_u32(bytes.len() as u32);
            out.put_slice(&bytes);
        }
    }
    out.freeze()
}

/// Appends a nullable string. Each came from a string of the protocol, so its length fits.
fn put_text(out: &mut BytesMut, text: Option<&str>) {
    out.put_i16(text.map_or(-1, |text| text.len() as i16));
    out.put_slice(text.unwrap_or_default().as_bytes());
}
