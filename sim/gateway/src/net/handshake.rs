//! The first bytes of a connection: TLS if the port has it, and a hint for a client that expects otherwise.

use std::io;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::rustls::{self, AlertDescription};
use tokio_rustls::server::TlsStream;

use crate::security::Security;
use crate::security::tls::Tls;

/// The content type of a TLS handshake record. As a frame's first byte, it would announce over 350 MB.
const TLS_HANDSHAKE: u8 = 0x16;
const TIMEOUT: Duration = Duration::from_secs(30);

/// The hint for a client that does not accept the brokers' certificate.
pub(super) const TRUST: &str = "use the CA in KAFKA_SSL_CA_LOCATION or KAFKA_SSL_TRUSTSTORE_LOCATION (see --credentials), \
                                and a host name that --advertise names";

/// A connection error that shows a misconfigured client, and not one that merely stopped.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct WrongProtocol(String);

pub(super) fn wrong_protocol(why: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, WrongProtocol(why))
}

/// Waits for the client's first byte, and checks that it uses TLS exactly if the port does.
pub(super) async fn check_protocol(stream: &TcpStream, security: &Security) -> io::Result<()> {
    let mut first = [0];
    if stream.peek(&mut first).await? == 0 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    let fix = format!("set security.protocol={}", security.protocol());
    let why = match (first == [TLS_HANDSHAKE], security.tls.is_some()) {
        (true, false) => format!("this looks like TLS, so add --tls, or {fix}"),
        (false, true) => format!("it does not use TLS; {fix}"),
        _ => return Ok(()),
    };
    // Unread bytes would turn the close into a reset. The connection ends whether or not this succeeds.
    let _ = stream.try_read(&mut [0; 4_096]);
    Err(wrong_protocol(why))
}

/// Performs the TLS handshake.
pub(super) async fn accept<'a>(stream: &'a mut TcpStream, tls: &Tls) -> io::Result<TlsStream<&'a mut TcpStream>> {
    timeout(TIMEOUT, tls.acceptor.accept(stream)).await?.map_err(|error| {
        let hint = match error.get_ref().and_then(|inner| inner.downcast_ref()) {
            None
            | Some(rustls::Error::AlertReceived(AlertDescription::CloseNotify | AlertDescription::UserCanceled)) => {
                return io::Error::new(io::ErrorKind::ConnectionAborted, error);
            }
            Some(rustls::Error::NoCertificatesPresented | rustls::Error::InvalidCertificate(_)) => {
                "use the client certificate in KAFKA_SSL_CERTIFICATE_LOCATION or KAFKA_SSL_KEYSTORE_LOCATION"
            }
            Some(rustls::Error::PeerIncompatible(_)) => "allow TLS 1.2 or 1.3 with ECDSA certificates",
            Some(_) => TRUST,
        };
        wrong_protocol(format!("the TLS handshake failed ({error}); {hint}"))
    })
}
