//! ElectLeaders (KIP-460), AlterPartitionReassignments and ListPartitionReassignments (KIP-455).

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse, ElectionType};
use faultline_types::kafka::protocol::{ErrorCode, Response};
use faultline_types::kafka::tools::Change;
use kafka_protocol::messages::alter_partition_reassignments_response::{
    ReassignablePartitionResponse, ReassignableTopicResponse,
};
use kafka_protocol::messages::elect_leaders_response::{PartitionResult, ReplicaElectionResult};
use kafka_protocol::messages::list_partition_reassignments_response::{
    OngoingPartitionReassignment, OngoingTopicReassignment,
};
use kafka_protocol::messages::{
    AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse, ElectLeadersRequest, ElectLeadersResponse,
    ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse,
};

use super::{admin_response, broker_ids, change};
use crate::codec::api::UNEXPECTED;
use crate::codec::api::topics::admin;
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header};

/// The result for each partition, or the error of the whole request.
type Results = Result<BTreeMap<TopicPartition, ErrorCode>, ErrorCode>;

fn results(response: Option<Response>) -> Results {
    match admin_response(response)? {
        AdminResponse::Partitions(results) => Ok(results.into_iter().collect()),
        _ => Err(ErrorCode::UnknownServerError),
    }
}

fn error_of(codec: &Codec, results: &Results, name: &str, index: i32) -> i16 {
    results.as_ref().map_or_else(|error| code(*error), |results| codec.error_of(results, name, index))
}

pub(in crate::codec::api) fn elect(codec: &mut Codec, header: &Header, request: ElectLeadersRequest) -> Call {
    let election = match request.election_type {
        0 => ElectionType::Preferred,
        1 => ElectionType::Unclean,
        _ => {
            return header.call(Vec::new(), |_, _| {
                ElectLeadersResponse::default().with_error_code(code(ErrorCode::InvalidRequest))
            });
        }
    };
    let listed = request.topic_partitions;
    let partitions = listed.as_ref().map(|all| codec.known(all.iter().map(|it| (&it.topic, &it.partitions))));
    let has_error_field = header.version >= 1;
    header.call(vec![change(Change::ElectLeaders { election, partitions }, false)], move |codec, mut responses| {
        let results = results(responses.pop());
        let topics: Vec<_> = match listed {
            Some(listed) => listed.into_iter().map(|it| (it.topic, it.partitions)).collect(),
            None => {
                let needed = results.iter().flatten().filter(|(_, error)| **error != ErrorCode::ElectionNotNeeded);
                codec.by_topic(needed.map(|(id, _)| (*id, id.partition.into()))).collect()
            }
        };
        let topics = topics.into_iter().map(|(name, indexes)| {
            let partition = |index| {
                let error = error_of(codec, &results, &name, index);
                PartitionResult::default().with_partition_id(index).with_error_code(error).with_error_message(None)
            };
            ReplicaElectionResult::default()
                .with_partition_result(indexes.into_iter().map(partition).collect())
                .with_topic(name)
        });
        ElectLeadersResponse::default()
            .with_replica_election_results(topics.collect())
            .with_error_code(results.err().filter(|_| has_error_field).map_or(0, code))
    })
}

pub(in crate::codec::api) fn reassign(
    codec: &mut Codec,
    header: &Header,
    request: AlterPartitionReassignmentsRequest,
) -> Call {
    let mut moves = BTreeMap::new();
    for topic in &request.topics {
        for wanted in &topic.partitions {
            // A longer list is invalid either way, and the controller's check for duplicates is quadratic.
            let most = codec.brokers.len() + 1;
            let target = wanted.replicas.as_ref().map(|ids| ids.iter().take(most).map(|id| BrokerId(id.0)).collect());
            moves.extend(codec.topics.partition(&topic.name, wanted.partition_index).map(|id| (id, target)));
        }
    }
    let keeps_factor = !request.allow_replication_factor_change;
    let reassign = change(Change::Reassign { moves: moves.into_iter().collect(), keeps_factor }, false);
    header.call(vec![reassign], move |codec, mut responses| {
        let results = results(responses.pop());
        let topics = request.topics.into_iter().map(|topic| {
            let partitions = topic.partitions.iter().map(|it| {
                ReassignablePartitionResponse::default()
                    .with_partition_index(it.partition_index)
                    .with_error_code(error_of(codec, &results, &topic.name, it.partition_index))
                    .with_error_message(None)
            });
            ReassignableTopicResponse::default().with_partitions(partitions.collect()).with_name(topic.name)
        });
        AlterPartitionReassignmentsResponse::default()
            .with_responses(topics.collect())
            .with_allow_replication_factor_change(!keeps_factor)
            .with_error_code(results.err().map_or(0, code))
            .with_error_message(None)
    })
}

pub(in crate::codec::api) fn list_reassignments(
    codec: &mut Codec,
    header: &Header,
    request: ListPartitionReassignmentsRequest,
) -> Call {
    let wanted = request.topics.map(|all| codec.known(all.iter().map(|it| (&it.name, &it.partition_indexes))));
    header.call(vec![admin(AdminRequest::ListReassignments)], move |codec, mut responses| {
        let response = ListPartitionReassignmentsResponse::default().with_error_message(None);
        let mut moves = match admin_response(responses.pop()) {
            Ok(AdminResponse::Reassignments(moves)) => moves,
            other => return response.with_error_code(other.err().map_or(UNEXPECTED, code)),
        };
        moves.retain(|(id, _)| wanted.as_ref().is_none_or(|wanted| wanted.binary_search(id).is_ok()));
        let partitions = moves.iter().map(|(id, moving)| {
            let ongoing = OngoingPartitionReassignment::default()
                .with_partition_index(id.partition.into())
                .with_replicas(broker_ids(&moving.replicas))
                .with_adding_replicas(broker_ids(&moving.adding))
                .with_removing_replicas(broker_ids(&moving.removing));
            (*id, ongoing)
        });
        let topic = |(name, all)| OngoingTopicReassignment::default().with_name(name).with_partitions(all);
        response.with_topics(codec.by_topic(partitions).map(topic).collect())
    })
}
