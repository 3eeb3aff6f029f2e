//! DescribeQuorum and UnregisterBroker, which a broker forwards to the quorum's leader.

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::BrokerId;
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::kraft::voters::{Directory, Replica};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::tools::{QuorumDescription, QuorumProgress, ToolRequest, ToolResponse};
use faultline_types::ports::CONTROLLER_PORT;
use faultline_types::time::Instant;
use kafka_protocol::messages::describe_quorum_response::{Listener, Node, PartitionData, ReplicaState, TopicData};
use kafka_protocol::messages::{
    DescribeQuorumRequest, DescribeQuorumResponse, UnregisterBrokerRequest, UnregisterBrokerResponse,
};
use uuid::Uuid;

use super::{failure, tool_response};
use crate::codec::api::topics::admin;
use crate::codec::api::{admin_code, text};
use crate::codec::errors::code;
use crate::codec::{Call, Codec, Header};

const METADATA_TOPIC: &str = "__cluster_metadata";

pub(in crate::codec::api) fn describe(_: &mut Codec, header: &Header, request: DescribeQuorumRequest) -> Call {
    let wanted = request
        .topics
        .iter()
        .flat_map(|topic| topic.partitions.iter().map(|it| (topic.topic_name.as_str(), it.partition_index)));
    let is_metadata_log = wanted.eq([(METADATA_TOPIC, 0)]);
    // KIP-853.
    let has_directories = header.version >= 2;
    header.call(vec![ToolRequest::DescribeQuorum.into()], move |codec, mut responses| {
        let mut response = DescribeQuorumResponse::default().with_error_message(None);
        let partition = match tool_response(responses.pop()) {
            _ if !is_metadata_log => PartitionData::default().with_error_code(code(ErrorCode::UnknownTopicOrPartition)),
            ToolResponse::Quorum(quorum) => {
                response
                    .nodes
                    .extend(quorum.voters.iter().filter(|_| has_directories).map(|it| node(codec, it.0.node)));
                described(quorum, has_directories)
            }
            other => return response.with_error_code(failure(&other)),
        };
        let topic = TopicData::default().with_topic_name(text(METADATA_TOPIC).into());
        response.with_topics(vec![topic.with_partitions(vec![partition.with_error_message(None)])])
    })
}

/// Returns a controller's address in the simulated network, which real clients cannot reach.
fn node(codec: &Codec, id: BrokerId) -> Node {
    let listener =
        |host| Listener::default().with_name(text("CONTROLLER")).with_host(text(host)).with_port(CONTROLLER_PORT.0);
    Node::default()
        .with_node_id(id.0.into())
        .with_listeners(codec.admin.controller_hosts.get(&id).map(listener).into_iter().collect())
}

fn described(quorum: QuorumDescription, has_directories: bool) -> PartitionData {
    let timestamp = |at: Option<Instant>| at.map_or(-1, |at| at.as_ms().cast_signed());
    let state = |(replica, progress): (Replica, Option<QuorumProgress>)| {
        let directory = match has_directories && replica.directory != Directory::ANY {
            true => Uuid::from_u64_pair(Fingerprint::of(&replica), Fingerprint::of(&replica.node)),
            false => Uuid::nil(),
        };
        ReplicaState::default()
            .with_replica_id(replica.node.0.into())
            .with_replica_directory_id(directory)
            .with_log_end_offset(progress.map_or(-1, |it| it.log_end.cast_signed()))
            .with_last_fetch_timestamp(timestamp(progress.map(|it| it.fetched_at)))
            .with_last_caught_up_timestamp(timestamp(progress.and_then(|it| it.caught_up_at)))
    };
    PartitionData::default()
        .with_leader_id(quorum.leader.0.into())
        .with_leader_epoch(quorum.epoch)
        .with_high_watermark(quorum.high_watermark.map_or(-1, u64::cast_signed))
        .with_current_voters(quorum.voters.into_iter().map(state).collect())
        .with_observers(quorum.observers.into_iter().map(|(id, progress)| state((id, Some(progress)))).collect())
}

pub(in crate::codec::api) fn unregister(_: &mut Codec, header: &Header, request: UnregisterBrokerRequest) -> Call {
    header.call(vec![admin(AdminRequest::UnregisterBroker(BrokerId(request.broker_id.0)))], |_, mut responses| {
        UnregisterBrokerResponse::default().with_error_code(admin_code(responses.pop())).with_error_message(None)
    })
}
