//! ListOffsets and OffsetForLeaderEpoch.

use faultline_types::id::TopicPartition;
use faultline_types::kafka::protocol::{
    EpochQuery, ErrorCode, OffsetQuery, OffsetSpec, RecordBatch, Request, Response, TimeQuery,
};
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

const LATEST: i64 = -1;
const EARLIEST: i64 = -2;

/// Offset, timestamp and leader epoch.
type Found = (i64, i64, i32);
const NOT_FOUND: Found = (-1, -1, -1);

pub(super) fn list_offsets(codec: &mut Codec, header: &Header, request: ListOffsetsRequest) -> Call {
    let isolation = isolation(request.isolation_level);
    let is_stable = isolation == Ok(IsolationLevel::ReadCommitted);
    let mut ends = Vec::new();
    let mut times = Vec::new();
    let mut topics = Vec::new();
    for topic in request.topics {
        let mut admit = |wanted: &ListOffsetsPartition| {
            let partition = isolation.and(codec.topics.partition(&topic.name, wanted.partition_index))?;
            let current_leader_epoch = epoch(wanted.current_leader_epoch);
            let end = |at| OffsetQuery { partition, current_leader_epoch, at, replica: None };
            match wanted.timestamp {
                LATEST if is_stable => ends.push(end(OffsetSpec::LastStable)),
                LATEST => ends.push(end(OffsetSpec::Latest)),
                EARLIEST => ends.push(end(OffsetSpec::Earliest)),
                ms @ 0.. => {
                    times.push(TimeQuery { partition, current_leader_epoch, timestamp: instant(ms) });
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
    let times = (!times.is_empty()).then_some(Request::OffsetsForTimes(times));
    let has_epochs = header.version >= 4;
    header.call(ends.into_iter().chain(times).collect(), move |codec, responses| {
        let mut ends = Vec::new().into_iter();
        let mut times = Vec::new().into_iter();
        for response in responses {
            match response {
                Response::ListOffsets(answers) => ends = answers.into_iter(),
                Response::OffsetsForTimes(answers) => times = answers.into_iter(),
                _ => {}
            }
        }
        // A broker answers the queries in their order.
        let mut answer = |admitted: Result<i64, ResponseError>| match admitted.map_err(|error| error.code())? {
            ..0 => match ends.next().ok_or(UNEXPECTED)? {
                end if end.error == ErrorCode::None => Ok((end.offset.cast_signed(), -1, end.leader_epoch)),
                end => Err(code(end.error)),
            },
            ms => {
                let (partition, batch) = times.next().ok_or(UNEXPECTED)?;
                // A `read_committed` consumer finds only records below the last stable offset.
                let limit = match is_stable.then(|| ends.next().ok_or(UNEXPECTED)).transpose()? {
                    Some(end) if end.error != ErrorCode::None => return Err(code(end.error)),
                    end => end.map_or(u64::MAX, |end| end.offset),
                };
                let batch = batch.map_err(code)?.filter(|batch| batch.base_offset < limit);
                Ok(batch.map_or(NOT_FOUND, |batch| first_since(codec, partition, &batch, ms)))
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

/// Returns the first record of a batch whose timestamp is not before `ms`.
fn first_since(codec: &Codec, partition: TopicPartition, stored: &RecordBatch, ms: i64) -> Found {
    // With LogAppendTime, all records have the batch's timestamp.
    let own = codec.store.get(partition, stored).filter(|batch| batch.timestamp == stored.timestamp);
    let timestamps = own.and_then(|batch| batch.map_records(|record| record.timestamp)).unwrap_or_default();
    let first = (0..).zip(timestamps).find(|(_, timestamp)| *timestamp >= ms);
    let (index, timestamp) = first.unwrap_or((0, stored.timestamp.as_ms().cast_signed()));
    (stored.base_offset.cast_signed() + index, timestamp, stored.leader_epoch)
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
