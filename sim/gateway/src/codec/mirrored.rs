//! The payloads of records that the scenario's mirrors carry. A modelled MirrorMaker copies record ids and regroups them,
//! so the target cluster's batches have to be encoded again.

use std::collections::{BTreeMap, BTreeSet};

use bytes::{BufMut, Bytes, BytesMut};
use faultline_scenario::Scenario;
use faultline_types::id::{Topic, ValueId};
use faultline_types::kafka::protocol::RecordBatch;

use super::Codec;
use super::batch::{ATTRIBUTES_AT, LEADER_EPOCH_AT};
use super::retries::Attempt;

/// A record's timestamp in milliseconds since 1970, and its encoded key, value and headers.
type Payload = (i64, Bytes);

/// Records on their way from one cluster's codec to the others.
#[derive(Debug, Default)]
pub struct Exports(Vec<(ValueId, Payload)>);

#[derive(Debug, Default)]
pub(super) struct Mirrored {
    /// This cluster's topics that a mirror reads.
    sources: BTreeSet<Topic>,
    exports: Exports,
    /// Total size of the exported records. They are never freed, because a mirror may copy them at any later time.
    pub(super) bytes: u64,
    imports: BTreeMap<ValueId, Payload>,
}

impl Mirrored {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let outgoing = scenario.mirrors.iter().filter(|mirror| mirror.from == scenario.cluster_id);
        let sources = outgoing.flat_map(|mirror| scenario.mirrored(mirror).0).map(|it| it.topic).collect();
        Self { sources, ..Self::default() }
    }

    /// Appends a batch that a mirror wrote to `out`. Returns `None` if it is not one.
    pub(super) fn write(&self, stored: &RecordBatch, out: &mut BytesMut) -> Option<()> {
        let records: Vec<&Payload> = stored.values.iter().map(|id| self.imports.get(id)).collect::<Option<_>>()?;
        let first = records.first()?.0;
        let mut body = BytesMut::new();
        body.put_i16(0);
        body.put_i32(records.len() as i32 - 1);
        body.put_i64(first);
        body.put_i64(records.iter().map(|(timestamp, _)| *timestamp).max()?);
        body.put_i64(stored.producer.map_or(-1, |it| it.id.0.cast_signed()));
        body.put_i16(stored.producer.map_or(-1, |it| it.epoch.cast_signed()));
        body.put_i32(stored.producer.map_or(-1, |it| it.base_sequence.cast_signed()));
        body.put_u32(records.len() as u32);
        for (delta, (timestamp, content)) in (0..).zip(records) {
            let mut header = BytesMut::zeroed(1);
            put_varlong(&mut header, timestamp.wrapping_sub(first));
            put_varlong(&mut header, delta);
            put_varlong(&mut body, (header.len() + content.len()) as i64);
            body.put_slice(&header);
            body.put_slice(content);
        }
        out.put_u64(stored.base_offset);
        out.put_u32((ATTRIBUTES_AT - LEADER_EPOCH_AT + body.len()) as u32);
        out.put_i32(stored.leader_epoch);
        out.put_u8(2);
        out.put_u32(crc32c::crc32c(&body));
        out.put_slice(&body);
        Some(())
    }
}

fn put_varlong(out: &mut BytesMut, value: i64) {
    let mut rest = (value << 1 ^ value >> 63).cast_unsigned();
    while rest >= 0x80 {
        out.put_u8(rest as u8 | 0x80);
        rest >>= 7;
    }
    out.put_u8(rest as u8);
}

impl Codec {
    /// Keeps the records of a batch for the other clusters, if a mirror reads its topic.
    pub(super) fn export(&mut self, Attempt { partition, batch, values, .. }: &Attempt) {
        if !self.mirrored.sources.contains(&partition.topic) {
            return;
        }
        let Some(records) = batch.map_records(|it| (it.timestamp, Bytes::copy_from_slice(it.content))) else {
            return self.note("a mirrored batch could not be decompressed, so its copy cannot be read".to_owned());
        };
        self.mirrored.bytes += records.iter().map(|(_, content)| content.len() as u64).sum::<u64>();
        self.mirrored.exports.0.extend(values.iter().copied().zip(records));
    }

    /// Removes and returns the records that clients have sent to mirrored topics.
    pub fn take_exports(&mut self) -> Exports {
        std::mem::take(&mut self.mirrored.exports)
    }

    /// Stores the records of another cluster, which a mirror may copy to this one.
    pub fn import(&mut self, exports: &Exports) {
        self.mirrored.imports.extend(exports.0.iter().cloned());
    }
}
