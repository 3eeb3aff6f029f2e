//! TLS and SASL for the Kafka ports. Both end in the gateway, so no key or password reaches the journal.

pub mod sasl;
pub mod tls;

use std::io;
use std::sync::Arc;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use ring::rand::{SecureRandom, SystemRandom};

use self::sasl::Sasl;
use self::tls::Tls;

/// The security of all Kafka ports. The default is `PLAINTEXT`. Clones share their keys.
#[derive(Clone, Debug, Default)]
pub struct Security {
    /// The certificates, if the ports use TLS.
    pub tls: Option<Arc<Tls>>,
    /// The mechanisms and users, if clients must authenticate.
    pub sasl: Option<Arc<Sasl>>,
}

impl Security {
    /// Returns the `security.protocol` that clients need.
    pub fn protocol(&self) -> &'static str {
        match (&self.sasl, &self.tls) {
            (None, None) => "PLAINTEXT",
            (None, Some(_)) => "SSL",
            (Some(_), None) => "SASL_PLAINTEXT",
            (Some(_), Some(_)) => "SASL_SSL",
        }
    }
}

/// Returns 16 random bytes in the text form of Kafka's `Uuid`, for a cluster id, a salt or a password.
///
/// # Errors
/// The system has no source of randomness.
pub fn random_id() -> io::Result<String> {
    let mut bytes = [0; 16];
    SystemRandom::new().fill(&mut bytes).map_err(|_| io::Error::other("the system provides no random numbers"))?;
    // Like `Uuid.randomUuid`, never begin with a dash, which tools would read as a flag.
    bytes[0] &= 0x7f;
    Ok(BASE64_URL_SAFE_NO_PAD.encode(bytes))
}
