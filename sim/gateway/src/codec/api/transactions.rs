//! InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit and EndTxn.

use std::collections::BTreeSet;

use faultline_types::id::{ProducerId, TopicPartition};
use faultline_types::kafka::group::messages::OffsetCommit;
use faultline_types::kafka::protocol::{ErrorCode, Request, Response};
use faultline_types::kafka::transaction::messages::{TxnRequest, TxnResponse, TxnSender};
use faultline_types::kafka::transaction::{Outcome, ProducerEpoch, TransactionalId, TxnVersion};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::add_partitions_to_txn_request::AddPartitionsToTxnTopic;
use kafka_protocol::messages::add_partitions_to_txn_response::{
    AddPartitionsToTxnPartitionResult, AddPartitionsToTxnTopicResult,
};
use kafka_protocol::messages::txn_offset_commit_request::TxnOffsetCommitRequestPartition;
use kafka_protocol::messages::txn_offset_commit_response::{
    TxnOffsetCommitResponsePartition, TxnOffsetCommitResponseTopic,
};
use kafka_protocol::messages::{
    self as wire, AddOffsetsToTxnRequest, AddOffsetsToTxnResponse, AddPartitionsToTxnRequest,
    AddPartitionsToTxnResponse, EndTxnRequest, EndTxnResponse, InitProducerIdRequest, InitProducerIdResponse,
    TxnOffsetCommitRequest, TxnOffsetCommitResponse,
};
use kafka_protocol::protocol::{Encodable, HeaderVersion};

use super::commits::Offsets;
use super::groups::{group, membership};
use super::{UNEXPECTED, millis};
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header};

/// The versions of an API from which a producer knows each change of the protocol.
#[derive(Clone, Copy)]
pub(super) struct Changes {
    /// PRODUCER_FENCED (KIP-588).
    fenced: i16,
    /// TRANSACTION_ABORTABLE (KIP-890).
    abortable: i16,
    /// Version 2 of the transaction protocol.
    v2: i16,
}

const NEVER: i16 = i16::MAX;
pub(super) const PRODUCE: Changes = Changes { fenced: NEVER, abortable: 11, v2: 12 };
const INIT_PRODUCER_ID: Changes = Changes { fenced: 4, abortable: 5, v2: NEVER };
const ADD_PARTITIONS: Changes = Changes { fenced: 2, abortable: NEVER, v2: NEVER };
const ADD_OFFSETS: Changes = Changes { fenced: 2, abortable: 4, v2: NEVER };
const COMMIT_OFFSETS: Changes = Changes { fenced: NEVER, abortable: 4, v2: 5 };
const END: Changes = Changes { fenced: 2, abortable: 4, v2: 5 };

impl Changes {
    /// Describes the sender of a request of this `version`.
    pub(super) fn sender(self, version: i16, id: &str, producer: ProducerEpoch) -> Result<TxnSender, ResponseError> {
        Ok(TxnSender {
            id: transactional_id(id)?,
            producer,
            version: if version >= self.v2 { TxnVersion::V2 } else { TxnVersion::V1 },
            knows_abortable: version >= self.abortable,
        })
    }

    /// Returns the number of an error, or of its predecessor if this `version` does not know it.
    pub(super) fn code(self, version: i16, error: ErrorCode) -> i16 {
        code(match error {
            ErrorCode::ProducerFenced if version < self.fenced => ErrorCode::InvalidProducerEpoch,
            ErrorCode::TransactionAbortable if version < self.abortable => ErrorCode::InvalidTxnState,
            other => other,
        })
    }

    /// Creates a call for `request`, unless the gateway refuses it. `respond` gets the response, or the error's number.
    fn call<R: Encodable + HeaderVersion>(
        self,
        header: &Header,
        request: Result<TxnRequest, ResponseError>,
        respond: impl FnOnce(Result<TxnResponse, i16>) -> R + 'static,
    ) -> Call {
        let version = header.version;
        let refused = request.as_ref().err().map(ResponseError::code);
        header.call(request.map(transaction_request).into_iter().collect(), move |_, mut responses| {
            respond(match responses.pop() {
                Some(Response::Transaction(it)) => it.error().map_or(Ok(it), |error| Err(self.code(version, error))),
                _ => Err(refused.unwrap_or(UNEXPECTED)),
            })
        })
    }
}

pub(super) fn transaction_request(request: TxnRequest) -> Request {
    Request::Transaction(Box::new(request))
}

pub(super) fn transactional_id(id: &str) -> Result<TransactionalId, ResponseError> {
    if id.is_empty() { Err(ResponseError::InvalidRequest) } else { Ok(TransactionalId(id.into())) }
}

/// Converts a producer's identity. No coordinator has issued a negative one.
fn producer(id: wire::ProducerId, epoch: i16) -> Result<ProducerEpoch, ResponseError> {
    let unsigned = u64::try_from(id.0).ok().zip(u16::try_from(epoch).ok());
    unsigned
        .map(|(id, epoch)| ProducerEpoch { id: ProducerId(id), epoch })
        .ok_or(ResponseError::InvalidProducerIdMapping)
}

/// Returns the error's number, the producer id and the epoch of a response.
fn identity(result: Result<ProducerEpoch, i16>) -> (i16, wire::ProducerId, i16) {
    match result {
        Ok(ProducerEpoch { id, epoch }) => (0, id.0.cast_signed().into(), epoch.cast_signed()),
        Err(error) => (error, (-1).into(), -1),
    }
}

pub(super) fn init_producer_id(_: &mut Codec, header: &Header, request: InitProducerIdRequest) -> Call {
    let response = |result| {
        let (error, id, epoch) = identity(result);
        InitProducerIdResponse::default().with_error_code(error).with_producer_id(id).with_producer_epoch(epoch)
    };
    let Some(id) = request.transactional_id.and_then(|id| transactional_id(&id).ok()) else {
        // A producer that is only idempotent always gets a new id.
        return header.call(vec![Request::InitProducerId], move |_, mut responses| match responses.pop() {
            Some(Response::InitProducerId(result)) => {
                response(result.map(|(id, epoch)| ProducerEpoch { id, epoch }).map_err(code))
            }
            _ => response(Err(UNEXPECTED)),
        });
    };
    let current = match (request.producer_id.0, request.producer_epoch) {
        _ if request.transaction_timeout_ms <= 0 => Err(ResponseError::InvalidTransactionTimeout),
        (-1, -1) => Ok(None),
        _ => producer(request.producer_id, request.producer_epoch).map(Some).or(Err(ResponseError::InvalidRequest)),
    };
    let timeout = millis(request.transaction_timeout_ms);
    let init = current.map(|current| TxnRequest::InitProducerId { id, timeout, current });
    INIT_PRODUCER_ID.call(header, init, move |result| match result {
        Ok(TxnResponse::InitProducerId(Ok(producer))) => response(Ok(producer)),
        other => response(Err(other.err().unwrap_or(UNEXPECTED))),
    })
}

pub(super) fn add_partitions(codec: &mut Codec, header: &Header, request: AddPartitionsToTxnRequest) -> Call {
    let admit = |topic: AddPartitionsToTxnTopic| {
        let partitions =
            topic.partitions.iter().map(|index| (*index, codec.topics.data_partition(&topic.name, *index)));
        let partitions: Vec<_> = partitions.collect();
        (topic.name, partitions)
    };
    let topics: Vec<_> = request.v3_and_below_topics.into_iter().map(admit).collect();
    let partitions: Result<BTreeSet<_>, _> = topics.iter().flat_map(|(_, all)| all).map(|(_, it)| *it).collect();
    let sender = producer(request.v3_and_below_producer_id, request.v3_and_below_producer_epoch)
        .and_then(|producer| ADD_PARTITIONS.sender(header.version, &request.v3_and_below_transactional_id, producer));
    // One bad partition fails the whole request (`KafkaApis.handleAddPartitionsToTxnRequest`).
    let add = partitions.or(Err(ResponseError::OperationNotAttempted)).and_then(|partitions| {
        Ok(TxnRequest::AddPartitions { sender: sender?, partitions: partitions.into_iter().collect() })
    });
    ADD_PARTITIONS.call(header, add, move |result| {
        let error = result.err().unwrap_or(0);
        let partition = |(index, admitted): (i32, Result<TopicPartition, ResponseError>)| {
            AddPartitionsToTxnPartitionResult::default()
                .with_partition_index(index)
                .with_partition_error_code(admitted.map_or_else(|refused| refused.code(), |_| error))
        };
        let topic = |(name, partitions): (_, Vec<_>)| {
            AddPartitionsToTxnTopicResult::default()
                .with_name(name)
                .with_results_by_partition(partitions.into_iter().map(partition).collect())
        };
        AddPartitionsToTxnResponse::default()
            .with_results_by_topic_v3_and_below(topics.into_iter().map(topic).collect())
    })
}

pub(super) fn add_offsets(_: &mut Codec, header: &Header, request: AddOffsetsToTxnRequest) -> Call {
    let add = producer(request.producer_id, request.producer_epoch)
        .and_then(|producer| ADD_OFFSETS.sender(header.version, &request.transactional_id, producer))
        .map(|sender| TxnRequest::AddOffsets { sender, group: group(&request.group_id) });
    ADD_OFFSETS
        .call(header, add, |result| AddOffsetsToTxnResponse::default().with_error_code(result.err().unwrap_or(0)))
}

pub(super) fn commit_offsets(codec: &mut Codec, header: &Header, request: TxnOffsetCommitRequest) -> Call {
    let mut offsets = Offsets::default();
    let mut topics = Vec::new();
    for topic in request.topics {
        let admit = |it: &TxnOffsetCommitRequestPartition| {
            let index = it.partition_index;
            let metadata = it.committed_metadata.as_deref();
            (
                index,
                offsets
                    .add(
                        codec,
                        (&topic.name, topic.topic_id),
                        index,
                        it.committed_offset,
                        it.committed_leader_epoch,
                        metadata,
                    )
                    .err(),
            )
        };
        let refused: Vec<_> = topic.partitions.iter().map(admit).collect();
        topics.push((topic.name, topic.topic_id, refused));
    }
    let instance = request.group_instance_id.as_deref();
    let membership =
        membership(codec, &request.group_id, &request.member_id, request.generation_id_or_member_epoch, instance);
    let commit = producer(request.producer_id, request.producer_epoch)
        .and_then(|producer| COMMIT_OFFSETS.sender(header.version, &request.transactional_id, producer))
        .and_then(|sender| {
            // Without offsets, every partition has an error of its own.
            let offsets = offsets.finish().ok_or(ResponseError::OperationNotAttempted)?;
            Ok(TxnRequest::CommitOffsets { sender, commit: OffsetCommit { membership, offsets } })
        });
    let version = header.version;
    COMMIT_OFFSETS.call(header, commit, move |result| {
        let error = match result.err().unwrap_or(0) {
            // KAFKA-7296: older Java producers treat it as fatal.
            loading if version < 2 && loading == code(ErrorCode::CoordinatorLoadInProgress) => {
                code(ErrorCode::CoordinatorNotAvailable)
            }
            other => other,
        };
        let partition = |(index, refused): (i32, Option<ResponseError>)| {
            TxnOffsetCommitResponsePartition::default()
                .with_partition_index(index)
                .with_error_code(refused.map_or(error, |it| it.code()))
        };
        let topic = |(name, id, partitions): (_, _, Vec<_>)| {
            TxnOffsetCommitResponseTopic::default()
                .with_topic_id(id)
                .with_name(name)
                .with_partitions(partitions.into_iter().map(partition).collect())
        };
        TxnOffsetCommitResponse::default().with_topics(topics.into_iter().map(topic).collect())
    })
}

pub(super) fn end(codec: &mut Codec, header: &Header, request: EndTxnRequest) -> Call {
    let outcome = if request.committed { Outcome::Commit } else { Outcome::Abort };
    let end = producer(request.producer_id, request.producer_epoch)
        .and_then(|producer| END.sender(header.version, &request.transactional_id, producer))
        .inspect(|sender| codec.retries.on_transaction_end(sender.producer.id))
        .map(|sender| TxnRequest::End { sender, outcome });
    END.call(header, end, |result| {
        let (error, id, epoch) = identity(match result {
            Ok(TxnResponse::End(Ok(producer))) => Ok(producer),
            other => Err(other.err().unwrap_or(UNEXPECTED)),
        });
        EndTxnResponse::default().with_error_code(error).with_producer_id(id).with_producer_epoch(epoch)
    })
}
