//! One function per API. Each takes a decoded request and returns its [`Call`].

pub(super) mod admin;
pub(super) mod cluster;
mod commits;
mod configs;
mod consumer_group_admin;
mod consumer_groups;
mod consumer_members;
mod delete_records;
mod fetch;
mod group_admin;
pub(super) mod groups;
mod offsets;
mod offsets_topic;
mod produce;
mod sasl;
mod topics;
mod transactions;

use bytes::Bytes;
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse};
use faultline_types::kafka::protocol::{ErrorCode, Request, Response};
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::time::Span;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::ApiKey;
use kafka_protocol::protocol::{Decodable, StrBytes};

use super::errors::code;
use super::{BadFrame, Call, Codec, Header, protocol_error};

/// Decodes the body of a request, whose shape has been checked, and passes it to its API's function.
pub(super) fn dispatch(codec: &mut Codec, key: ApiKey, header: &Header, mut body: Bytes) -> Result<Call, BadFrame> {
    let version = header.version.max(super::legacy::oldest(key));
    macro_rules! apis {
        ($($key:ident => $handle:path,)*) => {
            match key {
                $(ApiKey::$key => Ok($handle(codec, header, Decodable::decode(&mut body, version).map_err(protocol_error)?)),)*
                _ => Err(BadFrame::Unsupported(key as i16, header.version)),
            }
        };
    }
    apis! {
        ApiVersions => cluster::api_versions,
        SaslHandshake => sasl::handshake,
        SaslAuthenticate => sasl::authenticate,
        Metadata => cluster::metadata,
        DescribeCluster => cluster::describe_cluster,
        FindCoordinator => cluster::find_coordinator,
        InitProducerId => transactions::init_producer_id,
        AddPartitionsToTxn => transactions::add_partitions,
        AddOffsetsToTxn => transactions::add_offsets,
        TxnOffsetCommit => transactions::commit_offsets,
        EndTxn => transactions::end,
        Produce => produce::produce,
        Fetch => fetch::fetch,
        DeleteRecords => delete_records::delete,
        ListOffsets => offsets::list_offsets,
        OffsetForLeaderEpoch => offsets::offset_for_leader_epoch,
        JoinGroup => groups::join,
        SyncGroup => groups::sync,
        Heartbeat => groups::heartbeat,
        LeaveGroup => groups::leave,
        ConsumerGroupHeartbeat => consumer_groups::heartbeat,
        OffsetCommit => commits::commit,
        OffsetFetch => commits::fetch,
        ListGroups => group_admin::list,
        DescribeGroups => group_admin::describe,
        DeleteGroups => group_admin::delete,
        CreateTopics => topics::create,
        DeleteTopics => topics::delete,
        CreatePartitions => topics::create_partitions,
        DescribeConfigs => configs::describe,
        IncrementalAlterConfigs => admin::alter_configs::incremental,
        AlterConfigs => admin::alter_configs::replace,
        ListConfigResources => configs::list_resources,
        ConsumerGroupDescribe => consumer_group_admin::describe,
        OffsetDelete => admin::offsets::delete,
        DescribeTopicPartitions => admin::topic_partitions::describe,
        ElectLeaders => admin::partitions::elect,
        AlterPartitionReassignments => admin::partitions::reassign,
        ListPartitionReassignments => admin::partitions::list_reassignments,
        DescribeLogDirs => admin::log_dirs::describe,
        AlterReplicaLogDirs => admin::log_dirs::alter,
        DescribeQuorum => admin::quorum::describe,
        UnregisterBroker => admin::quorum::unregister,
        UpdateFeatures => admin::features::update,
        DescribeProducers => admin::transactions::describe_producers,
        ListTransactions => admin::transactions::list,
        DescribeTransactions => admin::transactions::describe,
        WriteTxnMarkers => admin::transactions::write_markers,
        DescribeClientQuotas => admin::quotas::describe,
        AlterClientQuotas => admin::quotas::alter,
        DescribeAcls => admin::refused::describe_acls,
        CreateAcls => admin::refused::create_acls,
        DeleteAcls => admin::refused::delete_acls,
        DescribeUserScramCredentials => admin::credentials::describe,
        AlterUserScramCredentials => admin::refused::alter_credentials,
        AddRaftVoter => admin::refused::add_voter,
        RemoveRaftVoter => admin::refused::remove_voter,
        ShareGroupHeartbeat => admin::refused::share_heartbeat,
    }
}

/// The code for a response of an unexpected kind, which would be a bug in the models.
const UNEXPECTED: i16 = ResponseError::UnknownServerError.code();

/// An error that the gateway finds by itself, with its message.
type Refusal = (ResponseError, String);

fn text(text: impl Into<String>) -> StrBytes {
    StrBytes::from_string(text.into())
}

/// Converts a timeout; a negative one is zero.
fn millis(ms: i32) -> Span {
    Span::from_ms(ms.max(0) as u64)
}

/// Converts a leader epoch; a negative one is unknown.
fn epoch(epoch: i32) -> Option<i32> {
    (epoch >= 0).then_some(epoch)
}

/// Converts an isolation level. Kafka rejects levels other than 0 and 1.
fn isolation(level: i8) -> Result<IsolationLevel, ResponseError> {
    match level {
        0 => Ok(IsolationLevel::ReadUncommitted),
        1 => Ok(IsolationLevel::ReadCommitted),
        _ => Err(ResponseError::InvalidRequest),
    }
}

fn group_request(request: GroupRequest) -> Request {
    Request::Group(Box::new(request))
}

/// Returns the response to a group request, or the number of its error.
fn group_response(response: Option<Response>) -> Result<GroupResponse, i16> {
    match response {
        Some(Response::Group(response)) => response.error().map_or(Ok(response), |error| Err(code(error))),
        _ => Err(UNEXPECTED),
    }
}

/// Returns the error number of an admin request about one topic or resource.
pub(crate) fn admin_code(response: Option<Response>) -> i16 {
    let Some(Response::Admin(response)) = response else { return UNEXPECTED };
    code(match *response {
        AdminResponse::Failed(error) => error,
        AdminResponse::Topics(results) => results.first().map_or(ErrorCode::None, |(_, error)| *error),
        _ => ErrorCode::None,
    })
}
