//! The authentication of one connection (`SaslServerAuthenticator`). Each step takes a round trip on the virtual network.

use bytes::Bytes;
use faultline_types::kafka::protocol::Request;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::{
    ApiKey, RequestHeader, SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest,
    SaslHandshakeResponse,
};
use kafka_protocol::protocol::{Decodable, StrBytes};

use super::api::admin::credentials::Listener;
use super::reader::Reader;
use super::{BadFrame, Call, Caller, Codec, Header, protocol_error};
use crate::security::Security;
use crate::security::sasl::{Exchange, Step};

const REPEATED_NONCE: &str = "it repeats its SCRAM nonce, as librdkafka does before 2.6.1; upgrade it, or use PLAIN";
/// `sasl.server.max.receive.size`.
const MAX_TOKEN: usize = 512 << 10;
/// It names no user, because a client that swaps two settings sends its password as the name.
const DENIED: &str = "SASL authentication failed; check the username and the password";

/// Decodes the frames of one connection, and lets only an authenticated client through.
#[derive(Debug)]
pub(crate) struct Authenticator {
    security: Security,
    state: State,
}

#[derive(Debug)]
enum State {
    Handshake,
    Authenticate(Exchange),
    /// After SaslHandshake version 0, frames are tokens without a request header (KIP-43).
    RawTokens(Exchange),
    Complete,
    Failed(String),
}

impl Authenticator {
    pub(crate) fn new(security: Security) -> Self {
        Self { state: if security.sasl.is_some() { State::Handshake } else { State::Complete }, security }
    }

    /// Returns the reason for which the connection is to be closed after its last response.
    pub(crate) fn failure(&self) -> Option<&str> {
        if let State::Failed(why) = &self.state { Some(why) } else { None }
    }

    /// Like [`Codec::decode`].
    pub(crate) fn decode(&mut self, codec: &mut Codec, caller: Caller, frame: Bytes) -> Result<Call, BadFrame> {
        let key = Reader(&frame).short().and_then(|key| ApiKey::try_from(key).ok());
        match (std::mem::replace(&mut self.state, State::Handshake), key) {
            (State::Failed(why), _) => Err(BadFrame::Protocol(why)),
            (State::RawTokens(exchange), _) => {
                self.step(exchange, &frame, State::RawTokens).map(raw_token).ok_or_else(|| protocol_error(DENIED))
            }
            // A second handshake is a re-authentication (KIP-368).
            (State::Handshake | State::Complete, Some(ApiKey::SaslHandshake)) => {
                let (header, request) = parse(codec, caller, frame)?;
                let response = self.handshake(&request, header.version);
                Ok(header.call(Vec::new(), |_, _| response))
            }
            (State::Authenticate(exchange), Some(ApiKey::SaslAuthenticate)) => {
                let (header, request) = parse::<SaslAuthenticateRequest>(codec, caller, frame)?;
                let response = match self.step(exchange, &request.auth_bytes, State::Authenticate) {
                    Some(reply) => SaslAuthenticateResponse::default().with_auth_bytes(reply.into()),
                    None => SaslAuthenticateResponse::default()
                        .with_error_code(ResponseError::SaslAuthenticationFailed.code())
                        .with_error_message(Some("Authentication failed: invalid username or password".into())),
                };
                Ok(header.call(Vec::new(), |_, _| response))
            }
            (state @ State::Complete, _) | (state @ State::Handshake, Some(ApiKey::ApiVersions)) => {
                self.state = state;
                codec.admin.listener.get_or_insert_with(|| self.listener());
                codec.decode(caller, frame)
            }
            (State::Handshake | State::Authenticate(_), _) => Err(BadFrame::Protocol(format!(
                "it did not authenticate; set security.protocol={} and sasl.mechanism={}",
                self.security.protocol(),
                self.mechanisms().join(" or ")
            ))),
        }
    }

    fn listener(&self) -> Listener {
        Listener {
            protocol: self.security.protocol(),
            mechanisms: self.mechanisms().to_vec(),
            users: self.security.sasl.iter().flat_map(|sasl| sasl.users()).collect(),
            iterations: crate::security::sasl::ITERATIONS.get(),
        }
    }

    fn mechanisms(&self) -> &[String] {
        self.security.sasl.as_ref().map_or(&[], |sasl| sasl.mechanisms())
    }

    fn handshake(&mut self, request: &SaslHandshakeRequest, version: i16) -> SaslHandshakeResponse {
        // RFC 4422 allows 20 characters.
        let wanted: String = request.mechanism.chars().take(20).collect();
        let (state, error) = match self.security.sasl.as_ref().map(|sasl| sasl.start(&wanted)) {
            Some(Some(exchange)) if version == 0 => (State::RawTokens(exchange), 0),
            Some(Some(exchange)) => (State::Authenticate(exchange), 0),
            Some(None) => {
                let enabled = self.mechanisms().join(" or ");
                let why = format!("it uses {wanted}, which --sasl does not list; set sasl.mechanism={enabled}");
                (State::Failed(why), ResponseError::UnsupportedSaslMechanism.code())
            }
            None => {
                let protocol = self.security.protocol();
                let why = format!("it uses SASL ({wanted}); add --sasl, or set security.protocol={protocol}");
                (State::Failed(why), ResponseError::IllegalSaslState.code())
            }
        };
        self.state = state;
        let mechanisms = self.mechanisms().iter().cloned().map(StrBytes::from_string).collect();
        SaslHandshakeResponse::default().with_error_code(error).with_mechanisms(mechanisms)
    }

    /// Returns the reply to a token; `None` if the client is denied. `next` is the state while the exchange continues.
    fn step(&mut self, exchange: Exchange, token: &[u8], next: fn(Exchange) -> State) -> Option<Vec<u8>> {
        let step = if token.len() > MAX_TOKEN { Step::Denied } else { exchange.step(token) };
        let (state, reply) = match step {
            Step::Challenge(exchange, reply) => (next(exchange), Some(reply)),
            Step::Accepted(reply) => (State::Complete, Some(reply)),
            Step::Denied if repeats_nonce(token) => (State::Failed(REPEATED_NONCE.to_owned()), None),
            Step::Denied => (State::Failed(DENIED.to_owned()), None),
        };
        self.state = state;
        reply
    }
}

/// Returns whether a client's final SCRAM message has its nonce of 32 characters twice.
fn repeats_nonce(token: &[u8]) -> bool {
    let nonces = token.strip_prefix(b"c=biws,r=").and_then(|rest| rest.get(..64));
    nonces.is_some_and(|nonces| nonces[..32] == nonces[32..])
}

fn parse<R: Decodable>(codec: &Codec, caller: Caller, mut frame: Bytes) -> Result<(Header, R), BadFrame> {
    let mut reader = Reader(&frame);
    let (key, version) = reader.short().zip(reader.short()).ok_or(BadFrame::NoHeader)?;
    let offered = codec.versions.get(key).filter(|(_, versions)| versions.contains(&version));
    let (api, _) = offered.ok_or(BadFrame::Unsupported(key, version))?;
    api.check(&frame, version)?;
    let client_id = Codec::client_id(&frame)?;
    let header = RequestHeader::decode(&mut frame, api.key.request_header_version(version)).map_err(protocol_error)?;
    let request = R::decode(&mut frame, version).map_err(protocol_error)?;
    Ok((Header { caller, client_id, key: api.key, version, correlation: header.correlation_id }, request))
}

fn raw_token(token: Vec<u8>) -> Call {
    let frame = [&(token.len() as u32).to_be_bytes()[..], &token].concat();
    Call::new(vec![Request::ApiVersions], Some(Box::new(|_, _| Ok(frame.into()))))
}
