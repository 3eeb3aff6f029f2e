//! Message sets, the record formats 0 and 1 of clients from before Kafka 0.11. As in Kafka 3, the log has format 2, and
//! records are converted on their way in and out (`LogValidator`, `RecordsUtil.downConvert`).

use bytes::{BufMut, Bytes, BytesMut};
use kafka_protocol::records::{Compression, Record, RecordBatchEncoder, RecordEncodeOptions, TimestampType};

use super::batch::{
    ATTRIBUTES_AT, CODEC_MASK, CONTROL, LEADER_EPOCH_AT, LOG_APPEND_TIME, MAX_DECOMPRESSED, RECORDS_AT, decompress,
};
use super::reader::Reader;

/// Converts a message set to an uncompressed batch; `None` if it is corrupt, or has too many records or bytes.
pub(super) fn to_batch(set: &[u8], max_records: usize) -> Option<Bytes> {
    let mut unpacked = Unpacked { records: Vec::new(), max_records, bytes_left: MAX_DECOMPRESSED as usize };
    unpacked.add(set, false)?;
    let mut batch = BytesMut::new();
    let options = RecordEncodeOptions { version: 2, compression: Compression::None };
    RecordBatchEncoder::encode(&mut batch, &unpacked.records, &options).ok()?;
    Some(batch.freeze())
}

struct Unpacked {
    records: Vec<Record>,
    max_records: usize,
    bytes_left: usize,
}

impl Unpacked {
    fn add(&mut self, set: &[u8], is_nested: bool) -> Option<()> {
        self.bytes_left = self.bytes_left.checked_sub(set.len())?;
        let mut rest = Reader(set);
        while !rest.0.is_empty() {
            let _offset = rest.long()?;
            let mut message = Reader(sized(&mut rest)??);
            if message.int()?.cast_unsigned() != checksum(message.0) || self.records.len() >= self.max_records {
                return None;
            }
            let &[magic @ (0 | 1), attributes] = message.take(2)? else { return None };
            let timestamp = if magic == 1 { message.long()?.clamp(-1, i64::MAX - 1) } else { -1 };
            let (key, value) = (sized(&mut message)?, sized(&mut message)?);

            let index = self.records.len() as i32;
            match i16::from(attributes) & CODEC_MASK {
                0 => self.records.push(Record {
                    transactional: false,
                    control: false,
                    delete_horizon: false,
                    partition_leader_epoch: -1,
                    producer_id: -1,
                    producer_epoch: -1,
                    timestamp_type: TimestampType::Creation,
                    offset: index.into(),
                    // The encoder begins a new batch wherever the sequence does not follow the offset.
                    sequence: index - 1,
                    timestamp,
                    key: key.map(Bytes::copy_from_slice),
                    value: value.map(Bytes::copy_from_slice),
                    headers: Default::default(),
                }),
                codec if !is_nested => self.add(&decompress(codec, value?)?, true)?,
                _ => return None,
            }
        }
        Some(())
    }
}

/// Converts batches to an uncompressed message set of the format `magic`, without the records before `first_offset`.
/// It ends with the batch that reaches `max_bytes`. Headers and markers have no such form.
pub(super) fn from_batches(batches: &[u8], magic: u8, first_offset: i64, max_bytes: usize) -> Option<Bytes> {
    let mut set = BytesMut::new();
    let mut batches = Reader(batches);
    while !batches.0.is_empty() && set.len() <= max_bytes {
        let mut header = Reader(batches.0);
        let base_offset = header.long()?;
        let batch = batches.take(LEADER_EPOCH_AT + usize::try_from(header.int()?).ok()?)?;
        let mut header = Reader(batch.get(ATTRIBUTES_AT..)?);
        let (attributes, _last_offset_delta) = (header.short()?, header.int()?);
        let (base_time, append_time) = (header.long()?, header.long()?);
        if attributes & CONTROL != 0 {
            continue;
        }
        let has_append_time = magic == 1 && attributes & i16::from(LOG_APPEND_TIME) != 0;

        // The library's decoder overflows on the deltas that a client may send.
        let plain = decompress(attributes & CODEC_MASK, batch.get(RECORDS_AT..)?)?;
        let mut records = Reader(&plain);
        while !records.0.is_empty() {
            let length = usize::try_from(records.signed_varint()?).ok()?;
            let mut record = Reader(records.take(length)?.get(1..)?);
            let timestamp = base_time.wrapping_add(record.signed_varint()?);
            let offset = base_offset.wrapping_add(record.signed_varint()?);
            if offset < first_offset {
                continue;
            }
            let mut message = vec![magic, if has_append_time { LOG_APPEND_TIME } else { 0 }];
            if magic == 1 {
                message.put_i64(if has_append_time { append_time } else { timestamp });
            }
            for _key_and_value in 0..2 {
                let length = i32::try_from(record.signed_varint()?).ok()?.max(-1);
                message.put_i32(length);
                message.put_slice(record.take(length.max(0) as usize)?);
            }
            set.put_i64(offset);
            set.put_u32(4 + message.len() as u32);
            set.put_u32(checksum(&message));
            set.put_slice(&message);
        }
    }
    Some(set.freeze())
}

/// Reads nullable bytes with a 32-bit length.
fn sized<'a>(reader: &mut Reader<'a>) -> Option<Option<&'a [u8]>> {
    usize::try_from(reader.int()?).map_or(Some(None), |length| reader.take(length).map(Some))
}

fn checksum(message: &[u8]) -> u32 {
    let mut crc = flate2::Crc::new();
    crc.update(message);
    crc.sum()
}
