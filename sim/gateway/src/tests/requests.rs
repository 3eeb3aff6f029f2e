//! Builders for the requests that the tests send, and the steps that several tests share.

use std::io::Write;

use bytes::{BufMut, Bytes, BytesMut};
use faultline_types::application::Socket;
use kafka_protocol::messages::add_partitions_to_txn_request::AddPartitionsToTxnTopic;
use kafka_protocol::messages::create_topics_request::{
    CreatableReplicaAssignment, CreatableTopic, CreatableTopicConfig,
};
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::fetch_response::PartitionData;
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::sync_group_request::SyncGroupRequestAssignment;
use kafka_protocol::messages::txn_offset_commit_request::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};
use kafka_protocol::messages::*;
use kafka_protocol::protocol::StrBytes;

use super::{LONDON, NOW_MS, Rig};

pub(super) const TOPIC: &str = "orders";
pub(super) const GROUP: &str = "billing";
pub(super) const TRANSACTIONAL_ID: &str = "payments";
/// A `ConsumerProtocolAssignment` with partition 0 of the topic.
pub(super) const WHOLE_TOPIC: &str = "\0\0\0\0\0\x01\0\x06orders\0\0\0\x01\0\0\0\0";

pub(super) fn topic() -> TopicName {
    TopicName(TOPIC.into())
}

pub(super) fn group() -> GroupId {
    GroupId(GROUP.into())
}

/// The compression of a batch.
#[derive(Clone, Copy, Debug)]
pub(super) enum Compression {
    None,
    Gzip,
    Snappy,
    XerialSnappy,
    Lz4,
    Zstd,
}

impl Compression {
    pub(super) const ALL: [Self; 6] = [Self::None, Self::Gzip, Self::Snappy, Self::XerialSnappy, Self::Lz4, Self::Zstd];

    /// Returns the codec's number and the compressed bytes.
    fn apply(self, plain: &[u8]) -> (i16, Vec<u8>) {
        let snappy = || snap::raw::Encoder::new().compress_vec(plain).unwrap();
        match self {
            Self::None => (0, plain.to_vec()),
            Self::Gzip => {
                let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
                encoder.write_all(plain).unwrap();
                (1, encoder.finish().unwrap())
            }
            Self::Snappy => (2, snappy()),
            Self::XerialSnappy => (
                2,
                [&b"\x82SNAPPY\0\0\0\0\x01\0\0\0\x01"[..], &(snappy().len() as i32).to_be_bytes(), &snappy()].concat(),
            ),
            Self::Lz4 => {
                let mut encoder = lz4_flex::frame::FrameEncoder::new(Vec::new());
                encoder.write_all(plain).unwrap();
                (3, encoder.finish().unwrap())
            }
            Self::Zstd => (4, ruzstd::encoding::compress_to_vec(plain, ruzstd::encoding::CompressionLevel::Fastest)),
        }
    }
}

/// Encodes up to 60 short values, 1 ms apart. `producer` holds the producer id and the first sequence number.
pub(super) fn batch_with(
    values: &[&str],
    compression: Compression,
    first_ms: i64,
    producer: Option<(i64, i32)>,
) -> Bytes {
    let mut plain = Vec::new();
    for (index, value) in (0u8..).zip(values) {
        // All varints fit into one byte, in which a number n is 2n and -1 is 1.
        let length = value.len() as u8;
        plain.extend([2 * (length + 6), 0, 2 * index, 2 * index, 1, 2 * length]);
        plain.extend(value.bytes().chain([0]));
    }
    batch_of(&plain, values.len(), compression, first_ms, producer)
}

/// Wraps `count` encoded records in a batch.
pub(super) fn batch_of(
    plain: &[u8],
    count: usize,
    compression: Compression,
    first_ms: i64,
    producer: Option<(i64, i32)>,
) -> Bytes {
    let (codec, records) = compression.apply(plain);
    let last = count as i32 - 1;
    let (id, epoch, sequence) = producer.map_or((-1, -1, -1), |(id, sequence)| (id, 0, sequence));
    let mut body = BytesMut::new();
    body.put_i16(codec);
    body.put_i32(last);
    [first_ms, first_ms + i64::from(last), id].into_iter().for_each(|long| body.put_i64(long));
    body.put_i16(epoch);
    [sequence, last + 1].into_iter().for_each(|int| body.put_i32(int));
    body.put_slice(&records);
    let length = (body.len() as i32 + 9).to_be_bytes();
    [&[0; 8], &length[..], &[0xff; 4], &[2], &crc32c::crc32c(&body).to_be_bytes(), &body].concat().into()
}

/// Encodes values with timestamps from before the session, which say nothing about a wait in the producer.
pub(super) fn batch(values: &[&str]) -> Bytes {
    batch_with(values, Compression::None, NOW_MS - 1_000, None)
}

/// A transactional producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Producer {
    pub(super) name: &'static str,
    pub(super) id: i64,
    pub(super) epoch: i16,
}

impl Producer {
    /// The identity that the first producer of a new cluster gets.
    pub(super) const FIRST: Self = Self { name: TRANSACTIONAL_ID, id: 0, epoch: 0 };

    fn transactional_id(self) -> TransactionalId {
        TransactionalId(self.name.into())
    }

    /// An InitProducerId that bumps this producer's epoch, or that of any producer if its id and epoch are -1.
    pub(super) fn init(self) -> InitProducerIdRequest {
        let request = InitProducerIdRequest::default().with_transactional_id(Some(self.transactional_id()));
        request.with_transaction_timeout_ms(30_000).with_producer_id(self.id.into()).with_producer_epoch(self.epoch)
    }

    pub(super) fn add_partitions(self, partitions: &[i32]) -> AddPartitionsToTxnRequest {
        let topic = AddPartitionsToTxnTopic::default().with_name(topic()).with_partitions(partitions.to_vec());
        AddPartitionsToTxnRequest::default()
            .with_v3_and_below_transactional_id(self.transactional_id())
            .with_v3_and_below_producer_id(self.id.into())
            .with_v3_and_below_producer_epoch(self.epoch)
            .with_v3_and_below_topics(vec![topic])
    }

    pub(super) fn add_offsets(self) -> AddOffsetsToTxnRequest {
        let request = AddOffsetsToTxnRequest::default().with_transactional_id(self.transactional_id());
        request.with_producer_id(self.id.into()).with_producer_epoch(self.epoch).with_group_id(group())
    }

    pub(super) fn commit_offset(self, offset: i64) -> TxnOffsetCommitRequest {
        let partition = TxnOffsetCommitRequestPartition::default().with_committed_offset(offset);
        let offsets = TxnOffsetCommitRequestTopic::default().with_name(topic()).with_partitions(vec![partition]);
        let request = TxnOffsetCommitRequest::default().with_transactional_id(self.transactional_id());
        request
            .with_producer_id(self.id.into())
            .with_producer_epoch(self.epoch)
            .with_group_id(group())
            .with_topics(vec![offsets])
    }

    pub(super) fn end(self, commits: bool) -> EndTxnRequest {
        let request = EndTxnRequest::default().with_transactional_id(self.transactional_id());
        request.with_producer_id(self.id.into()).with_producer_epoch(self.epoch).with_committed(commits)
    }

    /// Encodes a batch with these `attributes`.
    pub(super) fn batch(self, attributes: u8, sequence: i32, values: &[&str]) -> Bytes {
        self.sign(attributes, &batch_with(values, Compression::None, NOW_MS - 1_000, Some((self.id, sequence))))
    }

    /// Gives a batch these `attributes` and the producer's epoch.
    pub(super) fn sign(self, attributes: u8, batch: &[u8]) -> Bytes {
        let mut batch = batch.to_vec();
        batch[22] = attributes;
        batch[51..53].copy_from_slice(&self.epoch.to_be_bytes());
        let crc = crc32c::crc32c(&batch[21..]);
        batch[17..21].copy_from_slice(&crc.to_be_bytes());
        batch.into()
    }

    pub(super) fn produce(self, sequence: i32, values: &[&str]) -> ProduceRequest {
        produce(-1, self.batch(0x10, sequence, values)).with_transactional_id(Some(self.transactional_id()))
    }
}

pub(super) fn produce(acks: i16, batch: Bytes) -> ProduceRequest {
    let partition = PartitionProduceData::default().with_records(Some(batch));
    let data = TopicProduceData::default().with_name(topic()).with_partition_data(vec![partition]);
    ProduceRequest::default().with_acks(acks).with_timeout_ms(3_000).with_topic_data(vec![data])
}

pub(super) fn fetch(offset: i64) -> FetchRequest {
    let partition = FetchPartition::default().with_fetch_offset(offset).with_partition_max_bytes(1 << 20);
    let wanted = FetchTopic::default().with_topic(topic()).with_partitions(vec![partition]);
    FetchRequest::default().with_max_wait_ms(500).with_min_bytes(1).with_topics(vec![wanted])
}

pub(super) fn list_offsets(timestamp: i64) -> ListOffsetsRequest {
    let partition = ListOffsetsPartition::default().with_timestamp(timestamp);
    ListOffsetsRequest::default()
        .with_topics(vec![ListOffsetsTopic::default().with_name(topic()).with_partitions(vec![partition])])
}

pub(super) fn delete_records(offset: i64) -> DeleteRecordsRequest {
    let partition = delete_records_request::DeleteRecordsPartition::default().with_offset(offset);
    let wanted = delete_records_request::DeleteRecordsTopic::default().with_name(topic());
    DeleteRecordsRequest::default().with_timeout_ms(3_000).with_topics(vec![wanted.with_partitions(vec![partition])])
}

pub(super) fn metadata(name: &'static str) -> MetadataRequest {
    MetadataRequest::default()
        .with_topics(Some(vec![MetadataRequestTopic::default().with_name(Some(TopicName(name.into())))]))
}

/// Creates the topic with one partition on `replicas`.
pub(super) fn create(replicas: &[i32], properties: &[(&'static str, &'static str)]) -> CreateTopicsRequest {
    let assignment =
        CreatableReplicaAssignment::default().with_broker_ids(replicas.iter().copied().map(BrokerId).collect());
    let config = |&(name, value): &(&'static str, &'static str)| {
        CreatableTopicConfig::default().with_name(name.into()).with_value(Some(value.into()))
    };
    let wanted = CreatableTopic::default().with_name(topic()).with_num_partitions(-1).with_replication_factor(-1);
    CreateTopicsRequest::default().with_topics(vec![
        wanted.with_assignments(vec![assignment]).with_configs(properties.iter().map(config).collect()),
    ])
}

pub(super) fn join(member: &StrBytes, metadata: &'static str) -> JoinGroupRequest {
    let protocol = JoinGroupRequestProtocol::default().with_name("my-assignor".into()).with_metadata(metadata.into());
    let request = JoinGroupRequest::default()
        .with_group_id(group())
        .with_session_timeout_ms(60_000)
        .with_rebalance_timeout_ms(5_000);
    request.with_member_id(member.clone()).with_protocol_type("consumer".into()).with_protocols(vec![protocol])
}

/// The SyncGroup of a leader that gives itself `assignment`.
pub(super) fn sync(member: &StrBytes, generation: i32, assignment: &'static str) -> SyncGroupRequest {
    let share = SyncGroupRequestAssignment::default().with_member_id(member.clone()).with_assignment(assignment.into());
    SyncGroupRequest::default()
        .with_group_id(group())
        .with_generation_id(generation)
        .with_member_id(member.clone())
        .with_assignments(vec![share])
}

/// The first heartbeat of a KIP-848 member.
pub(super) fn consumer_join(member: &'static str) -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest::default()
        .with_group_id(group())
        .with_member_id(member.into())
        .with_rebalance_timeout_ms(30_000)
        .with_subscribed_topic_names(Some(vec![topic()]))
        .with_topic_partitions(Some(Vec::new()))
}

/// A commit by a client that is no member.
pub(super) fn commit(offset: i64, metadata: &'static str) -> OffsetCommitRequest {
    let partition = OffsetCommitRequestPartition::default()
        .with_committed_offset(offset)
        .with_committed_metadata(Some(metadata.into()));
    let offsets = OffsetCommitRequestTopic::default().with_name(topic()).with_partitions(vec![partition]);
    OffsetCommitRequest::default().with_group_id(group()).with_topics(vec![offsets])
}

/// Asks for the group's offset of partition 0, in the layout of `version`.
pub(super) fn offset_fetch(version: i16) -> OffsetFetchRequest {
    use offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopic, OffsetFetchRequestTopics};
    if version < 8 {
        let wanted = OffsetFetchRequestTopic::default().with_name(topic()).with_partition_indexes(vec![0]);
        return OffsetFetchRequest::default().with_group_id(group()).with_topics(Some(vec![wanted]));
    }
    let wanted = OffsetFetchRequestTopics::default().with_name(topic()).with_partition_indexes(vec![0]);
    let wanted = OffsetFetchRequestGroup::default().with_group_id(group()).with_topics(Some(vec![wanted]));
    OffsetFetchRequest::default().with_groups(vec![wanted])
}

impl Rig {
    /// Sends a request from London to the controller.
    pub(super) fn administer<R: kafka_protocol::protocol::Request>(
        &mut self,
        version: i16,
        request: &R,
    ) -> R::Response {
        let any = self.connect(LONDON, 1);
        let controller = self.call(any, 9, &MetadataRequest::default()).controller_id;
        let socket = self.connect(LONDON, controller.0);
        let response = self.call(socket, version, request);
        self.sleep(1);
        response
    }

    /// Creates the topic, and returns a connection from `site` to its leader.
    pub(super) fn create(
        &mut self,
        site: usize,
        replicas: &[i32],
        properties: &[(&'static str, &'static str)],
    ) -> Socket {
        assert_eq!(self.administer(4, &create(replicas, properties)).topics[0].error_code, 0);
        self.connect(site, replicas[0])
    }

    /// Returns the error and the offset.
    pub(super) fn write(&mut self, socket: Socket, acks: i16, batch: Bytes) -> (i16, i64) {
        let result = &self.call(socket, 8, &produce(acks, batch)).responses[0].partition_responses[0];
        (result.error_code, result.base_offset)
    }

    pub(super) fn read(&mut self, socket: Socket, offset: i64) -> PartitionData {
        self.call(socket, 11, &fetch(offset)).responses.remove(0).partitions.remove(0)
    }

    /// Returns the group's coordinator, and a connection to it from London through the broker `via`.
    pub(super) fn coordinator(&mut self, via: i32) -> (i32, Socket) {
        self.find_coordinator(via, &FindCoordinatorRequest::default().with_key(GROUP.into()))
    }

    pub(super) fn find_coordinator(&mut self, via: i32, request: &FindCoordinatorRequest) -> (i32, Socket) {
        let any = self.connect(LONDON, via);
        let found = (0..30).find_map(|_| {
            let found = self.call(any, 2, request);
            self.sleep(1);
            (found.error_code == 0).then_some(found.node_id.0)
        });
        (found.unwrap(), self.connect(LONDON, found.unwrap()))
    }
}
