//! ListOffsets and OffsetForLeaderEpoch.

use std::cmp::Reverse;

use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::cleanup::messages::{TimestampCandidates, TimestampSearch};
use faultline_types::kafka::protocol::{EpochQuery, ErrorCode, OffsetQuery, OffsetSpec, Request, Response};
use faultline_types::kafka::transaction::IsolationLevel;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::list_offsets_request::ListOffsetsPartition;
use kafka_protocol::messages::list_offsets_response::{ListOffsetsPartitionResponse, ListOffsetsTopicResponse};
use kafka_protocol::messages::offset_for_leader_epoch_response::{EpochEndOffset, OffsetForLeaderTopicResult};
use kafka_protocol::messages::{
    ListOffsetsRequest, ListOffsetsResponse, OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse,
};

use super::{UNEXPECTED, epoch, isolation};
use crate::codec::batch::instant;
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header};

/// `ListOffsetsRequest.DEBUGGING_REPLICA_ID`, which gets the log end offset of any replica.
const DEBUGGING_REPLICA: BrokerId = BrokerId(-2);
const LATEST: i64 = -1;
const EARLIEST: i64 = -2;
const MAX_TIMESTAMP: i64 = -3;
/// Without tiered storage, the whole log is local.
const EARLIEST_LOCAL: i64 = -4;
const LATEST_TIERED: i64 = -5;
const EARLIEST_PENDING_UPLOAD: i64 = -6;

/// Offset, timestamp and leader epoch.
type Found = (i64, i64, i32);
const NOT_FOUND: Found = (-1, -1, -1);

pub(super) fn list_offsets(codec: &mut Codec, header: &Header, request: ListOffsetsRequest) -> Call {
    let isolation = isolation(request.isolation_level);
    let is_stable = isolation == Ok(IsolationLevel::ReadCommitted);
    let replica = Some(BrokerId(request.replica_id.0)).filter(|id| *id == DEBUGGING_REPLICA);
    let mut ends = Vec::new();
    let mut times = Vec::new();
    let mut topics = Vec::new();
    for topic in request.topics {
        let mut admit = |wanted: &ListOffsetsPartition| {
            let partition = isolation.and(codec.topics.partition(&topic.name, wanted.partition_index))?;
            let current_leader_epoch = epoch(wanted.current_leader_epoch);
            let end = |at| OffsetQuery { partition, current_leader_epoch, at, replica };
            match wanted.timestamp {
                LATEST if is_stable => ends.push(end(OffsetSpec::LastStable)),
                LATEST => ends.push(end(OffsetSpec::Latest)),
                EARLIEST => ends.push(end(OffsetSpec::Earliest)),
                EARLIEST_LOCAL if header.version >= 8 => ends.push(end(OffsetSpec::Earliest)),
                LATEST_TIERED if header.version >= 9 => ends.push(end(OffsetSpec::Earliest)),
                EARLIEST_PENDING_UPLOAD if header.version >= 11 => ends.push(end(OffsetSpec::Earliest)),
                ms if ms >= 0 || ms == MAX_TIMESTAMP && header.version >= 7 => {
                    times.push(TimestampSearch {
                        partition,
                        current_leader_epoch,
                        since: (ms >= 0).then(|| instant(ms)),
                    });
                    ends.extend(is_stable.then(|| end(OffsetSpec::LastStable)));
                }
                _ => return Err(ResponseError::UnsupportedVersion),
            }
            Ok(wanted.timestamp)
        };
        let admitted: Vec<_> = topic.partitions.iter().map(|wanted| (wanted.partition_index, admit(wanted))).collect();
        topics.push((topic.name, admitted));
    }
    let ends = (!ends.is_empty()).then_some(Request::ListOffsets(ends));
    let times = (!times.is_empty()).then_some(Request::SearchTimestamps(times));
    let has_epochs = header.version >= 4;
    header.call(ends.into_iter().chain(times).collect(), move |codec, responses| {
        let mut ends = Vec::new().into_iter();
        let mut times = Vec::new().into_iter();
        for response in responses {
            match response {
                Response::ListOffsets(answers) => ends = answers.into_iter(),
                Response::SearchTimestamps(answers) => times = answers.into_iter(),
                _ => {}
            }
        }
        // A broker answers the queries in their order.
        let mut answer = |admitted: Result<i64, ResponseError>| match admitted.map_err(|error| error.code())? {
            bound @ (LATEST | EARLIEST | EARLIEST_LOCAL | LATEST_TIERED | EARLIEST_PENDING_UPLOAD) => {
                match ends.next().ok_or(UNEXPECTED)? {
                    end if end.error != ErrorCode::None => Err(code(end.error)),
                    _ if matches!(bound, LATEST_TIERED | EARLIEST_PENDING_UPLOAD) => Ok(NOT_FOUND),
                    end => Ok((end.offset.cast_signed(), -1, end.leader_epoch)),
                }
            }
            ms => {
                let (partition, candidates) = times.next().ok_or(UNEXPECTED)?;
                // A `read_committed` consumer finds only records below the last stable offset.
                let limit = match is_stable.then(|| ends.next().ok_or(UNEXPECTED)).transpose()? {
                    Some(end) if end.error != ErrorCode::None => return Err(code(end.error)),
                    end => end.map_or(u64::MAX, |end| end.offset),
                };
                let found = search(codec, partition, &candidates.map_err(code)?, ms);
                Ok(found.filter(|(offset, ..)| offset.cast_unsigned() < limit).unwrap_or(NOT_FOUND))
            }
        };
        let mut partition = |(index, admitted)| {
            let (error, (offset, timestamp, epoch)) =
                answer(admitted).map_or_else(|error| (error, NOT_FOUND), |found| (0, found));
            ListOffsetsPartitionResponse::default()
                .with_partition_index(index)
                .with_error_code(error)
                .with_offset(offset)
                .with_timestamp(timestamp)
                .with_leader_epoch(if has_epochs { epoch } else { -1 })
        };
        let topic = |(name, partitions): (_, Vec<_>)| {
            ListOffsetsTopicResponse::default()
                .with_name(name)
                .with_partitions(partitions.into_iter().map(&mut partition).collect())
        };
        ListOffsetsResponse::default().with_topics(topics.into_iter().map(topic).collect())
    })
}

/// Returns the first record whose timestamp is not before `ms`, or for [`MAX_TIMESTAMP`] is the largest.
fn search(codec: &Codec, partition: TopicPartition, candidates: &TimestampCandidates, ms: i64) -> Option<Found> {
    let records = candidates.batches.iter().flat_map(|stored| {
        // With LogAppendTime, all records have the batch's timestamp.
        let own = codec.store.get(partition, stored).filter(|batch| batch.timestamp == stored.timestamp);
        let timestamps = own.and_then(|batch| batch.map_records(|record| record.timestamp)).unwrap_or_default();
        candidates.hidden.gaps(stored.base_offset, stored.next_offset()).map(move |offset| {
            let timestamp = timestamps.get((offset - stored.base_offset) as usize).copied();
            (offset.cast_signed(), timestamp.unwrap_or(stored.timestamp.as_ms().cast_signed()), stored.leader_epoch)
        })
    });
    match ms {
        MAX_TIMESTAMP => records.min_by_key(|(_, timestamp, _)| Reverse(*timestamp)),
        _ => records.into_iter().find(|(_, timestamp, _)| *timestamp >= ms),
    }
}

pub(super) fn offset_for_leader_epoch(
    codec: &mut Codec,
    header: &Header,
    request: OffsetForLeaderEpochRequest,
) -> Call {
    let mut queries = Vec::new();
    let mut topics = Vec::new();
    for topic in request.topics {
        let mut admitted = Vec::new();
        for wanted in &topic.partitions {
            let current_leader_epoch = epoch(wanted.current_leader_epoch);
            let leader_epoch = wanted.leader_epoch;
            let partition = codec.topics.partition(&topic.topic, wanted.partition);
            queries.extend(partition.map(|partition| EpochQuery { partition, current_leader_epoch, leader_epoch }));
            admitted.push((wanted.partition, partition.err()));
        }
        topics.push((topic.topic, admitted));
    }
    header.call(vec![Request::OffsetsForLeaderEpoch(queries)], move |_, mut responses| {
        let answers =
            if let Some(Response::OffsetsForLeaderEpoch(answers)) = responses.pop() { answers } else { Vec::new() };
        let mut answers = answers.into_iter();
        let mut partition = |(index, refused): (i32, Option<ResponseError>)| {
            let (error, end) = match refused {
                Some(error) => (error.code(), None),
                None => answers.next().map_or((UNEXPECTED, None), |answer| (code(answer.error), answer.end)),
            };
            let (epoch, offset) = end.map_or((-1, -1), |end| (end.epoch, end.end_offset.cast_signed()));
            EpochEndOffset::default()
                .with_partition(index)
                .with_error_code(error)
                .with_leader_epoch(epoch)
                .with_end_offset(offset)
        };
        let topic = |(name, partitions): (_, Vec<_>)| {
            OffsetForLeaderTopicResult::default()
                .with_topic(name)
                .with_partitions(partitions.into_iter().map(&mut partition).collect())
        };
        OffsetForLeaderEpochResponse::default().with_topics(topics.into_iter().map(topic).collect())
    })
}
