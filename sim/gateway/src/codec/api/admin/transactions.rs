//! DescribeProducers, ListTransactions, DescribeTransactions and WriteTxnMarkers, with which tools find and abort
//! hanging transactions (KIP-664).

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{ProducerId, Topic, TopicPartition};
use faultline_types::kafka::protocol::{ErrorCode, Response};
use faultline_types::kafka::tools::{ActiveProducer, ToolRequest, ToolResponse};
use faultline_types::kafka::transaction::messages::{Marker, TxnResponse};
use faultline_types::kafka::transaction::{Outcome, ProducerEpoch, TransactionalId, TxnRecord, TxnState};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_producers_response::{PartitionResponse, ProducerState, TopicResponse};
use kafka_protocol::messages::describe_transactions_response::{TopicData, TransactionState};
use kafka_protocol::messages::write_txn_markers_request::WritableTxnMarker;
use kafka_protocol::messages::write_txn_markers_response::{
    WritableTxnMarkerPartitionResult, WritableTxnMarkerResult, WritableTxnMarkerTopicResult,
};
use kafka_protocol::messages::{
    DescribeProducersRequest, DescribeProducersResponse, DescribeTransactionsRequest, DescribeTransactionsResponse,
    ListTransactionsRequest, ListTransactionsResponse, WriteTxnMarkersRequest, WriteTxnMarkersResponse,
    list_transactions_response,
};

use super::{failure, tool_response};
use crate::codec::api::{UNEXPECTED, text};
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header, pattern};

/// Kafka's names of the states. The model never is in the last two.
const STATES: [&str; 8] = [
    "Empty",
    "Ongoing",
    "PrepareCommit",
    "PrepareAbort",
    "CompleteCommit",
    "CompleteAbort",
    "PrepareEpochFence",
    "Dead",
];

const fn state_name(state: TxnState) -> &'static str {
    match state {
        TxnState::Empty => "Empty",
        TxnState::Ongoing => "Ongoing",
        TxnState::Prepare(Outcome::Commit) => "PrepareCommit",
        TxnState::Prepare(Outcome::Abort) => "PrepareAbort",
        TxnState::Complete(Outcome::Commit) => "CompleteCommit",
        TxnState::Complete(Outcome::Abort) => "CompleteAbort",
    }
}

/// Returns the start of the epoch's last transaction in milliseconds since 1970, or -1 if it has had none.
fn start_ms(record: &TxnRecord) -> i64 {
    if record.state == TxnState::Empty { -1 } else { record.started.as_ms().cast_signed() }
}

pub(in crate::codec::api) fn describe_producers(
    codec: &mut Codec,
    header: &Header,
    request: DescribeProducersRequest,
) -> Call {
    let partitions = codec.known(request.topics.iter().map(|it| (&it.name, &it.partition_indexes)));
    header.call(vec![ToolRequest::DescribeProducers(partitions).into()], move |codec, mut responses| {
        let (results, missing) = match tool_response(responses.pop()) {
            ToolResponse::Producers(results) => {
                (results.into_iter().collect(), code(ErrorCode::UnknownTopicOrPartition))
            }
            other => (BTreeMap::new(), failure(&other)),
        };
        let topics = request.topics.into_iter().map(|topic| {
            let partitions = topic.partition_indexes.iter().map(|&index| {
                let response = PartitionResponse::default().with_partition_index(index).with_error_message(None);
                match codec.find(&results, &topic.name, index) {
                    Some(Ok(producers)) => response.with_active_producers(producers.iter().map(producer).collect()),
                    Some(Err(error)) => response.with_error_code(code(*error)),
                    None => response.with_error_code(missing),
                }
            });
            TopicResponse::default().with_partitions(partitions.collect()).with_name(topic.name)
        });
        DescribeProducersResponse::default().with_topics(topics.collect())
    })
}

fn producer(active: &ActiveProducer) -> ProducerState {
    ProducerState::default()
        .with_producer_id(active.producer.id.0.cast_signed().into())
        .with_producer_epoch(active.producer.epoch.into())
        .with_last_sequence(active.last_sequence.map_or(-1, u32::cast_signed))
        .with_last_timestamp(active.last_timestamp.as_ms().cast_signed())
        .with_coordinator_epoch(active.coordinator_epoch)
        .with_current_txn_start_offset(active.transaction_start.map_or(-1, u64::cast_signed))
}

pub(in crate::codec::api) fn list(_: &mut Codec, header: &Header, request: ListTransactionsRequest) -> Call {
    header.call(vec![ToolRequest::DescribeTransactions(None).into()], move |_, mut responses| {
        let response = ListTransactionsResponse::default();
        let (records, now) = match tool_response(responses.pop()) {
            ToolResponse::Transactions { states, wall } => (states, wall.as_ms().cast_signed()),
            other => return response.with_error_code(failure(&other)),
        };
        let pattern = request.transactional_id_pattern.as_deref().filter(|it| !it.is_empty());
        let Ok(pattern) = pattern.map(pattern::compile).transpose() else {
            return response.with_error_code(ResponseError::InvalidRegularExpression.code());
        };
        let states: BTreeSet<&str> = request.state_filters.iter().map(|it| it.as_str()).collect();
        let producers: BTreeSet<u64> = request.producer_id_filters.iter().map(|it| it.0.cast_unsigned()).collect();
        let is_wanted = |it: &&TxnRecord| {
            (states.is_empty() || states.contains(state_name(it.state)))
                && (producers.is_empty() || producers.contains(&it.producer.id.0))
                && (request.duration_filter < 0 || now - start_ms(it) > request.duration_filter)
                && pattern.as_ref().is_none_or(|pattern| pattern.is_match(&it.id.0))
        };
        let listed = |it: &TxnRecord| {
            list_transactions_response::TransactionState::default()
                .with_transactional_id(text(&*it.id.0).into())
                .with_producer_id(it.producer.id.0.cast_signed().into())
                .with_transaction_state(state_name(it.state).into())
        };
        response
            .with_transaction_states(records.iter().filter(is_wanted).map(listed).collect())
            .with_unknown_state_filters(states.into_iter().filter(|it| !STATES.contains(it)).map(text).collect())
    })
}

pub(in crate::codec::api) fn describe(_: &mut Codec, header: &Header, request: DescribeTransactionsRequest) -> Call {
    let ids = request.transactional_ids;
    let requests =
        ids.iter().map(|id| ToolRequest::DescribeTransactions(Some(TransactionalId(id.as_str().into()))).into());
    header.call(requests.collect(), move |codec, responses| {
        let failed = |error| TransactionState::default().with_error_code(error);
        let states = ids.into_iter().zip(responses).map(|(id, response)| {
            let state = match tool_response(Some(response)) {
                _ if id.is_empty() => failed(ResponseError::InvalidRequest.code()),
                ToolResponse::Transactions { states, .. } => match states.first() {
                    Some(record) => described(codec, record),
                    None => failed(ResponseError::TransactionalIdNotFound.code()),
                },
                other => failed(failure(&other)),
            };
            state.with_transactional_id(id)
        });
        DescribeTransactionsResponse::default().with_transaction_states(states.collect())
    })
}

fn described(codec: &Codec, record: &TxnRecord) -> TransactionState {
    let topics = codec.by_topic(record.partitions.iter().map(|id| (*id, id.partition.into())));
    TransactionState::default()
        .with_transaction_state(state_name(record.state).into())
        .with_transaction_timeout_ms(i32::try_from(record.timeout.as_ms()).unwrap_or(i32::MAX))
        .with_transaction_start_time_ms(start_ms(record))
        .with_producer_id(record.producer.id.0.cast_signed().into())
        .with_producer_epoch(record.producer.epoch.cast_signed())
        .with_topics(topics.map(|(name, all)| TopicData::default().with_topic(name).with_partitions(all)).collect())
}

pub(in crate::codec::api) fn write_markers(
    codec: &mut Codec,
    header: &Header,
    request: WriteTxnMarkersRequest,
) -> Call {
    let mut plans = Vec::new();
    for wanted in &request.markers {
        for topic in &wanted.topics {
            plans.extend(topic.partition_indexes.iter().map(|index| marker(codec, wanted, &topic.name, *index)));
        }
    }
    let markers: Vec<_> = plans.iter().flatten().copied().collect();
    let write = (!markers.is_empty()).then(|| ToolRequest::WriteMarkers(markers).into());
    header.call(write.into_iter().collect(), move |_, mut responses| {
        let mut written = match responses.pop() {
            Some(Response::Transaction(TxnResponse::WriteMarkers(errors))) => errors.into_iter(),
            _ => Vec::new().into_iter(),
        };
        let mut errors =
            plans.into_iter().map(|plan| plan.map_or_else(|it| it.code(), |_| written.next().map_or(UNEXPECTED, code)));
        let results = request.markers.into_iter().map(|wanted| {
            let topics = wanted.topics.into_iter().map(|topic| {
                let partitions = topic.partition_indexes.into_iter().zip(&mut errors).map(|(index, error)| {
                    WritableTxnMarkerPartitionResult::default().with_partition_index(index).with_error_code(error)
                });
                WritableTxnMarkerTopicResult::default().with_name(topic.name).with_partitions(partitions.collect())
            });
            WritableTxnMarkerResult::default().with_producer_id(wanted.producer_id).with_topics(topics.collect())
        });
        WriteTxnMarkersResponse::default().with_markers(results.collect())
    })
}

fn marker(
    codec: &Codec,
    wanted: &WritableTxnMarker,
    name: &str,
    index: i32,
) -> Result<(Marker, TopicPartition), ResponseError> {
    let partition = codec.topics.partition(name, index)?;
    if partition.topic == Topic::TRANSACTION_STATE {
        return Err(ResponseError::InvalidTopicException);
    }
    let (Ok(id), Ok(epoch)) = (wanted.producer_id.0.try_into(), wanted.producer_epoch.try_into()) else {
        return Err(ResponseError::InvalidRequest);
    };
    let marker = Marker {
        producer: ProducerEpoch { id: ProducerId(id), epoch },
        coordinator_epoch: wanted.coordinator_epoch,
        outcome: if wanted.transaction_result { Outcome::Commit } else { Outcome::Abort },
        is_bumped: false,
    };
    Ok((marker, partition))
}
