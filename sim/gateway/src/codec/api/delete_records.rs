//! DeleteRecords.

use faultline_types::kafka::cleanup::messages::DeleteRecords;
use faultline_types::kafka::protocol::{Request, Response};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::delete_records_request::DeleteRecordsPartition;
use kafka_protocol::messages::delete_records_response::{DeleteRecordsPartitionResult, DeleteRecordsTopicResult};
use kafka_protocol::messages::{DeleteRecordsRequest, DeleteRecordsResponse};

use super::{UNEXPECTED, millis};
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header};

/// The offset that stands for the high watermark.
const HIGH_WATERMARK: i64 = -1;

pub(super) fn delete(codec: &mut Codec, header: &Header, request: DeleteRecordsRequest) -> Call {
    let mut offsets = Vec::new();
    let mut topics = Vec::new();
    for topic in request.topics {
        let mut admit = |wanted: &DeleteRecordsPartition| {
            let partition = codec.topics.partition(&topic.name, wanted.partition_index)?;
            // Any other negative offset becomes a huge one, which is out of range too.
            offsets.push((partition, (wanted.offset != HIGH_WATERMARK).then_some(wanted.offset.cast_unsigned())));
            Ok(())
        };
        let admitted: Vec<_> = topic.partitions.iter().map(|wanted| (wanted.partition_index, admit(wanted))).collect();
        topics.push((topic.name, admitted));
    }
    let deletion = DeleteRecords { offsets, timeout: millis(request.timeout_ms) };
    header.call(vec![Request::DeleteRecords(Box::new(deletion))], move |_, mut responses| {
        let results = if let Some(Response::DeleteRecords(results)) = responses.pop() { results } else { Vec::new() };
        let mut results = results.into_iter();
        let mut partition = |(index, admitted): (i32, Result<(), ResponseError>)| {
            let result =
                admitted.map_err(|error| error.code()).and_then(|()| results.next().ok_or(UNEXPECTED)?.1.map_err(code));
            DeleteRecordsPartitionResult::default()
                .with_partition_index(index)
                .with_low_watermark(result.map_or(-1, u64::cast_signed))
                .with_error_code(result.err().unwrap_or(0))
        };
        let topic = |(name, partitions): (_, Vec<_>)| {
            DeleteRecordsTopicResult::default()
                .with_name(name)
                .with_partitions(partitions.into_iter().map(&mut partition).collect())
        };
        DeleteRecordsResponse::default().with_topics(topics.into_iter().map(topic).collect())
    })
}
