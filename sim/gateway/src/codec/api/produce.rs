//! Produce.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use faultline_types::fingerprint::IfSet;
use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::cleanup::messages::produce_request;
use faultline_types::kafka::config::{Acks, TimestampType};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::protocol::{self as model, ErrorCode, RecordBatch, Response};
use faultline_types::kafka::transaction::messages::TxnSender;
use faultline_types::kafka::transaction::{ProducerEpoch, TxnPart};
use faultline_types::time::Span;
use kafka_protocol::ResponseError::{self, UnknownServerError, UnknownTopicId, UnknownTopicOrPartition};
use kafka_protocol::messages::produce_request::PartitionProduceData;
use kafka_protocol::messages::produce_response::{
    LeaderIdAndEpoch, NodeEndpoint, PartitionProduceResponse, TopicProduceResponse,
};
use kafka_protocol::messages::{ProduceRequest, ProduceResponse, TransactionalId};

use super::transactions::PRODUCE;
use super::{UNEXPECTED, millis};
use crate::codec::batch::{Batch, MAX_DECOMPRESSED};
use crate::codec::records::{self, CODECS};
use crate::codec::retries::Attempt;
use crate::codec::{Call, Codec, Header, message_sets};

/// Maximum number of records in one request. A compressed batch can claim any count, and each record takes memory.
const MAX_RECORDS: usize = 500_000;
/// Bytes of decompressed records after which the remaining batches of a request are rejected.
const MAX_PLAIN_BYTES: u64 = 4 * MAX_DECOMPRESSED;

/// The batches of one request that go to the broker.
#[derive(Default)]
struct Admitted {
    transactional_id: Option<TransactionalId>,
    /// The producer of the transactional batches.
    sender: Option<Arc<TxnSender>>,
    attempts: Vec<Attempt>,
    rejected: Vec<(TopicPartition, Bytes)>,
    partitions: BTreeSet<TopicPartition>,
    records: usize,
    /// The keys of those records.
    keys: Vec<Key>,
    /// Whether a record has a key, or its topic may require one.
    needs_keys: bool,
    plain_bytes: u64,
}

impl Admitted {
    fn add(
        &mut self,
        codec: &mut Codec,
        header: &Header,
        topic: &str,
        data: PartitionProduceData,
    ) -> Result<TopicPartition, ResponseError> {
        let partition = codec.topics.data_partition(topic, data.index)?;
        let mut records = data.records.unwrap_or_default();
        if header.version < 3 && self.plain_bytes < MAX_PLAIN_BYTES {
            let Some(converted) = message_sets::to_batch(&records, MAX_RECORDS - self.records) else {
                self.plain_bytes += MAX_DECOMPRESSED;
                return Err(ResponseError::CorruptMessage);
            };
            records = converted;
        }
        let batch = Batch::parse(records, codec.wall)?;
        if self.records + batch.records > MAX_RECORDS {
            codec.note(format!("a Produce request with more than {MAX_RECORDS} records got MESSAGE_TOO_LARGE"));
            return Err(ResponseError::MessageTooLarge);
        }
        let (batch, keys) = self.validate(codec, header.caller.broker, partition.topic, batch)?;
        if codec.to_reject.take_if(|topic| *topic == partition.topic).is_some() {
            self.rejected.push((partition, batch.bytes));
            return Err(ResponseError::InvalidRecord);
        }
        if !codec.has_room(batch.size()) {
            return Err(ResponseError::UnknownServerError);
        }
        self.identify_sender(header.version, &batch)?;
        if !self.partitions.insert(partition) {
            return Err(ResponseError::InvalidRequest);
        }
        self.records += batch.records;
        self.needs_keys |=
            keys.iter().any(|key| *key != Key::NULL) || codec.may_compact(header.caller.broker, partition.topic);
        self.keys.extend(keys);
        codec.backlogs.add(header.caller.client, partition, batch.age(codec.wall), codec.now);
        let attempt = codec.retries.identify(header.caller, partition, batch, codec.now);
        codec.store.insert(partition, &attempt.values, &attempt.batch, codec.now);
        codec.export(&attempt);
        self.attempts.push(attempt);
        Ok(partition)
    }

    /// Reads a batch's records, and applies the topic's `compression.type` (`LogValidator`). Also returns the keys.
    fn validate(
        &mut self,
        codec: &mut Codec,
        broker: BrokerId,
        topic: Topic,
        batch: Batch,
    ) -> Result<(Batch, Vec<Key>), ResponseError> {
        if self.plain_bytes >= MAX_PLAIN_BYTES {
            codec.note(format!(
                "a Produce request of more than {} MiB when decompressed got MESSAGE_TOO_LARGE",
                MAX_PLAIN_BYTES >> 20
            ));
            return Err(ResponseError::MessageTooLarge);
        }
        let Some(plain) = batch.plain() else {
            self.plain_bytes += MAX_DECOMPRESSED;
            codec.note(format!(
                "a compressed batch that is corrupt or holds more than {} MiB got INVALID_RECORD",
                MAX_DECOMPRESSED >> 20
            ));
            return Err(ResponseError::InvalidRecord);
        };
        self.plain_bytes += plain.len() as u64;
        let keys = records::keys(&plain, batch.records).ok_or(ResponseError::InvalidRecord)?;
        let name = codec.dynamic_property(broker, topic, "compression.type", "compression.type");
        match (0..).zip(CODECS).find(|(number, known)| Some(*known) == name && *number != batch.codec) {
            None => Ok((batch, keys)),
            Some((number, _)) => {
                let bytes = batch.recompressed(number, &plain).ok_or(ResponseError::UnknownServerError)?;
                Ok((Batch::parse(bytes, codec.wall)?, keys))
            }
        }
    }

    /// Checks that a transactional batch has a transactional id, and the same producer as the others.
    fn identify_sender(&mut self, version: i16, batch: &Batch) -> Result<(), ResponseError> {
        let Some(mark) = batch.producer.filter(|_| batch.is_transactional) else { return Ok(()) };
        let producer = ProducerEpoch { id: mark.id, epoch: mark.epoch };
        let id = self.transactional_id.as_ref().ok_or(ResponseError::TransactionalIdAuthorizationFailed)?;
        match &self.sender {
            None => self.sender = Some(Arc::new(PRODUCE.sender(version, id, producer)?)),
            Some(sender) if sender.producer == producer => {}
            Some(_) => return Err(ResponseError::InvalidProducerIdMapping),
        }
        Ok(())
    }
}

impl Codec {
    /// Returns the value that a broker has for a topic's property, or else for its dynamic `synonym`.
    fn dynamic_property(&self, broker: BrokerId, topic: Topic, name: &str, synonym: &str) -> Option<&str> {
        let (_, dynamic) = self.brokers.get(&broker)?;
        let levels =
            [(Resource::Topic(topic), name), (Resource::Broker(broker), synonym), (Resource::Cluster, synonym)];
        levels.into_iter().find_map(|(level, name)| dynamic.get(level, name)).map(str::trim)
    }

    fn has_append_time(&self, broker: BrokerId, topic: Topic) -> bool {
        match self.dynamic_property(broker, topic, "message.timestamp.type", "log.message.timestamp.type") {
            Some(kind) => kind == "LogAppendTime",
            None => self
                .brokers
                .get(&broker)
                .is_some_and(|(file, _)| file.log_message_timestamp_type == TimestampType::LogAppendTime),
        }
    }

    /// Returns whether a broker may compact a topic. A codec for guests does not see the configuration.
    fn may_compact(&self, broker: BrokerId, topic: Topic) -> bool {
        let by_default = || self.brokers.get(&broker).is_some_and(|(file, _)| file.log_cleanup_policy.compacts);
        let policy = self.dynamic_property(broker, topic, "cleanup.policy", "log.cleanup.policy");
        !self.addresses.is_empty() || policy.map_or_else(by_default, |policy| policy.contains("compact"))
    }
}

pub(super) fn produce(codec: &mut Codec, header: &Header, request: ProduceRequest) -> Call {
    let acks = [(-1, Acks::All), (0, Acks::None), (1, Acks::Leader)]
        .into_iter()
        .find(|(number, _)| *number == request.acks)
        .map(|(_, acks)| acks);
    let mut admitted = Admitted { transactional_id: request.transactional_id, ..Admitted::default() };
    let mut topics = Vec::new();
    for topic in request.topic_data {
        let name =
            acks.ok_or(ResponseError::InvalidRequiredAcks).and(codec.topics.resolve(&topic.name, topic.topic_id));
        let admit = |data: PartitionProduceData| match &name {
            Ok(name) => (data.index, admitted.add(codec, header, name, data)),
            Err(error) => (data.index, Err(*error)),
        };
        let partitions: Vec<_> = topic.partition_data.into_iter().map(admit).collect();
        topics.push((topic.name, topic.topic_id, partitions));
    }
    let Admitted { attempts, rejected, sender, keys, needs_keys, .. } = admitted;
    // The brokers never see these, so no failed send shows them. An unknown topic may yet appear, and a full store has a note.
    let errors = topics.iter().flat_map(|(.., partitions)| partitions).filter_map(|(_, result)| result.err());
    let mut permanent =
        errors.filter(|error| !matches!(error, UnknownTopicOrPartition | UnknownTopicId | UnknownServerError));
    let refusal = if rejected.is_empty() { permanent.next() } else { None };
    let keys = if needs_keys { keys } else { Vec::new() };
    let batches: Vec<_> =
        attempts.iter().map(|attempt| (attempt.partition, Arc::new(model_batch(codec, attempt)))).collect();
    let timeout = millis(request.timeout_ms);
    let requests = acks
        .filter(|_| !batches.is_empty())
        .map(|acks| produce_request(model::ProduceRequest { acks, timeout, batches, sender: IfSet(sender) }, keys));
    if acks == Some(Acks::None) {
        return Call { attempts, rejected, refusal, ..Call::new(requests.into_iter().collect(), None) };
    }
    for attempt in &attempts {
        codec.retries.on_sent(attempt, codec.now);
        if codec.has_append_time(header.caller.broker, attempt.partition.topic) {
            codec.append_times.insert(attempt.values[0], None);
        }
    }
    let sent = attempts.clone();
    let version = header.version;
    let site = header.caller.site;
    let call = header.call(requests.into_iter().collect(), move |codec, mut responses| {
        let results = if let Some(Response::Produce(results)) = responses.pop() { results } else { Vec::new() };
        let results: BTreeMap<_, _> = results.into_iter().map(|result| (result.partition, result)).collect();
        let mut append_times = BTreeMap::new();
        for attempt in &sent {
            codec.store.on_answered(attempt.partition, &attempt.values);
            let has_failed = results.get(&attempt.partition).is_none_or(|result| result.error != ErrorCode::None);
            codec.retries.on_ended(attempt, has_failed, codec.now);
            if let (Some(time), false) = (codec.append_times.remove(&attempt.values[0]), has_failed) {
                // A retry that the leader discards has no append of its own.
                append_times.insert(attempt.partition, time.unwrap_or(codec.wall).as_ms().cast_signed());
            }
        }
        // KIP-951.
        let hint = |result: &model::ProduceResult| result.current_leader.filter(|_| version >= 10);
        let partition = |(index, admitted): (i32, Result<TopicPartition, ResponseError>)| {
            let (error, offset) = match admitted.map(|partition| results.get(&partition)) {
                Ok(Some(result)) => (
                    PRODUCE.code(version, result.error),
                    result.base_offset.filter(|_| result.error == ErrorCode::None),
                ),
                Ok(None) => (UNEXPECTED, None),
                Err(error) => (error.code(), None),
            };
            let leader = admitted.ok().and_then(|partition| hint(results.get(&partition)?)).map(|it| {
                LeaderIdAndEpoch::default().with_leader_id(it.leader.0.into()).with_leader_epoch(it.leader_epoch)
            });
            PartitionProduceResponse::default()
                .with_current_leader(leader.unwrap_or_default())
                .with_log_append_time_ms(admitted.ok().and_then(|id| append_times.get(&id).copied()).unwrap_or(-1))
                .with_index(index)
                .with_error_code(error)
                .with_base_offset(offset.map_or(-1, u64::cast_signed))
        };
        let topic = |(name, id, partitions): (_, _, Vec<_>)| {
            TopicProduceResponse::default()
                .with_name(name)
                .with_topic_id(id)
                .with_partition_responses(partitions.into_iter().map(partition).collect())
        };
        let leaders: BTreeSet<_> = results.values().filter_map(hint).map(|it| it.leader).collect();
        let endpoint = |id: BrokerId| {
            let (host, port, rack) = codec.address(site, id);
            NodeEndpoint::default().with_node_id(id.0.into()).with_host(host).with_port(port).with_rack(rack)
        };
        ProduceResponse::default()
            .with_responses(topics.into_iter().map(topic).collect())
            .with_node_endpoints(leaders.into_iter().map(endpoint).collect())
    });
    Call { attempts, rejected, refusal, ..call }
}

fn model_batch(codec: &Codec, Attempt { batch, values, .. }: &Attempt) -> RecordBatch {
    // Client libraries read the real clock, which is later than any run's. Its value would break a guest's determinism.
    let is_real_time = !codec.addresses.is_empty() && batch.timestamp > codec.wall + Span::from_secs(24 * 3_600);
    RecordBatch {
        base_offset: 0,
        leader_epoch: -1,
        producer: batch.producer,
        values: Arc::clone(values),
        content: None,
        size: batch.size() as u32,
        timestamp: if is_real_time { codec.wall } else { batch.timestamp },
        transaction: IfSet(batch.is_transactional.then_some(TxnPart::Data)),
    }
}
