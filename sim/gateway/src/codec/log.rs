//! Record batches from a client's point of view: those that it writes, and those in a Fetch response.

use bytes::{BufMut, Bytes, BytesMut};
use faultline_types::id::ProducerId;
use faultline_types::kafka::protocol::{ProducerMark, RecordBatch};

use super::batch::{ATTRIBUTES_AT, CODEC_MASK, CONTROL, LEADER_EPOCH_AT, TRANSACTIONAL, decompress};
use super::reader::Reader;

/// A batch of format 2 in a log.
#[derive(Clone, Copy, Debug)]
pub struct LogBatch<'a> {
    /// Offset of its first record.
    pub base_offset: u64,
    /// Offset after its last record.
    pub next_offset: u64,
    /// The epoch of the leader that appended it.
    pub leader_epoch: i32,
    /// Its checksum, which is the same in every replica.
    pub crc: u32,
    /// Its producer, if that is idempotent.
    pub producer: Option<ProducerMark>,
    /// Its latest timestamp, in milliseconds since 1970.
    pub timestamp_ms: i64,
    /// Its size in bytes.
    pub size: usize,
    /// The producer's id and epoch, if the batch is part of a transaction or ends one.
    pub transaction: Option<(ProducerId, u16)>,
    attributes: i16,
    count: i32,
    records: &'a [u8],
}

impl<'a> LogBatch<'a> {
    /// Splits the records of a Fetch response into batches. A truncated last batch is left out, as the protocol
    /// requires. Returns `None` if a batch is corrupt or of an older format.
    pub fn all(bytes: &'a [u8]) -> Option<Vec<Self>> {
        let mut rest = Reader(bytes);
        let mut batches = Vec::new();
        while let (Some(base_offset), Some(length)) = (rest.long(), rest.int()) {
            let Some(body) = rest.take(usize::try_from(length).ok()?) else { break };
            batches.push(Self::parse(base_offset.try_into().ok()?, body)?);
        }
        Some(batches)
    }

    fn parse(base_offset: u64, body: &'a [u8]) -> Option<Self> {
        let mut rest = Reader(body);
        let leader_epoch = rest.int()?;
        let magic = rest.take(1)?[0];
        let crc = rest.int()?.cast_unsigned();
        if magic != 2 || crc32c::crc32c(rest.0) != crc {
            return None;
        }
        let attributes = rest.short()?;
        let last_delta = rest.int()?;
        let _first = rest.long()?;
        let timestamp_ms = rest.long()?;
        let (id, epoch) = (rest.long()?, rest.short()?);
        let transaction = (attributes & TRANSACTIONAL != 0).then_some((ProducerId(id as u64), epoch as u16));
        let producer = match (id, epoch, rest.int()?) {
            (id @ 0.., epoch @ 0.., sequence @ 0..) => {
                Some(ProducerMark { id: ProducerId(id as u64), epoch: epoch as u16, base_sequence: sequence as u32 })
            }
            _ => None,
        };
        let next_offset = base_offset + u64::try_from(last_delta).ok()? + 1;
        let count = rest.int()?;
        let size = LEADER_EPOCH_AT + body.len();
        let records = rest.0;
        Some(Self {
            base_offset,
            next_offset,
            leader_epoch,
            crc,
            producer,
            timestamp_ms,
            size,
            transaction,
            attributes,
            count,
            records,
        })
    }

    /// Returns whether it holds control records, such as a transaction marker or a change of the quorum's leader.
    pub fn is_control(&self) -> bool {
        self.attributes & CONTROL != 0
    }

    /// Maps the key and the value of each record; null is empty. Returns `None` if the records are malformed, or if
    /// `map` does.
    pub fn map_records<T>(&self, mut map: impl FnMut(&[u8], &[u8]) -> Option<T>) -> Option<Vec<T>> {
        self.map_fields(|fields| map(fields[0], fields[1]))
    }

    /// Like [`Self::map_records`], with the key, the value and the value of each header.
    pub fn map_fields<T>(&self, mut map: impl FnMut(&[&[u8]]) -> Option<T>) -> Option<Vec<T>> {
        self.map_with_offsets(|_, fields| map(fields))
    }

    /// Like [`Self::map_fields`], with the offset of each record. Compaction leaves gaps between them.
    pub fn map_with_offsets<T>(&self, mut map: impl FnMut(u64, &[&[u8]]) -> Option<T>) -> Option<Vec<T>> {
        let plain = decompress(self.attributes & CODEC_MASK, self.records)?;
        let mut rest = Reader(&plain);
        let next = |_| {
            let mut record = Reader(sized(&mut rest)?);
            let _attributes_and_time = (record.take(1)?, record.signed_varint()?);
            let offset = self.base_offset.checked_add_signed(record.signed_varint()?)?;
            let mut fields = vec![sized(&mut record)?, sized(&mut record)?];
            for _ in 0..record.signed_varint()? {
                let _name = sized(&mut record)?;
                fields.push(sized(&mut record)?);
            }
            map(offset, &fields)
        };
        (0..self.count).map(next).collect()
    }
}

fn sized<'a>(reader: &mut Reader<'a>) -> Option<&'a [u8]> {
    let length = reader.signed_varint()?.max(0);
    reader.take(usize::try_from(length).ok()?)
}

/// Encodes a modelled producer's batch. Each record has its value id as an 8-byte key, and `value` as its value.
pub fn encode_batch(batch: &RecordBatch, value: &[u8]) -> Bytes {
    let mut body = BytesMut::new();
    body.put_i16(0);
    body.put_i32(batch.values.len() as i32 - 1);
    body.put_u64(batch.timestamp.as_ms());
    body.put_u64(batch.timestamp.as_ms());
    body.put_i64(batch.producer.map_or(-1, |it| it.id.0.cast_signed()));
    body.put_i16(batch.producer.map_or(-1, |it| it.epoch.cast_signed()));
    body.put_i32(batch.producer.map_or(-1, |it| it.base_sequence.cast_signed()));
    body.put_u32(batch.values.len() as u32);
    for (delta, id) in batch.values.iter().enumerate() {
        // No attributes, and the batch's timestamp.
        let mut record = BytesMut::from(&[0, 0][..]);
        put_varint(&mut record, delta);
        for field in [&id.0.to_be_bytes()[..], value] {
            put_varint(&mut record, field.len());
            record.put_slice(field);
        }
        record.put_u8(0); // No headers.
        put_varint(&mut body, record.len());
        body.put_slice(&record);
    }
    let mut out = BytesMut::new();
    out.put_u64(0);
    out.put_u32((ATTRIBUTES_AT - LEADER_EPOCH_AT + body.len()) as u32);
    out.put_i32(-1);
    out.put_u8(2);
    out.put_u32(crc32c::crc32c(&body));
    out.put_slice(&body);
    out.freeze()
}

/// Appends a zigzag varint.
fn put_varint(out: &mut BytesMut, value: usize) {
    let mut rest = value << 1;
    while rest >= 0x80 {
        out.put_u8(rest as u8 | 0x80);
        rest >>= 7;
    }
    out.put_u8(rest as u8);
}

#[test]
fn an_encoded_batch_is_valid_for_a_broker_and_reads_back() {
    use faultline_types::id::ValueId;
    use faultline_types::time::Instant;

    let producer = Some(ProducerMark { id: ProducerId(7), epoch: 1, base_sequence: 40 });
    let values = (0..70).map(ValueId).collect();
    let timestamp = Instant::from_ns(5_000_000);
    let transaction = Default::default();
    let batch = RecordBatch {
        base_offset: 0,
        leader_epoch: 0,
        producer,
        values,
        content: None,
        size: 0,
        timestamp,
        transaction,
    };
    let bytes = encode_batch(&batch, &[9; 200]);
    let received = super::batch::Batch::parse(bytes.clone(), timestamp).expect("a broker accepts it");
    assert_eq!((received.records, received.producer), (70, producer));

    let log = [&bytes[..], &bytes[..bytes.len() - 1]].concat();
    let [read] = LogBatch::all(&log).expect("it is valid")[..] else { panic!("the truncated batch is left out") };
    let records = read.map_records(|key, value| Some((u64::from_be_bytes(key.try_into().ok()?), value.len())));
    assert_eq!((read.next_offset, records), (70, Some((0..70).map(|id| (id, 200)).collect())));

    let mut corrupt = bytes.to_vec();
    corrupt[100] ^= 1;
    assert!(LogBatch::all(&corrupt).is_none());
}
