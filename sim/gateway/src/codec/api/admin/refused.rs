//! APIs that are advertised only to return an error. A client never sends an API that is not advertised, so the verdict
//! could not say that it was needed.

use kafka_protocol::ResponseError;
use kafka_protocol::messages::alter_user_scram_credentials_response::AlterUserScramCredentialsResult;
use kafka_protocol::messages::create_acls_response::AclCreationResult;
use kafka_protocol::messages::delete_acls_response::DeleteAclsFilterResult;
use kafka_protocol::messages::{
    AddRaftVoterRequest, AddRaftVoterResponse, AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse,
    CreateAclsRequest, CreateAclsResponse, DeleteAclsRequest, DeleteAclsResponse, DescribeAclsRequest,
    DescribeAclsResponse, RemoveRaftVoterRequest, RemoveRaftVoterResponse, ShareGroupHeartbeatRequest,
    ShareGroupHeartbeatResponse,
};

use crate::codec::api::text;
use crate::codec::{Call, Codec, Header};

/// The error of a cluster without an authorizer.
const DISABLED: i16 = ResponseError::SecurityDisabled.code();
const UNSUPPORTED: i16 = ResponseError::UnsupportedVersion.code();

/// Gets no note, because MirrorMaker asks routinely and expects this error.
pub(in crate::codec::api) fn describe_acls(_: &mut Codec, header: &Header, _: DescribeAclsRequest) -> Call {
    let message = Some(text("No Authorizer is configured on the broker"));
    header
        .call(Vec::new(), |_, _| DescribeAclsResponse::default().with_error_code(DISABLED).with_error_message(message))
}

pub(in crate::codec::api) fn create_acls(codec: &mut Codec, header: &Header, request: CreateAclsRequest) -> Call {
    let refuse =
        |_| AclCreationResult::default().with_error_code(DISABLED).with_error_message(Some(text(codec.refuse("ACLs"))));
    let results = request.creations.iter().map(refuse).collect();
    header.call(Vec::new(), |_, _| CreateAclsResponse::default().with_results(results))
}

pub(in crate::codec::api) fn delete_acls(codec: &mut Codec, header: &Header, request: DeleteAclsRequest) -> Call {
    let refuse = |_| {
        DeleteAclsFilterResult::default().with_error_code(DISABLED).with_error_message(Some(text(codec.refuse("ACLs"))))
    };
    let results = request.filters.iter().map(refuse).collect();
    header.call(Vec::new(), |_, _| DeleteAclsResponse::default().with_filter_results(results))
}

pub(in crate::codec::api) fn alter_credentials(
    codec: &mut Codec,
    header: &Header,
    request: AlterUserScramCredentialsRequest,
) -> Call {
    let message = Some(text(codec.refuse("changes of SCRAM credentials")));
    let refused = AlterUserScramCredentialsResult::default().with_error_code(UNSUPPORTED).with_error_message(message);
    let users = request.deletions.into_iter().map(|it| it.name).chain(request.upsertions.into_iter().map(|it| it.name));
    let results = users.map(|user| refused.clone().with_user(user)).collect();
    header.call(Vec::new(), |_, _| AlterUserScramCredentialsResponse::default().with_results(results))
}

/// Kafka returns the same error while `share.version` is 0.
pub(in crate::codec::api) fn share_heartbeat(
    codec: &mut Codec,
    header: &Header,
    _: ShareGroupHeartbeatRequest,
) -> Call {
    let message = Some(text(codec.refuse("share groups (KIP-932)")));
    header.call(Vec::new(), |_, _| {
        ShareGroupHeartbeatResponse::default().with_error_code(UNSUPPORTED).with_error_message(message)
    })
}

pub(in crate::codec::api) fn add_voter(codec: &mut Codec, header: &Header, _: AddRaftVoterRequest) -> Call {
    let message = Some(text(codec.refuse("AddRaftVoter (use the fault add-controller)")));
    header.call(Vec::new(), |_, _| {
        AddRaftVoterResponse::default().with_error_code(UNSUPPORTED).with_error_message(message)
    })
}

pub(in crate::codec::api) fn remove_voter(codec: &mut Codec, header: &Header, _: RemoveRaftVoterRequest) -> Call {
    let message = Some(text(codec.refuse("RemoveRaftVoter (use the fault remove-controller)")));
    header.call(Vec::new(), |_, _| {
        RemoveRaftVoterResponse::default().with_error_code(UNSUPPORTED).with_error_message(message)
    })
}
