//! The requests and responses that carry keys, the gaps of compacted logs, and DeleteRecords.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Cleaned, Key};
use crate::id::TopicPartition;
use crate::kafka::protocol::{ErrorCode, FetchResponse, ProduceRequest, RecordBatch, Request, Response};
use crate::time::{Instant, Span};

/// See [`Request::KeyedProduce`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct KeyedProduce {
    /// The records.
    pub request: ProduceRequest,
    /// The key of each record, batch after batch.
    pub keys: Vec<Key>,
}

/// Returns the request for records with these keys. Without any, each record has [`Key::UNIQUE`].
pub fn produce_request(request: ProduceRequest, keys: Vec<Key>) -> Request {
    match keys.is_empty() {
        true => Request::Produce(request),
        false => Request::KeyedProduce(Box::new(KeyedProduce { request, keys })),
    }
}

/// Returns the records of a [`Request::Produce`] or a [`Request::KeyedProduce`].
pub fn as_produce(request: &Request) -> Option<&ProduceRequest> {
    match request {
        Request::Produce(produce) => Some(produce),
        Request::KeyedProduce(keyed) => Some(&keyed.request),
        _ => None,
    }
}

/// Returns a copy of a request, which for a [`Request::KeyedProduce`] is a [`Request::Produce`].
pub fn without_keys(request: &Request) -> Request {
    match request {
        Request::KeyedProduce(keyed) => Request::Produce(keyed.request.clone()),
        request => request.clone(),
    }
}

/// The keys and gaps of one partition in a fetch response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct FetchDetail {
    /// For a follower, the key of each offset from the start of the first batch.
    pub keys: Vec<Key>,
    /// The changes that compaction has made to the batches.
    pub cleaned: Cleaned,
}

/// The details of the partitions that have any.
pub type FetchDetails = BTreeMap<TopicPartition, FetchDetail>;

/// See [`Response::KeyedFetch`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct KeyedFetch {
    /// The response. Its batches still list the records that were removed.
    pub response: FetchResponse,
    /// Their keys and gaps.
    pub details: FetchDetails,
}

impl KeyedFetch {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub fn wire_size(&self) -> u32 {
        let partitions = self.response.partitions.iter();
        16 + partitions.map(|it| 40 + fetched_bytes(&it.records, self.details.get(&it.partition))).sum::<u64>() as u32
    }
}

/// Splits a [`Response::KeyedFetch`] into a [`Response::Fetch`] and its details. Other responses have none.
#[inline]
pub fn split_details(response: Response) -> (Response, FetchDetails) {
    match response {
        Response::KeyedFetch(keyed) => (Response::Fetch(keyed.response), keyed.details),
        response => (response, FetchDetails::new()),
    }
}

/// Returns the size in bytes of what remains of fetched batches.
#[inline]
pub fn fetched_bytes(batches: &[Arc<RecordBatch>], detail: Option<&FetchDetail>) -> u64 {
    let size = |batch: &RecordBatch| {
        detail.map_or(batch.size, |it| it.cleaned.size(batch.base_offset, batch.next_offset(), batch.size))
    };
    batches.iter().map(|batch| u64::from(size(batch))).sum()
}

/// See [`Request::DeleteRecords`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteRecords {
    /// Each partition's new log start offset; `None` means its high watermark.
    pub offsets: Vec<(TopicPartition, Option<u64>)>,
    /// Maximum time that the leader waits for its followers.
    pub timeout: Span,
}

/// A partition's low watermark after DeleteRecords: the lowest log start offset of its live replicas.
pub type LowWatermark = (TopicPartition, Result<u64, ErrorCode>);

/// See [`Request::SearchTimestamps`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TimestampSearch {
    /// The partition.
    pub partition: TopicPartition,
    /// The requester's current leader epoch.
    pub current_leader_epoch: Option<i32>,
    /// The earliest timestamp wanted; `None` asks for the largest one (KIP-734).
    pub since: Option<Instant>,
}

/// The committed batches that may hold the result of a [`TimestampSearch`]. Only the gateway knows the timestamps of
/// single records, so it needs several batches if some have lost records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct TimestampCandidates {
    /// The batches, in the order of the log.
    pub batches: Vec<Arc<RecordBatch>>,
    /// Their offsets that were removed or are below the log start offset.
    pub hidden: crate::ranges::Ranges,
}
