//! Message sets, the record formats 0 and 1 of clients from before Kafka 0.11. As in Kafka 3, the log has format 2, and
//! records are converted on their way in and out (`LogValidator`, `RecordsUtil.downConvert`).

use bytes::{BufMut, Bytes, BytesMut};
use kafka_protocol::records::{
    Compression, Record, RecordBatchDecoder, RecordBatchEncoder, RecordEncodeOptions, TimestampType,
};

use super::batch::{CODEC_MASK, LOG_APPEND_TIME, MAX_DECOMPRESSED, MAX_TIMESTAMP_AT, decompress};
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
pub(super) fn from_batches(mut batches: Bytes, magic: u8, first_offset: i64, max_bytes: usize) -> Option<Bytes> {
    let plain = |bytes: &mut Bytes, codec: Compression| {
        Ok(Bytes::from(
            decompress(codec as i16, bytes).ok_or_else(|| std::io::Error::other("corrupt batch"))?.into_owned(),
        ))
    };
    let mut set = BytesMut::new();
    while !batches.is_empty() && set.len() <= max_bytes {
        let append_time = Reader(batches.get(MAX_TIMESTAMP_AT..)?).long()?;
        let records = RecordBatchDecoder::decode_with_custom_compression(&mut batches, Some(plain)).ok()?.records;
        for record in records.into_iter().filter(|record| !record.control && record.offset >= first_offset) {
            let has_append_time = magic == 1 && record.timestamp_type == TimestampType::LogAppend;
            let mut message = vec![magic, if has_append_time { LOG_APPEND_TIME } else { 0 }];
            if magic == 1 {
                message.put_i64(if has_append_time { append_time } else { record.timestamp });
            }
            for field in [record.key, record.value] {
                message.put_i32(field.as_ref().map_or(-1, |bytes| bytes.len() as i32));
                message.put_slice(&field.unwrap_or_default());
            }
            set.put_i64(record.offset);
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
