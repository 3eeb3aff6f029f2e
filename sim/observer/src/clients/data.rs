//! Translates a modelled client's requests for metadata and records to Kafka's wire protocol, and the responses back.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use bytes::Bytes;
use faultline_gateway::codec::log::{LogBatch, encode_batch};
use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, ProducerId, TopicId, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::{
    CurrentLeader, EpochAnswer, EpochEnd, EpochQuery, ErrorCode, FetchRequest, FetchResponse, FetchedPartition,
    MetadataResponse, OffsetAnswer, OffsetQuery, OffsetSpec, PartitionMetadata, ProduceRequest, ProduceResult,
    RecordBatch, Request, Response,
};
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::time::{Instant, Span};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::{
    self as wire, fetch_request, list_offsets_request, offset_for_leader_epoch_request, produce_request,
};

use super::groups::MemberIds;
use crate::cluster::{Cluster, METADATA, broker, by_topic, numbers};
use crate::connection::{Encoder, decode, text};
use crate::error::{Error, check, modelled};

/// A request's frame, and the function that translates the frame of its response.
pub(super) type Encoded = Result<(Bytes, Box<dyn FnOnce(Bytes) -> Result<Response, Error>>), Error>;

/// The translator of one client.
#[derive(Clone)]
pub(super) struct Codec {
    pub(super) cluster: Rc<Cluster>,
    pub(super) members: Rc<RefCell<MemberIds>>,
}

impl Codec {
    pub(super) fn encode(&self, request: &Request, encoder: &mut Encoder) -> Encoded {
        match request {
            Request::Metadata { topics, .. } => {
                let topics = topics.clone().unwrap_or_else(|| self.cluster.topics().collect());
                self.exchange(encoder, METADATA, &self.cluster.metadata_request(topics.into_iter()), Self::metadata)
            }
            Request::Produce(request) => self.produce(request, encoder),
            Request::Fetch(request) => self.fetch(request, encoder),
            Request::ListOffsets(queries) => self.list_offsets(queries, encoder),
            Request::OffsetsForLeaderEpoch(queries) => self.epoch_ends(queries, encoder),
            Request::InitProducerId => {
                let request = wire::InitProducerIdRequest::default()
                    .with_transactional_id(None)
                    .with_transaction_timeout_ms(i32::MAX);
                self.exchange(encoder, 4, &request, |_, response| {
                    let id = (ProducerId(response.producer_id.0 as u64), response.producer_epoch as u16);
                    Ok(Response::InitProducerId(outcome(response.error_code)?.map(|()| id)))
                })
            }
            Request::Group(request) => self.group(request, encoder),
            _ => Err(Error::Invalid("a client sent a request that the observer does not support".to_owned())),
        }
    }

    /// Encodes a request in the newest version up to `newest`. `translate` gets its response.
    pub(super) fn exchange<R: kafka_protocol::protocol::Request + 'static>(
        &self,
        encoder: &mut Encoder,
        newest: i16,
        request: &R,
        translate: impl FnOnce(&Self, R::Response) -> Result<Response, Error> + 'static,
    ) -> Encoded {
        let (frame, version) = encoder.encode(newest, request)?;
        let codec = self.clone();
        Ok((frame, Box::new(move |frame| translate(&codec, decode::<R>(frame, version)?))))
    }

    fn metadata(&self, response: wire::MetadataResponse) -> Result<Response, Error> {
        self.cluster.learn(&response);
        let ids = |ids: &[wire::BrokerId]| Unhashed(ids.iter().map(|id| BrokerId(id.0)).collect());
        let mut partitions = Vec::new();
        let mut unknown_topics = Vec::new();
        for topic in &response.topics {
            let name = topic.name.as_ref().map_or("", |name| name.as_str());
            if error(topic.error_code)? != ErrorCode::None {
                unknown_topics.extend(self.cluster.topic(name));
            }
            partitions.extend(topic.partitions.iter().filter_map(|it| {
                Some(PartitionMetadata {
                    partition: self.cluster.partition(name, it.partition_index)?,
                    error: modelled(it.error_code),
                    leader: broker(it.leader_id),
                    leader_epoch: it.leader_epoch,
                    topic_id: TopicId::FIRST,
                    replicas: ids(&it.replica_nodes),
                    isr: ids(&it.isr_nodes),
                })
            }));
        }
        partitions.sort_by_key(|it| it.partition);
        let mut brokers: Vec<BrokerId> = response.brokers.iter().filter_map(|it| broker(it.node_id)).collect();
        brokers.retain(|id| self.cluster.deployment.broker(*id).is_some());
        brokers.sort_unstable();
        let controller = broker(response.controller_id);
        Ok(Response::Metadata(Arc::new(MetadataResponse { controller, brokers, partitions, unknown_topics })))
    }

    fn produce(&self, request: &ProduceRequest, encoder: &mut Encoder) -> Encoded {
        let value = vec![b'x'; self.cluster.scenario.workload.record_size as usize];
        let batches = request.batches.iter().map(|(partition, batch)| {
            let data = produce_request::PartitionProduceData::default().with_index(partition.partition.into());
            (*partition, data.with_records(Some(encode_batch(batch, &value))))
        });
        let topics = by_topic(batches).map(|(topic, data)| {
            produce_request::TopicProduceData::default().with_name(self.cluster.name(topic)).with_partition_data(data)
        });
        let acks = match request.acks {
            Acks::None => 0,
            Acks::Leader => 1,
            Acks::All => -1,
        };
        let request = wire::ProduceRequest::default()
            .with_acks(acks)
            .with_timeout_ms(ms(request.timeout))
            .with_topic_data(topics.collect());
        self.exchange(encoder, 11, &request, |codec, response| {
            let mut results = Vec::new();
            for topic in &response.responses {
                for it in &topic.partition_responses {
                    let Some(partition) = codec.cluster.partition(&topic.name, it.index) else { continue };
                    let current_leader = hint(it.current_leader.leader_id, it.current_leader.leader_epoch);
                    let error = error(it.error_code)?;
                    let base_offset = it.base_offset.try_into().ok();
                    results.push(ProduceResult { partition, error, base_offset, current_leader });
                }
            }
            Ok(Response::Produce(results))
        })
    }

    fn fetch(&self, request: &FetchRequest, encoder: &mut Encoder) -> Encoded {
        let partitions = request.partitions.iter().map(|it| {
            let partition = fetch_request::FetchPartition::default()
                .with_partition(it.partition.partition.into())
                .with_current_leader_epoch(it.current_leader_epoch.unwrap_or(-1))
                .with_fetch_offset(it.fetch_offset as i64)
                .with_partition_max_bytes(limit(it.max_bytes));
            (it.partition, partition)
        });
        let topics = by_topic(partitions).map(|(topic, it)| {
            fetch_request::FetchTopic::default().with_topic(self.cluster.name(topic)).with_partitions(it)
        });
        let forgotten = numbers(&request.forgotten).map(|(topic, it)| {
            fetch_request::ForgottenTopic::default().with_topic(self.cluster.name(topic)).with_partitions(it)
        });
        let request = wire::FetchRequest::default()
            .with_max_wait_ms(ms(request.max_wait))
            .with_min_bytes(limit(request.min_bytes))
            .with_max_bytes(limit(request.max_bytes))
            .with_isolation_level((request.isolation.0 == IsolationLevel::ReadCommitted).into())
            .with_session_id(request.session.id.cast_signed())
            .with_session_epoch(request.session.epoch.cast_signed())
            .with_rack_id(text(request.rack.as_ref().map_or("", |rack| &rack.0)))
            .with_topics(topics.collect())
            .with_forgotten_topics_data(forgotten.collect());
        self.exchange(encoder, 12, &request, |codec, response| {
            let mut partitions = Vec::new();
            for topic in &response.responses {
                for it in &topic.partitions {
                    let Some(partition) = codec.cluster.partition(&topic.topic, it.partition_index) else { continue };
                    partitions.push(FetchedPartition {
                        partition,
                        error: error(it.error_code)?,
                        high_watermark: it.high_watermark.max(0) as u64,
                        log_start_offset: it.log_start_offset.max(0) as u64,
                        diverging_epoch: None,
                        preferred_read_replica: broker(it.preferred_read_replica),
                        current_leader: hint(it.current_leader.leader_id, it.current_leader.leader_epoch),
                        records: batches(it.records.as_deref().unwrap_or_default())
                            .map_err(|it| it.about(topic.topic.as_str()))?,
                        stable: Default::default(),
                    });
                }
            }
            let error = error(response.error_code)?;
            let session = response.session_id.cast_unsigned();
            Ok(Response::Fetch(FetchResponse { error, session, partitions }))
        })
    }

    fn list_offsets(&self, queries: &[OffsetQuery], encoder: &mut Encoder) -> Encoded {
        let partitions = queries.iter().map(|it| {
            let partition = list_offsets_request::ListOffsetsPartition::default()
                .with_partition_index(it.partition.partition.into())
                .with_current_leader_epoch(it.current_leader_epoch.unwrap_or(-1))
                .with_timestamp(if it.at == OffsetSpec::Earliest { -2 } else { -1 });
            (it.partition, partition)
        });
        let topics = by_topic(partitions).map(|(topic, it)| {
            list_offsets_request::ListOffsetsTopic::default().with_name(self.cluster.name(topic)).with_partitions(it)
        });
        let request = wire::ListOffsetsRequest::default().with_replica_id((-1).into()).with_topics(topics.collect());
        self.exchange(encoder, 7, &request, |codec, response| {
            let mut answers = Vec::new();
            for topic in &response.topics {
                for it in &topic.partitions {
                    let Some(partition) = codec.cluster.partition(&topic.name, it.partition_index) else { continue };
                    let error = error(it.error_code)?;
                    let offset = it.offset.max(0) as u64;
                    answers.push(OffsetAnswer { partition, error, offset, leader_epoch: it.leader_epoch });
                }
            }
            Ok(Response::ListOffsets(answers))
        })
    }

    fn epoch_ends(&self, queries: &[EpochQuery], encoder: &mut Encoder) -> Encoded {
        use offset_for_leader_epoch_request::{OffsetForLeaderPartition, OffsetForLeaderTopic};
        let partitions = queries.iter().map(|it| {
            let partition = OffsetForLeaderPartition::default()
                .with_partition(it.partition.partition.into())
                .with_current_leader_epoch(it.current_leader_epoch.unwrap_or(-1))
                .with_leader_epoch(it.leader_epoch);
            (it.partition, partition)
        });
        let topics = by_topic(partitions).map(|(topic, it)| {
            OffsetForLeaderTopic::default().with_topic(self.cluster.name(topic)).with_partitions(it)
        });
        let request =
            wire::OffsetForLeaderEpochRequest::default().with_replica_id((-1).into()).with_topics(topics.collect());
        self.exchange(encoder, 4, &request, |codec, response| {
            let mut answers = Vec::new();
            for topic in &response.topics {
                for it in &topic.partitions {
                    let Some(partition) = codec.cluster.partition(&topic.topic, it.partition) else { continue };
                    let end =
                        it.end_offset.try_into().ok().map(|end_offset| EpochEnd { epoch: it.leader_epoch, end_offset });
                    answers.push(EpochAnswer { partition, error: error(it.error_code)?, end });
                }
            }
            Ok(Response::OffsetsForLeaderEpoch(answers))
        })
    }
}

/// Decodes the records of a Fetch response. Each record's key is its number.
pub(crate) fn batches(bytes: &[u8]) -> Result<Vec<Arc<RecordBatch>>, Error> {
    let decode = |batch: &LogBatch<'_>| {
        let values = batch.map_records(|key, _| Some(ValueId(u64::from_be_bytes(key.try_into().ok()?))))?;
        let is_dense = !values.is_empty() && batch.base_offset + values.len() as u64 == batch.next_offset;
        is_dense.then(|| {
            Arc::new(RecordBatch {
                base_offset: batch.base_offset,
                leader_epoch: batch.leader_epoch,
                producer: batch.producer,
                values: values.into(),
                content: None,
                size: batch.size as u32,
                timestamp: Instant::from_ns((batch.timestamp_ms.max(0) as u64).saturating_mul(1_000_000)),
                transaction: Default::default(),
            })
        })
    };
    let all = LogBatch::all(bytes).and_then(|batches| batches.iter().map(decode).collect());
    all.ok_or_else(|| {
        Error::Invalid("a batch is corrupt, compacted, transactional or not written by this run".to_owned())
    })
}

/// Returns the models' error for a code. A missing permission fails the observer, since it is no fault of the cluster.
pub(super) fn error(code: i16) -> Result<ErrorCode, Error> {
    use ResponseError::{ClusterAuthorizationFailed, GroupAuthorizationFailed, TopicAuthorizationFailed};
    match ResponseError::try_from_code(code) {
        Some(TopicAuthorizationFailed | GroupAuthorizationFailed | ClusterAuthorizationFailed) => {
            check(code, Some("the user needs all operations on topics and groups with the prefix `faultline-`"))?;
            Ok(ErrorCode::UnknownServerError)
        }
        _ => Ok(modelled(code)),
    }
}

/// Like [`error`], with success as `Ok`.
pub(super) fn outcome(code: i16) -> Result<Result<(), ErrorCode>, Error> {
    Ok(Some(error(code)?).filter(|error| *error != ErrorCode::None).map_or(Ok(()), Err))
}

pub(super) fn ms(span: Span) -> i32 {
    span.as_ms().try_into().unwrap_or(i32::MAX)
}

fn limit(bytes: u32) -> i32 {
    bytes.try_into().unwrap_or(i32::MAX)
}

fn hint(leader: wire::BrokerId, leader_epoch: i32) -> Option<CurrentLeader> {
    broker(leader).map(|leader| CurrentLeader { leader, leader_epoch })
}
