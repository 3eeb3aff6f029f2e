//! The users of a cluster, and the server's side of PLAIN (RFC 4616) and SCRAM (RFC 5802).

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::{fmt, io};

use ring::{digest, hmac, pbkdf2};
use rsasl::callback::{Context, Request, SessionCallback, SessionData};
use rsasl::mechanisms::scram::properties::ScramStoredPassword;
use rsasl::prelude::{Mechname, SASLConfig, SASLServer, Session, SessionError};
use rsasl::property::{AuthId, AuthzId};
use rsasl::validate::{Validate, Validation, ValidationError};

use super::random_id;

const PLAIN: &str = "PLAIN";
/// The values of `sasl.mechanism` that the gateway implements.
pub const MECHANISMS: [&str; 3] = [PLAIN, "SCRAM-SHA-256", "SCRAM-SHA-512"];
/// Kafka's minimum, and its default (`ScramMechanism`).
pub(crate) const ITERATIONS: NonZeroU32 = NonZeroU32::new(4_096).unwrap();

/// The enabled mechanisms and the users. It keeps no password, only keys that are derived from them.
pub struct Sasl {
    mechanisms: Vec<String>,
    /// Signs the passwords of PLAIN, so that they can be compared in constant time.
    key: hmac::Key,
    plain: BTreeMap<Vec<u8>, hmac::Tag>,
    scram: Arc<SASLConfig>,
}

impl fmt::Debug for Sasl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sasl").field("mechanisms", &self.mechanisms).finish_non_exhaustive()
    }
}

impl Sasl {
    /// Lets each of `users`, given as name and password, authenticate with each of `mechanisms`.
    ///
    /// # Errors
    /// A mechanism is not one of [`MECHANISMS`], or the system has no source of randomness.
    pub fn new(mechanisms: &[String], users: &[(String, String)]) -> io::Result<Self> {
        let mut credentials = BTreeMap::new();
        for mechanism in mechanisms.iter().filter(|it| *it != PLAIN) {
            for (name, password) in users {
                // `rsasl` passes a name on as the wire has it.
                let escaped = name.replace('=', "=3D").replace(',', "=2C");
                credentials.insert((mechanism.clone(), escaped), Credential::new(mechanism, password)?);
            }
        }
        let scram = SASLConfig::builder().with_defaults().with_callback(Credentials(credentials));
        let scram = scram.map_err(|error| io::Error::other(error.to_string()))?;
        let key = hmac::Key::new(hmac::HMAC_SHA256, random_id()?.as_bytes());
        let plain = users.iter().map(|(name, password)| (name.clone().into(), hmac::sign(&key, password.as_bytes())));
        Ok(Self { mechanisms: mechanisms.to_vec(), plain: plain.collect(), key, scram })
    }

    /// Returns `sasl.enabled.mechanisms`.
    pub fn mechanisms(&self) -> &[String] {
        &self.mechanisms
    }

    /// Iterates over the names of the users.
    pub(crate) fn users(&self) -> impl Iterator<Item = String> {
        self.plain.keys().map(|name| String::from_utf8_lossy(name).into_owned())
    }

    /// Begins an exchange; `None` if the mechanism is not enabled.
    pub(crate) fn start(self: &Arc<Self>, mechanism: &str) -> Option<Exchange> {
        if self.mechanisms.iter().find(|it| *it == mechanism)? == PLAIN {
            return Some(Exchange::Plain(Arc::clone(self)));
        }
        let name = Mechname::parse(mechanism.as_bytes()).ok()?;
        SASLServer::new(Arc::clone(&self.scram)).start_suggested(name).ok().map(Box::new).map(Exchange::Scram)
    }

    /// `PlainSaslServer`, which compares bytes. `rsasl` would normalise the password first.
    fn accepts_plain(&self, token: &[u8]) -> bool {
        let [role, name, password] = token.splitn(4, |byte| *byte == 0).collect::<Vec<_>>()[..] else { return false };
        let is_password = |tag: &hmac::Tag| hmac::verify(&self.key, password, tag.as_ref()).is_ok();
        (role.is_empty() || role == name) && self.plain.get(name).is_some_and(is_password)
    }
}

/// An authentication in progress.
pub(crate) enum Exchange {
    Plain(Arc<Sasl>),
    Scram(Box<Session<Proof>>),
}

/// The server's answer to a token.
pub(crate) enum Step {
    Challenge(Exchange, Vec<u8>),
    Accepted(Vec<u8>),
    Denied,
}

impl Exchange {
    pub(crate) fn step(self, token: &[u8]) -> Step {
        let mut reply = Vec::new();
        match self {
            Self::Plain(sasl) if sasl.accepts_plain(token) => Step::Accepted(reply),
            Self::Plain(_) => Step::Denied,
            Self::Scram(mut session) => match (session.step(Some(token), &mut reply), session.validation()) {
                (Ok(state), _) if state.is_running() => Step::Challenge(Self::Scram(session), reply),
                (Ok(_), Some(true)) => Step::Accepted(reply),
                _ => Step::Denied,
            },
        }
    }
}

impl fmt::Debug for Exchange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Exchange")
    }
}

/// The result of SCRAM, which exists only after a valid proof: whether the user acts as itself.
pub(crate) struct Proof;

impl Validation for Proof {
    type Value = bool;
}

/// `ScramCredential`.
struct Credential {
    salt: String,
    stored_key: digest::Digest,
    server_key: hmac::Tag,
}

impl Credential {
    fn new(mechanism: &str, password: &str) -> io::Result<Self> {
        let (derivation, mac) = match mechanism {
            "SCRAM-SHA-256" => (pbkdf2::PBKDF2_HMAC_SHA256, hmac::HMAC_SHA256),
            "SCRAM-SHA-512" => (pbkdf2::PBKDF2_HMAC_SHA512, hmac::HMAC_SHA512),
            _ => return Err(io::Error::other(format!("unknown SASL mechanism {mechanism}"))),
        };
        let salt = random_id()?;
        let mut salted = vec![0; mac.digest_algorithm().output_len()];
        pbkdf2::derive(derivation, ITERATIONS, salt.as_bytes(), password.as_bytes(), &mut salted);
        let key = hmac::Key::new(mac, &salted);
        let stored_key = digest::digest(mac.digest_algorithm(), hmac::sign(&key, b"Client Key").as_ref());
        Ok(Self { salt, stored_key, server_key: hmac::sign(&key, b"Server Key") })
    }
}

/// Credentials by mechanism and user.
struct Credentials(BTreeMap<(String, String), Credential>);

impl SessionCallback for Credentials {
    fn callback(&self, session: &SessionData, context: &Context, request: &mut Request) -> Result<(), SessionError> {
        let user = context.get_ref::<AuthId>().unwrap_or_default();
        let key = (session.mechanism().mechanism.to_string(), user.to_owned());
        if let Some(Credential { salt, stored_key, server_key }) = self.0.get(&key) {
            let stored =
                ScramStoredPassword::new(ITERATIONS.get(), salt.as_bytes(), stored_key.as_ref(), server_key.as_ref());
            request.satisfy::<ScramStoredPassword>(&stored)?;
        }
        Ok(())
    }

    fn validate(&self, _: &SessionData, context: &Context, result: &mut Validate<'_>) -> Result<(), ValidationError> {
        let role = context.get_ref::<AuthzId>();
        result.finalize::<Proof>(role.is_none() || role == context.get_ref::<AuthId>());
        Ok(())
    }
}
