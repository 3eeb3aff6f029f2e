//! The records inside a batch: their validation and keys, and the rewriting that compaction and `compression.type` need.

use std::borrow::Cow;

use bytes::{BufMut, Bytes, BytesMut};
use faultline_types::fingerprint::Fingerprint;
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::protocol::RecordBatch;

use super::batch::{
    ATTRIBUTES_AT, Batch, CODEC_MASK, CRC_AT, LEADER_EPOCH_AT, RECORDS_AT, TRANSACTIONAL, compress, decompress,
};
use super::reader::Reader;

/// The values of `compression.type` other than `producer`, by the number of their codec.
pub(super) const CODECS: [&str; 5] = ["uncompressed", "gzip", "snappy", "lz4", "zstd"];

impl Batch {
    /// Returns the decompressed records, or `None` if they are corrupt or too large.
    pub(super) fn plain(&self) -> Option<Cow<'_, [u8]>> {
        decompress(self.codec, &self.bytes[RECORDS_AT..])
    }

    /// Returns the batch with its `plain` records compressed by another codec.
    pub(super) fn recompressed(&self, codec: i16, plain: &[u8]) -> Option<Bytes> {
        let mut out = BytesMut::from(&self.bytes[..RECORDS_AT]);
        out[ATTRIBUTES_AT + 1] = out[ATTRIBUTES_AT + 1] & !(CODEC_MASK as u8) | codec as u8;
        out.put_slice(&compress(codec, plain)?);
        seal(&mut out, self.records);
        Some(out.freeze())
    }

    /// Like [`Batch::write`], with only the records whose offsets `remain`. They keep their offsets, and the batch keeps
    /// its range (`MemoryRecords.filterTo`).
    pub(super) fn write_remaining(
        &self,
        stored: &RecordBatch,
        remain: impl Fn(u64) -> bool,
        out: &mut BytesMut,
    ) -> Option<()> {
        let plain = self.plain()?;
        let mut rest = Reader(&plain);
        let mut kept = Vec::new();
        for offset in stored.base_offset..stored.next_offset() {
            let from = rest.0;
            field(&mut rest)?;
            kept.extend(remain(offset).then(|| &from[..from.len() - rest.0.len()]));
        }
        let records = compress(self.codec, &kept.concat())?;
        let start = out.len();
        self.write(stored, out);
        out.truncate(start + RECORDS_AT);
        out.put_slice(&records);
        seal(&mut out[start..], kept.len());
        Some(())
    }
}

/// Appends a batch that has lost all its records (`DefaultRecordBatch.writeEmptyHeader`).
pub(super) fn write_empty(stored: &RecordBatch, out: &mut BytesMut) {
    let start = out.len();
    out.put_u64(stored.base_offset);
    out.put_i32(0);
    out.put_i32(stored.leader_epoch);
    out.put_u8(2);
    out.put_i32(0);
    out.put_i16(if stored.transaction.0.is_some() { TRANSACTIONAL } else { 0 });
    out.put_i32(stored.values.len() as i32 - 1);
    out.put_i64(-1); // There is no first timestamp.
    out.put_u64(stored.timestamp.as_ms());
    out.put_i64(stored.producer.map_or(-1, |it| it.id.0.cast_signed()));
    out.put_i16(stored.producer.map_or(-1, |it| it.epoch.cast_signed()));
    out.put_i32(stored.producer.map_or(-1, |it| it.base_sequence.cast_signed()));
    out.put_i32(0);
    seal(&mut out[start..], 0);
}

/// Fills in a batch's length, number of records and checksum.
fn seal(batch: &mut [u8], records: usize) {
    let length = (batch.len() - LEADER_EPOCH_AT) as u32;
    batch[LEADER_EPOCH_AT - 4..LEADER_EPOCH_AT].copy_from_slice(&length.to_be_bytes());
    batch[RECORDS_AT - 4..RECORDS_AT].copy_from_slice(&(records as u32).to_be_bytes());
    let crc = crc32c::crc32c(&batch[ATTRIBUTES_AT..]);
    batch[CRC_AT..ATTRIBUTES_AT].copy_from_slice(&crc.to_be_bytes());
}

/// Returns the keys of `count` decompressed records, or `None` if they are malformed or there are more.
pub(super) fn keys(plain: &[u8], count: usize) -> Option<Vec<Key>> {
    let mut rest = Reader(plain);
    let keys: Option<_> = (0..count).map(|_| key_of(Reader(field(&mut rest)??))).collect();
    keys.filter(|_| rest.0.is_empty())
}

/// Reads a whole record (`DefaultRecord.readFrom`). Like Kafka's cleaner, the model compares keys by their hashes.
fn key_of(mut record: Reader<'_>) -> Option<Key> {
    let _attributes_and_deltas = (record.take(1)?, record.signed_varint()?, record.signed_varint()?);
    let key = field(&mut record)?;
    let is_tombstone = field(&mut record)?.is_none();
    for _ in 0..u64::try_from(record.signed_varint()?).ok()? {
        let _header = (field(&mut record)??, field(&mut record)?);
    }
    let id = |key: &[u8]| key.try_into().map_or_else(|_| Fingerprint::of(&key), |int| u32::from_be_bytes(int).into());
    record.0.is_empty().then(|| key.map_or(Key::NULL, |key| Key::new(id(key), is_tombstone)))
}

/// Reads bytes with a varint length; the inner `None` is null.
fn field<'a>(reader: &mut Reader<'a>) -> Option<Option<&'a [u8]>> {
    usize::try_from(reader.signed_varint()?).map_or(Some(None), |length| reader.take(length).map(Some))
}
