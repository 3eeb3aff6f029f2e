//! SaslHandshake and SaslAuthenticate outside an authentication, as `KafkaApis` answers them.

use kafka_protocol::ResponseError;
use kafka_protocol::messages::{
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse,
};

use crate::codec::{Call, Codec, Header};

const ILLEGAL_STATE: i16 = ResponseError::IllegalSaslState.code();

pub(super) fn handshake(_: &mut Codec, header: &Header, _: SaslHandshakeRequest) -> Call {
    header.call(Vec::new(), |_, _| SaslHandshakeResponse::default().with_error_code(ILLEGAL_STATE))
}

pub(super) fn authenticate(_: &mut Codec, header: &Header, _: SaslAuthenticateRequest) -> Call {
    header.call(Vec::new(), |_, _| SaslAuthenticateResponse::default().with_error_code(ILLEGAL_STATE))
}
