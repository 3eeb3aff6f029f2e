//! Finds the ids in a Produce request, whose payloads the models do not see.

use std::collections::BTreeMap;

use bytes::Bytes;
use faultline_gateway::codec::log::LogBatch;
use faultline_gateway::codec::reader::Reader;
use faultline_types::id::{Topic, TopicPartition};
use kafka_protocol::messages::{ProduceRequest, RequestHeader};
use kafka_protocol::protocol::{Decodable, HeaderVersion};

use crate::ids;

/// For each record of a partition's batch, the numbers of the input records that it mentions.
pub(crate) type Mentions = BTreeMap<TopicPartition, Vec<Vec<usize>>>;

/// Searches the batches for `topics`, when `count` input records exist. The gateway must have accepted `frame` as a
/// Produce request, because the decoder trusts its counts.
pub(crate) fn mentions(mut frame: Bytes, topics: &BTreeMap<String, Topic>, count: usize) -> Option<Mentions> {
    let version = Reader(frame.get(2..)?).short()?;
    RequestHeader::decode(&mut frame, ProduceRequest::header_version(version)).ok()?;
    let mut found = Mentions::new();
    for data in ProduceRequest::decode(&mut frame, version).ok()?.topic_data {
        let Some(&topic) = topics.get(data.name.as_str()) else { continue };
        found.extend(data.partition_data.iter().filter_map(|data| {
            let batch = *LogBatch::all(data.records.as_deref()?)?.first()?;
            let records = batch.map_records(|key, value| Some(ids::find(&[key, value], count)))?;
            Some((TopicPartition { topic, partition: data.index.try_into().ok()? }, records))
        }));
    }
    Some(found)
}
