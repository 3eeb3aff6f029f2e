//! ApiVersions, Metadata, DescribeCluster and FindCoordinator. Addresses are those of the caller's site.

use std::collections::{BTreeMap, BTreeSet};

use faultline_audit_core::advice::real_clients::Library;
use faultline_types::id::{BrokerId, Group, Topic};
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse};
use faultline_types::kafka::protocol::{self as model, Request, Response};
use faultline_types::kafka::tools::{ToolRequest, ToolResponse};
use faultline_types::kafka::transaction::messages::{TxnRequest, TxnResponse};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::api_versions_response::{ApiVersion, FinalizedFeatureKey, SupportedFeatureKey};
use kafka_protocol::messages::describe_cluster_response::DescribeClusterBroker;
use kafka_protocol::messages::find_coordinator_response::Coordinator;
use kafka_protocol::messages::metadata_response::{
    MetadataResponseBroker, MetadataResponsePartition, MetadataResponseTopic,
};
use kafka_protocol::messages::{
    self as wire, ApiVersionsRequest, ApiVersionsResponse, DescribeClusterRequest, DescribeClusterResponse,
    FindCoordinatorRequest, FindCoordinatorResponse, MetadataRequest, MetadataResponse,
};
use kafka_protocol::protocol::StrBytes;
use uuid::Uuid;

use super::admin::tool_response;
use super::transactions::{transaction_request, transactional_id};
use super::{UNEXPECTED, group_request, text};
use crate::codec::errors::code;
use crate::codec::features::Feature;
use crate::codec::versions::Versions;
use crate::codec::{Call, Codec, Header, names};

fn api_keys(versions: &Versions) -> ApiVersionsResponse {
    let apis = versions.apis.iter().map(|(api, versions)| {
        ApiVersion::default()
            .with_api_key(api.key as i16)
            .with_min_version(*versions.start())
            .with_max_version(*versions.end())
    });
    ApiVersionsResponse::default().with_api_keys(apis.collect())
}

pub(super) fn api_versions(codec: &mut Codec, header: &Header, request: ApiVersionsRequest) -> Call {
    if let Some(library) = Library::named(&request.client_software_name) {
        codec.libraries.insert(header.caller.client, library);
    }

    // KIP-1242: the client expected another server at this address.
    if request.cluster_id.is_some_and(|id| *id != *codec.cluster_id || request.node_id != header.caller.broker.0) {
        let error = ResponseError::RebootstrapRequired.code();
        return header.call(Vec::new(), move |_, _| ApiVersionsResponse::default().with_error_code(error));
    }
    let version = header.version;
    header.call(Vec::new(), move |codec, _| {
        let response = api_keys(&codec.versions);
        let features = &codec.versions.features.all;
        if version < 3 || features.is_empty() {
            return response;
        }
        let supported = |it: &Feature| {
            SupportedFeatureKey::default()
                .with_name(it.name.into())
                .with_min_version(*it.supported.start())
                .with_max_version(*it.supported.end())
        };
        let finalized = |it: &Feature| {
            FinalizedFeatureKey::default()
                .with_name(it.name.into())
                .with_min_version_level(it.finalized)
                .with_max_version_level(it.finalized)
        };
        response
            // KAFKA-17011: before version 4, clients reject a range that starts at level 0.
            .with_supported_features(
                features.iter().filter(|it| version >= 4 || *it.supported.start() > 0).map(supported).collect(),
            )
            .with_finalized_features_epoch(codec.versions.features.epoch)
            .with_finalized_features(features.iter().filter(|it| it.finalized > 0).map(finalized).collect())
    })
}

/// Answers a version that is too new in version 0, after which the client asks again (KIP-511).
pub(in crate::codec) fn unsupported_api_versions(header: Header) -> Call {
    let error = ResponseError::UnsupportedVersion.code();
    Header { version: 0, ..header }.call(Vec::new(), move |codec, _| api_keys(&codec.versions).with_error_code(error))
}

impl Codec {
    /// Returns the host, port and rack of a broker, for a client in `site`.
    pub(super) fn address(&self, site: usize, broker: BrokerId) -> (StrBytes, i32, Option<StrBytes>) {
        let port =
            self.endpoints.ports.get(site).and_then(|ports| ports.get(&broker)).map_or(-1, |port| i32::from(*port));
        let rack = self.brokers.get(&broker).and_then(|(config, _)| config.rack.as_ref());
        let (host, port) = self.addresses.get(&broker).map_or((&self.endpoints.host, port), |it| (&it.0, it.1.into()));
        (text(host), port, rack.map(|rack| text(&rack.0)))
    }
}

pub(super) fn metadata(codec: &mut Codec, header: &Header, request: MetadataRequest) -> Call {
    // In version 0, an empty list means all topics.
    let wanted = request.topics.filter(|topics| header.version > 0 || !topics.is_empty());
    // Kafka ignores the name beside an id, and accepts ids only from version 12 on.
    let (by_id, by_name): (Vec<_>, Vec<_>) =
        wanted.iter().flatten().partition(|it| header.version >= 12 && !it.topic_id.is_nil());
    let ids: BTreeSet<Uuid> = by_id.iter().map(|it| it.topic_id).collect();
    let named: BTreeSet<String> = by_name.iter().filter_map(|it| Some(it.name.as_ref()?.to_string())).collect();
    let config = codec.config(header.caller.broker);
    // Only FindCoordinator creates the internal topics, which have settings of their own.
    let creates = request.allow_auto_topic_creation
        && config.auto_create_topics_enable
        && ids.is_empty()
        && !named.iter().any(|name| is_internal(name));
    let number = |name: &String| match codec.topics.get(name) {
        None if creates => codec.reserve(name, config.num_partitions).ok(),
        known => known,
    };
    let identified = ids.iter().filter_map(|id| Some(names::incarnation(*id)?.0));
    let topics = wanted.is_some().then(|| named.iter().filter_map(number).chain(identified).collect());
    let site = header.caller.site;
    let is_all = wanted.is_none();
    // A KRaft broker only forwards the creation, so it still reports the topic as unknown.
    let is_created = creates && codec.admin.quorum.is_none();
    header.call(vec![Request::Metadata { topics, allow_auto_topic_creation: creates }], move |codec, mut responses| {
        let Some(Response::Metadata(found)) = responses.pop() else { return MetadataResponse::default() };
        codec.topics.incarnations.extend(found.partitions.iter().map(|known| (known.partition.topic, known.topic_id)));
        let broker = |id: &BrokerId| {
            let (host, port, rack) = codec.address(site, *id);
            MetadataResponseBroker::default().with_node_id(id.0.into()).with_host(host).with_port(port).with_rack(rack)
        };
        let mut topics: BTreeMap<String, MetadataResponseTopic> =
            named.into_iter().map(|name| (name, MetadataResponseTopic::default())).collect();
        let mut unknown = ids.clone();
        for known in found.partitions.iter().filter(|it| codec.topics.is_visible(it.partition.topic)) {
            let name = codec.topics.name(known.partition.topic);
            let id = names::uuid(known.partition.topic, known.topic_id);
            if is_all || ids.contains(&id) || topics.contains_key(&name) {
                unknown.remove(&id);
                let topic = topics.entry(name).or_default();
                topic.topic_id = id;
                topic.partitions.push(partition(known, &found.brokers));
            }
        }
        let unknown = unknown.into_iter().map(|id| {
            let error = ResponseError::UnknownTopicId.code();
            MetadataResponseTopic::default().with_error_code(error).with_name(None).with_topic_id(id)
        });
        MetadataResponse::default()
            .with_brokers(found.brokers.iter().map(broker).collect())
            .with_cluster_id(Some(text(&codec.cluster_id)))
            .with_controller_id(found.controller.map_or(-1, |id| id.0).into())
            .with_topics(topics.into_iter().map(|(name, it)| topic(name, it, is_created)).chain(unknown).collect())
    })
}

fn is_internal(name: &str) -> bool {
    names::INTERNAL.iter().any(|topic| topic.name() == name)
}

/// Adds the name and the error to a topic's partitions.
fn topic(name: String, found: MetadataResponseTopic, is_created: bool) -> MetadataResponseTopic {
    let error = match found.partitions.is_empty() {
        false => 0,
        true if !names::is_valid(&name) => ResponseError::InvalidTopicException.code(),
        true if is_created => ResponseError::LeaderNotAvailable.code(),
        true => ResponseError::UnknownTopicOrPartition.code(),
    };
    found.with_error_code(error).with_is_internal(is_internal(&name)).with_name(Some(text(name).into()))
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

pub(super) fn describe_cluster(codec: &mut Codec, header: &Header, request: DescribeClusterRequest) -> Call {
    /// `EndpointType.BROKER` (KIP-919).
    const BROKERS: i8 = 1;
    if request.endpoint_type != BROKERS {
        let message = Some(text(codec.refuse("connections to controllers (--bootstrap-controller)")));
        let response = DescribeClusterResponse::default().with_error_code(ResponseError::MismatchedEndpointType.code());
        return header.call(Vec::new(), |_, _| response.with_error_message(message));
    }
    let image = request.include_fenced_brokers.then(|| ToolRequest::DescribeImage.into());
    let site = header.caller.site;
    let request = Request::Metadata { topics: Some(Vec::new()), allow_auto_topic_creation: false };
    header.call(image.into_iter().chain([request]).collect(), move |codec, mut responses| {
        let response = DescribeClusterResponse::default().with_cluster_id(text(&codec.cluster_id));
        let Some(Response::Metadata(found)) = responses.pop() else { return response.with_error_code(UNEXPECTED) };
        let broker = |id: &BrokerId| {
            let (host, port, rack) = codec.address(site, *id);
            DescribeClusterBroker::default().with_broker_id(id.0.into()).with_host(host).with_port(port).with_rack(rack)
        };
        let mut brokers: Vec<_> = found.brokers.iter().map(broker).collect();
        if let ToolResponse::Image { fenced, .. } = tool_response(responses.pop()) {
            brokers.extend(fenced.iter().map(|id| broker(id).with_is_fenced(true)));
        }
        response.with_controller_id(found.controller.map_or(-1, |id| id.0).into()).with_brokers(brokers)
    })
}

pub(super) fn find_coordinator(codec: &mut Codec, header: &Header, request: FindCoordinatorRequest) -> Call {
    // KIP-699.
    let is_batched = header.version >= 4;
    let keys = if is_batched { request.coordinator_keys } else { vec![request.key] };
    let lookups = Vec::from_iter(keys.iter().map(|key| lookup(codec, request.key_type, key)));
    let site = header.caller.site;
    header.call(lookups.iter().flatten().cloned().collect(), move |codec, responses| {
        let mut responses = responses.into_iter();
        let mut coordinators = Vec::new();
        for (key, lookup) in keys.into_iter().zip(lookups) {
            let found = match lookup.map(|_| responses.next()) {
                Ok(Some(
                    Response::Group(GroupResponse::Coordinator(found))
                    | Response::Transaction(TxnResponse::Coordinator(found)),
                )) => found.map_err(code),
                Ok(_) => Err(UNEXPECTED),
                Err(refused) => Err(refused.code()),
            };
            let coordinator = Coordinator::default().with_key(key);
            coordinators.push(match found {
                Ok(broker) => {
                    let (host, port, _) = codec.address(site, broker);
                    coordinator.with_node_id(broker.0.into()).with_host(host).with_port(port)
                }
                Err(error) => coordinator.with_error_code(error).with_node_id((-1).into()).with_port(-1),
            });
        }

        let response = FindCoordinatorResponse::default();
        if is_batched {
            return response.with_coordinators(coordinators);
        }
        let Coordinator { error_code, node_id, host, port, .. } = coordinators.remove(0);
        response.with_error_code(error_code).with_node_id(node_id).with_host(host).with_port(port)
    })
}

/// Returns the request for the coordinator of a group or of a transactional id.
fn lookup(codec: &mut Codec, key_type: i8, key: &str) -> Result<Request, ResponseError> {
    let checksum = crc32c::crc32c(key.as_bytes());
    match key_type {
        0 => {
            // As in a scenario, a group takes precedence over a transactional id of the same name.
            codec.coordinated.insert(checksum, Topic::CONSUMER_OFFSETS);
            Ok(group_request(GroupRequest::FindCoordinator { group: Group(key.into()) }))
        }
        1 => {
            codec.coordinated.entry(checksum).or_insert(Topic::TRANSACTION_STATE);
            transactional_id(key).map(TxnRequest::FindCoordinator).map(transaction_request)
        }
        _ => Err(ResponseError::InvalidRequest),
    }
}
