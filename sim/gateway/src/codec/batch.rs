//! Record batches of format 2, as clients send them.
//!
//! A batch is stored and served as opaque bytes. [`records`](super::records) validates and rewrites its content.
//! `kafka-protocol`'s record decoder is not used, because it trusts the record count.

use std::borrow::Cow;
use std::io::{Read, Write};

use bytes::{BufMut, Bytes, BytesMut};
use faultline_types::id::ProducerId;
use faultline_types::kafka::protocol::{ProducerMark, RecordBatch};
use faultline_types::kafka::transaction::Outcome;
use faultline_types::time::{Instant, Span};
use kafka_protocol::ResponseError;

use super::reader::Reader;

/// Positions of fields in a batch's header (`DefaultRecordBatch`).
pub(super) const LEADER_EPOCH_AT: usize = 12;
pub(super) const CRC_AT: usize = 17;
pub(super) const ATTRIBUTES_AT: usize = 21;
pub(super) const MAX_TIMESTAMP_AT: usize = 35;
pub(super) const RECORDS_AT: usize = 61;

pub(super) const CODEC_MASK: i16 = 0x07;
pub(super) const LOG_APPEND_TIME: u8 = 0x08;
pub(super) const TRANSACTIONAL: i16 = 0x10;
pub(super) const CONTROL: i16 = 0x20;

/// Maximum size of a batch's records after decompression.
pub(super) const MAX_DECOMPRESSED: u64 = 64 << 20;

/// A batch whose header and checksum are valid.
#[derive(Clone, Debug)]
pub(super) struct Batch {
    pub(super) bytes: Bytes,
    pub(super) crc: i32,
    pub(super) records: usize,
    pub(super) producer: Option<ProducerMark>,
    /// Whether it belongs to a transaction. It then has a producer.
    pub(super) is_transactional: bool,
    /// The latest timestamp of its records.
    pub(super) timestamp: Instant,
    pub(super) codec: i16,
    first_timestamp: i64,
}

/// A record of a batch.
#[derive(Clone, Copy, Debug)]
pub(super) struct Record<'a> {
    /// Milliseconds since 1970.
    pub(super) timestamp: i64,
    /// Its encoded key, value and headers.
    pub(super) content: &'a [u8],
}

/// Converts milliseconds since 1970, saturating at both ends.
pub(super) fn instant(ms: i64) -> Instant {
    Instant::from_ns((ms.max(0) as u64).saturating_mul(1_000_000))
}

impl Batch {
    /// Validates the records of one partition in a Produce request (`LogValidator`). A batch without timestamps gets
    /// `now`.
    pub(super) fn parse(bytes: Bytes, now: Instant) -> Result<Self, ResponseError> {
        let mut header = Reader(&bytes);
        let mut read = || {
            let (_, length, _, magic, crc) =
                (header.long()?, header.int()?, header.int()?, header.take(1)?[0], header.int()?);
            let attributes = header.short()?;
            let last_delta = header.int()?;
            let timestamps = (header.long()?, header.long()?);
            let producer = (header.long()?, header.short()?, header.int()?);
            Some((length, magic, crc, attributes, last_delta, timestamps, producer, header.int()?))
        };
        let (length, magic, crc, attributes, last_delta, (first_timestamp, max_timestamp), producer, records) =
            read().ok_or(ResponseError::CorruptMessage)?;
        if magic != 2 || i64::from(length) != (bytes.len() - LEADER_EPOCH_AT) as i64 {
            return Err(ResponseError::InvalidRecord);
        }
        if crc32c::crc32c(&bytes[ATTRIBUTES_AT..]).cast_signed() != crc {
            return Err(ResponseError::CorruptMessage);
        }
        let codec = attributes & CODEC_MASK;
        if records <= 0 || last_delta != records - 1 || codec > 4 || attributes & CONTROL != 0 {
            return Err(ResponseError::InvalidRecord);
        }
        let is_transactional = attributes & TRANSACTIONAL != 0;
        let producer = match producer {
            (..0, ..) if !is_transactional => None,
            (id @ 0.., epoch @ 0.., sequence @ 0..) => {
                Some(ProducerMark { id: ProducerId(id as u64), epoch: epoch as u16, base_sequence: sequence as u32 })
            }
            _ => return Err(ResponseError::InvalidRecord),
        };
        let latest = max_timestamp.max(first_timestamp);
        let timestamp = if latest < 0 { now } else { instant(latest) };
        Ok(Self {
            bytes,
            crc,
            records: records as usize,
            producer,
            is_transactional,
            timestamp,
            codec,
            first_timestamp,
        })
    }

    /// Returns its size in bytes.
    pub(super) fn size(&self) -> usize {
        self.bytes.len()
    }

    /// Returns the time from its first record's timestamp to the wall clock `now`; zero if that is in the future.
    pub(super) fn age(&self, now: Instant) -> Span {
        now - instant(self.first_timestamp).min(now)
    }

    /// Appends the batch to `out` as the log holds it: with the offset, leader epoch and timestamp of `stored`.
    pub(super) fn write(&self, stored: &RecordBatch, out: &mut BytesMut) {
        let start = out.len();
        out.put_slice(&self.bytes);
        let batch = &mut out[start..];
        batch[..8].copy_from_slice(&stored.base_offset.to_be_bytes());
        batch[LEADER_EPOCH_AT..][..4].copy_from_slice(&stored.leader_epoch.to_be_bytes());
        if stored.timestamp != self.timestamp {
            batch[ATTRIBUTES_AT + 1] |= LOG_APPEND_TIME;
            batch[MAX_TIMESTAMP_AT..][..8].copy_from_slice(&stored.timestamp.as_ms().to_be_bytes());
            let crc = crc32c::crc32c(&batch[ATTRIBUTES_AT..]);
            batch[CRC_AT..][..4].copy_from_slice(&crc.to_be_bytes());
        }
    }

    /// Maps each record. Returns `None` if the records are malformed or too large.
    pub(super) fn map_records<T>(&self, mut map: impl FnMut(Record<'_>) -> T) -> Option<Vec<T>> {
        let plain = decompress(self.codec, &self.bytes[RECORDS_AT..])?;
        let mut rest = Reader(&plain);
        let next = |_| {
            let length = usize::try_from(rest.signed_varint()?).ok()?;
            let mut record = Reader(rest.take(length)?);
            let _attributes = record.take(1)?;
            let delta = record.signed_varint()?;
            let _offset = record.signed_varint()?;
            Some(map(Record { timestamp: self.first_timestamp.saturating_add(delta), content: record.0 }))
        };
        (0..self.records).map(next).collect()
    }
}

/// Appends the control batch of a marker to `out` (`MemoryRecords.withEndTransactionMarker`).
pub(super) fn write_marker(stored: &RecordBatch, outcome: Outcome, coordinator_epoch: i32, out: &mut BytesMut) {
    let (id, epoch) = stored.producer.map_or((-1, -1), |it| (it.id.0.cast_signed(), it.epoch.cast_signed()));
    let mut body = BytesMut::new();
    body.put_i16(TRANSACTIONAL | CONTROL);
    body.put_i32(0); // The last offset delta.
    body.put_u64(stored.timestamp.as_ms());
    body.put_u64(stored.timestamp.as_ms());
    body.put_i64(id);
    body.put_i16(epoch);
    body.put_i32(-1); // A marker has no sequence.
    body.put_i32(1);
    // The only record. Its lengths are zigzag varints, and its key and value both begin with version 0.
    body.put_slice(&[2 * 16, 0, 0, 0]);
    body.put_slice(&[2 * 4, 0, 0, 0, u8::from(outcome == Outcome::Commit)]);
    body.put_slice(&[2 * 6, 0, 0]);
    body.put_i32(coordinator_epoch);
    body.put_u8(0); // No headers.

    out.put_u64(stored.base_offset);
    out.put_u32((ATTRIBUTES_AT - LEADER_EPOCH_AT + body.len()) as u32);
    out.put_i32(stored.leader_epoch);
    out.put_u8(2);
    out.put_u32(crc32c::crc32c(&body));
    out.put_slice(&body);
}

pub(super) fn decompress(codec: i16, bytes: &[u8]) -> Option<Cow<'_, [u8]>> {
    let decoder: Box<dyn Read> = match codec {
        0 => return Some(Cow::Borrowed(bytes)),
        1 => Box::new(flate2::read::MultiGzDecoder::new(bytes)),
        2 => return snappy(bytes).map(Cow::Owned),
        3 => Box::new(lz4_flex::frame::FrameDecoder::new(bytes)),
        _ => Box::new(ruzstd::decoding::StreamingDecoder::new(bytes).ok()?),
    };
    let mut plain = Vec::new();
    let length = decoder.take(MAX_DECOMPRESSED + 1).read_to_end(&mut plain).ok()?;
    (length as u64 <= MAX_DECOMPRESSED).then_some(Cow::Owned(plain))
}

const XERIAL_MAGIC: &[u8] = b"\x82SNAPPY\x00";

/// Compresses records with a codec's default level.
pub(super) fn compress(codec: i16, plain: &[u8]) -> Option<Vec<u8>> {
    match codec {
        0 => Some(plain.to_vec()),
        1 => {
            let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
            encoder.write_all(plain).ok()?;
            encoder.finish().ok()
        }
        2 => {
            let block = snap::raw::Encoder::new().compress_vec(plain).ok()?;
            let version = 1_i32.to_be_bytes();
            Some([XERIAL_MAGIC, &version, &version, &(block.len() as u32).to_be_bytes(), &block].concat())
        }
        3 => {
            let mut encoder = lz4_flex::frame::FrameEncoder::new(Vec::new());
            encoder.write_all(plain).ok()?;
            encoder.finish().ok()
        }
        _ => Some(ruzstd::encoding::compress_to_vec(plain, ruzstd::encoding::CompressionLevel::Fastest)),
    }
}

/// Decodes Snappy: one raw block from librdkafka and franz-go, or xerial's framing from Java and sarama.
fn snappy(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut plain = Vec::new();
    let mut add = |block: &[u8]| {
        let fits = plain.len() as u64 + snap::raw::decompress_len(block).ok()? as u64 <= MAX_DECOMPRESSED;
        plain.extend(snap::raw::Decoder::new().decompress_vec(fits.then_some(block)?).ok()?);
        Some(())
    };
    match bytes.strip_prefix(XERIAL_MAGIC).map(Reader) {
        None => add(bytes)?,
        Some(mut framed) => {
            let _versions = framed.take(8)?;
            while !framed.0.is_empty() {
                let length = usize::try_from(framed.int()?).ok()?;
                add(framed.take(length)?)?;
            }
        }
    }
    Some(plain)
}
