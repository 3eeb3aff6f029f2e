//! A certificate authority that exists for one process, and the certificates that it signs. Its key is dropped at once.

use std::collections::BTreeSet;
use std::error::Error;
use std::sync::Arc;
use std::{fmt, io};

use p12_keystore::{KeyStore, KeyStoreEntry, PrivateKey, PrivateKeyChain};
use rcgen::{
    BasicConstraints, Certificate, CertificateParams, CertifiedIssuer, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair,
    KeyUsagePurpose,
};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{RootCertStore, ServerConfig};

/// The password of the PKCS #12 stores. The format needs one, but it protects nothing: the key is also issued as PEM.
pub const STORE_PASSWORD: &str = "changeit";

/// The brokers' side of TLS, and the files that clients need.
pub struct Tls {
    pub(crate) acceptor: TlsAcceptor,
    /// The CA's certificate, as PEM.
    pub ca: String,
    /// The same as a PKCS #12 trust store.
    pub truststore: Vec<u8>,
    /// The identity that clients must present, with `ssl.client.auth=required`.
    pub client: Option<Identity>,
}

/// A client's certificate and private key.
pub struct Identity {
    /// The certificate, as PEM.
    pub certificate: String,
    /// The key, as PKCS #8 in PEM.
    pub key: String,
    /// Both as a PKCS #12 key store.
    pub keystore: Vec<u8>,
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tls").finish_non_exhaustive()
    }
}

type Failure = Box<dyn Error + Send + Sync>;
type Authority = CertifiedIssuer<'static, KeyPair>;

impl Tls {
    /// Generates a CA, and a broker certificate that is valid for `host` and for loopback.
    ///
    /// # Errors
    /// `host` is not ASCII, or the system has no source of randomness.
    pub fn generate(host: &str, requires_client_certificate: bool) -> io::Result<Self> {
        Self::try_generate(host, requires_client_certificate).map_err(io::Error::other)
    }

    fn try_generate(host: &str, requires_client_certificate: bool) -> Result<Self, Failure> {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, "Faultline CA");
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let ca = CertifiedIssuer::self_signed(params, KeyPair::generate()?)?;

        #[expect(deprecated, reason = "ring lacks post-quantum key exchange, which test traffic does not need")]
        let provider = Arc::new(tokio_rustls::rustls::crypto::ring::default_provider());
        let builder =
            ServerConfig::builder_with_provider(Arc::clone(&provider)).with_safe_default_protocol_versions()?;
        let builder = if requires_client_certificate {
            let mut roots = RootCertStore::empty();
            roots.add(ca.der().clone())?;
            builder
                .with_client_cert_verifier(WebPkiClientVerifier::builder_with_provider(roots.into(), provider).build()?)
        } else {
            builder.with_no_client_auth()
        };
        let hosts = BTreeSet::from([host, "localhost", "127.0.0.1", "::1"]).into_iter().map(str::to_owned).collect();
        let (certificate, key) = issue(&ca, host, hosts, ExtendedKeyUsagePurpose::ServerAuth)?;
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        Ok(Self {
            acceptor: Arc::new(builder.with_single_cert(vec![certificate.der().clone()], key)?).into(),
            ca: ca.pem(),
            truststore: store(KeyStoreEntry::Certificate(p12_keystore::Certificate::from_der(ca.der())?))?,
            client: requires_client_certificate.then(|| identity(&ca)).transpose()?,
        })
    }
}

fn issue(
    ca: &Authority,
    name: &str,
    hosts: Vec<String>,
    purpose: ExtendedKeyUsagePurpose,
) -> Result<(Certificate, KeyPair), Failure> {
    let mut params = CertificateParams::new(hosts)?;
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![purpose];
    // Python 3.13 verifies strictly, and rejects a certificate without it.
    params.use_authority_key_identifier_extension = true;
    let key = KeyPair::generate()?;
    Ok((params.signed_by(&key, ca)?, key))
}

fn identity(ca: &Authority) -> Result<Identity, Failure> {
    let (certificate, key) = issue(ca, "client", Vec::new(), ExtendedKeyUsagePurpose::ClientAuth)?;
    let chain = [p12_keystore::Certificate::from_der(certificate.der())?];
    let entry = PrivateKeyChain::new(b"client".to_vec(), PrivateKey::from_der(&key.serialize_der())?, chain);
    let keystore = store(KeyStoreEntry::PrivateKeyChain(entry))?;
    Ok(Identity { certificate: certificate.pem(), key: key.serialize_pem(), keystore })
}

fn store(entry: KeyStoreEntry) -> Result<Vec<u8>, Failure> {
    /// The password is public, so more would only slow the start.
    const ITERATIONS: u32 = 16;
    let mut store = KeyStore::new();
    store.add_entry("faultline", entry);
    Ok(store.writer(STORE_PASSWORD).encryption_iterations(ITERATIONS).mac_iterations(ITERATIONS).write()?)
}
