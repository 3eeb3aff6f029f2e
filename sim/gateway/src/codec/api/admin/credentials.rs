//! DescribeUserScramCredentials (KIP-554), for the users that the gateway authenticates.

use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_user_scram_credentials_response::{
    CredentialInfo, DescribeUserScramCredentialsResult,
};
use kafka_protocol::messages::{DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse};

use crate::codec::api::text;
use crate::codec::{Call, Codec, Header};

/// The security settings of the brokers' listeners, without any secret.
#[derive(Debug)]
pub(in crate::codec) struct Listener {
    /// `security.protocol`.
    pub(in crate::codec) protocol: &'static str,
    /// `sasl.enabled.mechanisms`. Each user has a credential for each of them.
    pub(in crate::codec) mechanisms: Vec<String>,
    pub(in crate::codec) users: Vec<String>,
    /// The iteration count of every SCRAM credential.
    pub(in crate::codec) iterations: u32,
}

impl Listener {
    fn credentials(&self) -> Vec<CredentialInfo> {
        let numbered = [(1, "SCRAM-SHA-256"), (2, "SCRAM-SHA-512")].into_iter();
        let enabled = numbered.filter(|(_, name)| self.mechanisms.iter().any(|it| it == name));
        let credential = CredentialInfo::default().with_iterations(self.iterations.cast_signed());
        enabled.map(|(number, _)| credential.clone().with_mechanism(number)).collect()
    }
}

pub(in crate::codec::api) fn describe(
    codec: &mut Codec,
    header: &Header,
    request: DescribeUserScramCredentialsRequest,
) -> Call {
    let listener = codec.admin.listener.as_ref();
    let credentials = listener.map(Listener::credentials).unwrap_or_default();
    let known: Vec<_> =
        listener.iter().filter(|_| !credentials.is_empty()).flat_map(|it| &it.users).map(text).collect();
    let named: Vec<_> = request.users.into_iter().flatten().map(|it| it.name).collect();
    let results = if named.is_empty() { &known } else { &named }.iter().map(|user| {
        let result = DescribeUserScramCredentialsResult::default().with_user(user.clone()).with_error_message(None);
        match known.contains(user) {
            true => result.with_credential_infos(credentials.clone()),
            false => result.with_error_code(ResponseError::ResourceNotFound.code()),
        }
    });
    let response =
        DescribeUserScramCredentialsResponse::default().with_error_message(None).with_results(results.collect());
    header.call(Vec::new(), |_, _| response)
}
