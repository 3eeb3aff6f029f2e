//! ApiVersions, Metadata, DescribeCluster and FindCoordinator. Addresses are those of the caller's site.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{BrokerId, Group, Topic};
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse};
use faultline_types::kafka::protocol::{self as model, Request, Response};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::api_versions_response::ApiVersion;
use kafka_protocol::messages::describe_cluster_response::DescribeClusterBroker;
use kafka_protocol::messages::metadata_response::{
    MetadataResponseBroker, MetadataResponsePartition, MetadataResponseTopic,
};
use kafka_protocol::messages::{
    self as wire, ApiVersionsRequest, ApiVersionsResponse, DescribeClusterRequest, DescribeClusterResponse,
    FindCoordinatorRequest, FindCoordinatorResponse, MetadataRequest, MetadataResponse,
};
use kafka_protocol::protocol::StrBytes;

use super::{UNEXPECTED, group_request, group_response, produce, text};
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header, advertised, names};

/// A valid `Uuid` in Kafka's text form.
const CLUSTER_ID: &str = "FaultlineSimulatedAAAA";

fn versions(error_code: i16) -> ApiVersionsResponse {
    let api = |(key, min, max)| ApiVersion::default().with_api_key(key).with_min_version(min).with_max_version(max);
    ApiVersionsResponse::default()
        .with_error_code(error_code)
        .with_api_keys(advertised().into_iter().map(api).collect())
}

pub(super) fn api_versions(_: &mut Codec, header: &Header, _: ApiVersionsRequest) -> Call {
    header.call(Vec::new(), |_, _| versions(0))
}

/// Answers a version that is too new in version 0, after which the client asks again (KIP-511).
pub(in crate::codec) fn unsupported_api_versions(header: Header) -> Call {
    Header { version: 0, ..header }.call(Vec::new(), |_, _| versions(ResponseError::UnsupportedVersion.code()))
}

impl Codec {
    /// Returns the host, port and rack of a broker, for a client in `site`.
    fn address(&self, site: usize, broker: BrokerId) -> (StrBytes, i32, Option<StrBytes>) {
        let port =
            self.endpoints.ports.get(site).and_then(|ports| ports.get(&broker)).map_or(-1, |port| i32::from(*port));
        let rack = self.brokers.get(&broker).and_then(|(config, _)| config.rack.as_ref());
        let (host, port) = self.addresses.get(&broker).map_or((&self.endpoints.host, port), |it| (&it.0, it.1.into()));
        (text(host), port, rack.map(|rack| text(&rack.0)))
    }
}

pub(super) fn metadata(codec: &mut Codec, header: &Header, request: MetadataRequest) -> Call {
    // In version 0, an empty list means all topics.
    let named = request.topics.filter(|topics| header.version > 0 || !topics.is_empty());
    let named: Option<BTreeSet<String>> =
        named.map(|all| all.iter().filter_map(|it| Some(it.name.as_ref()?.to_string())).collect());
    let config = codec.config(header.caller.broker);
    // Only FindCoordinator creates the offsets topic, which has settings of its own.
    let creates = request.allow_auto_topic_creation
        && config.auto_create_topics_enable
        && !named.iter().any(|names| names.contains(&Topic::CONSUMER_OFFSETS.name()));
    let mut number = |name: &String| match codec.topics.get(name) {
        None if creates => codec.reserve(name, config.num_partitions).ok(),
        known => known,
    };
    let topics = named.as_ref().map(|names| names.iter().filter_map(&mut number).collect());
    let site = header.caller.site;
    header.call(vec![Request::Metadata { topics, allow_auto_topic_creation: creates }], move |codec, mut responses| {
        let Some(Response::Metadata(found)) = responses.pop() else { return MetadataResponse::default() };
        let broker = |id: &BrokerId| {
            let (host, port, rack) = codec.address(site, *id);
            MetadataResponseBroker::default().with_node_id(id.0.into()).with_host(host).with_port(port).with_rack(rack)
        };
        let mut topics: BTreeMap<String, Vec<MetadataResponsePartition>> =
            named.into_iter().flatten().map(|name| (name, Vec::new())).collect();
        for known in &found.partitions {
            topics.entry(codec.topics.name(known.partition.topic)).or_default().push(partition(known, &found.brokers));
        }
        MetadataResponse::default()
            .with_brokers(found.brokers.iter().map(broker).collect())
            .with_cluster_id(Some(text(CLUSTER_ID)))
            .with_controller_id(found.controller.map_or(-1, |id| id.0).into())
            .with_topics(topics.into_iter().map(|(name, partitions)| topic(name, partitions, creates)).collect())
    })
}

fn topic(name: String, partitions: Vec<MetadataResponsePartition>, is_created: bool) -> MetadataResponseTopic {
    let error = match partitions.is_empty() {
        false => 0,
        true if !names::is_valid(&name) => ResponseError::InvalidTopicException.code(),
        true if is_created => ResponseError::LeaderNotAvailable.code(),
        true => ResponseError::UnknownTopicOrPartition.code(),
    };
    MetadataResponseTopic::default()
        .with_error_code(error)
        .with_is_internal(name == Topic::CONSUMER_OFFSETS.name())
        .with_name(Some(text(name).into()))
        .with_partitions(partitions)
}

fn partition(known: &model::PartitionMetadata, live: &[BrokerId]) -> MetadataResponsePartition {
    let ids = |ids: &mut dyn Iterator<Item = &BrokerId>| ids.map(|id| wire::BrokerId(id.0)).collect();
    MetadataResponsePartition::default()
        .with_error_code(code(known.error))
        .with_partition_index(known.partition.partition.into())
        .with_leader_id(known.leader.map_or(-1, |id| id.0).into())
        .with_leader_epoch(known.leader_epoch)
        .with_replica_nodes(ids(&mut known.replicas.0.iter()))
        .with_isr_nodes(ids(&mut known.isr.0.iter()))
        .with_offline_replicas(ids(&mut known.replicas.0.iter().filter(|id| !live.contains(id))))
}

pub(super) fn describe_cluster(_: &mut Codec, header: &Header, _: DescribeClusterRequest) -> Call {
    let (site, request) =
        (header.caller.site, Request::Metadata { topics: Some(Vec::new()), allow_auto_topic_creation: false });
    header.call(vec![request], move |codec, mut responses| {
        let response = DescribeClusterResponse::default().with_cluster_id(text(CLUSTER_ID));
        let Some(Response::Metadata(found)) = responses.pop() else { return response.with_error_code(UNEXPECTED) };
        let broker = |id: &BrokerId| {
            let (host, port, rack) = codec.address(site, *id);
            DescribeClusterBroker::default().with_broker_id(id.0.into()).with_host(host).with_port(port).with_rack(rack)
        };
        response
            .with_controller_id(found.controller.map_or(-1, |id| id.0).into())
            .with_brokers(found.brokers.iter().map(broker).collect())
    })
}

pub(super) fn find_coordinator(codec: &mut Codec, header: &Header, request: FindCoordinatorRequest) -> Call {
    let failed =
        |error| FindCoordinatorResponse::default().with_error_code(error).with_node_id((-1).into()).with_port(-1);
    if request.key_type != 0 {
        let (error, message) = produce::no_transactions(codec);
        return header.call(Vec::new(), move |_, _| failed(error.code()).with_error_message(Some(text(message))));
    }
    let (site, group) = (header.caller.site, Group(request.key.as_str().into()));
    header.call(vec![group_request(GroupRequest::FindCoordinator { group })], move |codec, mut responses| {
        match group_response(responses.pop()) {
            Ok(GroupResponse::Coordinator(Ok(broker))) => {
                let (host, port, _) = codec.address(site, broker);
                FindCoordinatorResponse::default().with_node_id(broker.0.into()).with_host(host).with_port(port)
            }
            other => failed(other.err().unwrap_or(UNEXPECTED)),
        }
    })
}
