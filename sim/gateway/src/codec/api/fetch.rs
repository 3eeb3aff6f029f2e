//! Fetch.

use std::collections::{BTreeMap, BTreeSet};

use bytes::BytesMut;
use faultline_types::fingerprint::IfSet;
use faultline_types::id::{ProducerId, TopicId, TopicPartition};
use faultline_types::kafka::cleanup::Cleaned;
use faultline_types::kafka::cleanup::messages::split_details;
use faultline_types::kafka::config::Text;
use faultline_types::kafka::protocol::{self as model, ErrorCode, FetchSession, FetchedPartition, Request, Response};
use faultline_types::kafka::transaction::TxnPart;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::fetch_request::FetchPartition;
use kafka_protocol::messages::fetch_response::{
    AbortedTransaction, FetchableTopicResponse, LeaderIdAndEpoch, NodeEndpoint, PartitionData,
};
use kafka_protocol::messages::{FetchRequest, FetchResponse};

use super::{UNEXPECTED, epoch, isolation, millis, offsets_topic};
use crate::codec::batch::write_marker;
use crate::codec::errors::code;
use crate::codec::records::write_empty;
use crate::codec::{Call, Caller, Codec, Header, message_sets, names};

/// The default of the broker's `fetch.max.bytes`.
const MAX_BYTES: i32 = 55 << 20;

pub(super) fn fetch(codec: &mut Codec, header: &Header, mut request: FetchRequest) -> Call {
    let Header { caller: Caller { broker, site, .. }, version, .. } = *header;
    let session = match codec.fetch_sessions.expand(broker, &mut request, codec.now) {
        Ok(session) => session,
        Err(error) => {
            return header.call(Vec::new(), move |_, _| FetchResponse::default().with_error_code(error.code()));
        }
    };
    let isolation = isolation(request.isolation_level);
    let mut partitions = BTreeMap::new();
    let mut topics = Vec::new();
    for topic in request.topics {
        let name = isolation.and(codec.topics.resolve(&topic.topic, topic.topic_id));
        let mut admit = |wanted: &FetchPartition| {
            let partition =
                codec.topics.readable_partition(name.as_ref().map_err(|error| *error)?, wanted.partition)?;
            let fetch = model::FetchPartition {
                partition,
                current_leader_epoch: epoch(wanted.current_leader_epoch),
                topic_id: names::incarnation(topic.topic_id).map_or(TopicId::ANY, |(_, id)| id),
                fetch_offset: u64::try_from(wanted.fetch_offset).map_err(|_| ResponseError::OffsetOutOfRange)?,
                last_fetched_epoch: None,
                log_start_offset: 0,
                max_bytes: wanted.partition_max_bytes.max(0) as u32,
            };
            partitions.insert(partition, fetch).map_or(Ok(partition), |_| Err(ResponseError::InvalidRequest))
        };
        let admitted: Vec<_> = topic.partitions.iter().map(|wanted| (wanted.partition, admit(wanted))).collect();
        topics.push((topic.topic, topic.topic_id, admitted));
    }
    let to_convert = if version < 4 { partitions.clone() } else { BTreeMap::new() };
    let fetch = model::FetchRequest {
        replica: None,
        replica_epoch: None,
        max_wait: millis(request.max_wait_ms),
        min_bytes: request.min_bytes.max(0) as u32,
        max_bytes: request.max_bytes.clamp(0, MAX_BYTES) as u32,
        session: FetchSession::default(),
        rack: (!request.rack_id.is_empty()).then(|| Text(request.rack_id.to_string())),
        partitions: partitions.into_values().collect(),
        forgotten: Vec::new(),
        isolation: IfSet(isolation.unwrap_or_default()),
    };
    header.call(vec![Request::Fetch(Box::new(fetch))], move |codec, mut responses| {
        let (fetched, details) = match responses.pop().map(split_details) {
            Some((Response::Fetch(response), details)) => (response.partitions, details),
            _ => Default::default(),
        };
        let fetched: BTreeMap<_, _> = fetched.into_iter().map(|it| (it.partition, it)).collect();
        // KIP-951.
        let hint = |fetched: &FetchedPartition| if version >= 16 { fetched.current_leader } else { None };
        let partition = |(index, admitted): (i32, Result<TopicPartition, ResponseError>)| {
            let failed = |error| PartitionData::default().with_error_code(error).with_high_watermark(-1);
            let mut data = match admitted.map(|partition| fetched.get(&partition)) {
                Ok(Some(fetched)) if fetched.error == ErrorCode::None => records(
                    codec,
                    fetched,
                    details.get(&fetched.partition).map_or(&Cleaned::default(), |it| &it.cleaned),
                ),
                Ok(Some(fetched)) => {
                    let leader = hint(fetched).map(|hint| {
                        LeaderIdAndEpoch::default()
                            .with_leader_id(hint.leader.0.into())
                            .with_leader_epoch(hint.leader_epoch)
                    });
                    failed(code(fetched.error)).with_current_leader(leader.unwrap_or_default())
                }
                Ok(None) => failed(UNEXPECTED),
                Err(error) => failed(error.code()),
            };
            if let Some(wanted) = admitted.ok().and_then(|partition| to_convert.get(&partition)) {
                let (batches, first) = (data.records.take().unwrap_or_default(), wanted.fetch_offset.cast_signed());
                data =
                    match message_sets::from_batches(&batches, (version >= 2).into(), first, wanted.max_bytes as usize)
                    {
                        Some(set) => data.with_records(Some(set)),
                        None => failed(ResponseError::CorruptMessage.code()),
                    };
            }
            data.with_partition_index(index)
        };
        let topic = |(name, id, partitions): (_, _, Vec<_>)| {
            FetchableTopicResponse::default()
                .with_topic(name)
                .with_topic_id(id)
                .with_partitions(partitions.into_iter().map(partition).collect())
        };
        let mut response =
            FetchResponse::default().with_responses(topics.into_iter().map(topic).collect()).with_session_id(session);
        for id in BTreeSet::from_iter(fetched.values().filter_map(hint).map(|hint| hint.leader)) {
            let (host, port, rack) = codec.address(site, id);
            let endpoint = NodeEndpoint::default().with_node_id(id.0.into()).with_host(host).with_port(port);
            response.node_endpoints.push(endpoint.with_rack(rack));
        }
        codec.fetch_sessions.trim(broker, &mut response);
        response
    })
}

fn records(codec: &Codec, fetched: &FetchedPartition, cleaned: &Cleaned) -> PartitionData {
    let mut records = BytesMut::with_capacity(fetched.records.iter().map(|batch| batch.size as usize).sum());
    for stored in &fetched.records {
        let removed = cleaned.removed.count(stored.base_offset, stored.next_offset());
        if removed == stored.values.len() as u64 || codec.store.was_compacted(fetched.partition, stored) {
            // A gap at the end would leave the client's position behind the one that its relay has reported.
            if !cleaned.is_gone(stored.base_offset, stored.next_offset()) || fetched.records.last() == Some(stored) {
                write_empty(stored, &mut records);
            }
            continue;
        }
        if let Some(TxnPart::Marker { outcome, coordinator_epoch }) = stored.transaction.0 {
            write_marker(stored, outcome, coordinator_epoch, &mut records);
            continue;
        }
        if fetched.partition.topic.is_internal() {
            offsets_topic::write(codec, stored, |offset| !cleaned.removed.contains(offset), &mut records);
            continue;
        }
        if codec.mirrored.write(stored, &mut records).is_some() {
            continue;
        }
        // If retention has freed a batch meanwhile, the client's next fetch gets OFFSET_OUT_OF_RANGE.
        let Some(batch) = codec.store.get(fetched.partition, stored) else { break };
        if removed == 0 {
            batch.write(stored, &mut records);
        } else {
            batch
                .write_remaining(stored, |offset| !cleaned.removed.contains(offset), &mut records)
                .expect("the records were validated when they were produced");
        }
    }
    let aborted = |&(producer, first_offset): &(ProducerId, u64)| {
        AbortedTransaction::default()
            .with_producer_id(producer.0.cast_signed().into())
            .with_first_offset(first_offset.cast_signed())
    };
    // The models give the last stable offset only to `read_committed` consumers. The others have no use for it.
    let stable = fetched.stable.0.as_deref();
    PartitionData::default()
        .with_high_watermark(fetched.high_watermark.cast_signed())
        .with_last_stable_offset(stable.map_or(fetched.high_watermark, |it| it.last_stable_offset).cast_signed())
        .with_aborted_transactions(Some(stable.iter().flat_map(|it| &it.aborted).map(aborted).collect()))
        .with_log_start_offset(fetched.log_start_offset.cast_signed())
        .with_preferred_read_replica(fetched.preferred_read_replica.map_or(-1, |id| id.0).into())
        .with_records(Some(records.freeze()))
}
