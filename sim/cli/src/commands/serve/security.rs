//! The flags for TLS and SASL, and the files and variables that clients need for them.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use faultline_gateway::security::sasl::{MECHANISMS, Sasl};
use faultline_gateway::security::tls::{STORE_PASSWORD, Tls};
use faultline_gateway::security::{Security, random_id};
use tempfile::TempDir;

use crate::Failure;
use crate::input::own_output::CREDENTIALS_MARKER;

const HEADING: &str = "Security";
const DEFAULT_USER: &str = "faultline";

/// The security of the Kafka ports. No flag takes a password, since command lines are printed and logged.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct SecurityArgs {
    /// Require TLS, with a generated CA. The command gets KAFKA_SECURITY_PROTOCOL, KAFKA_SSL_CA_LOCATION and
    /// KAFKA_SSL_TRUSTSTORE_LOCATION.
    #[arg(long, help_heading = HEADING)]
    tls: bool,
    /// Require TLS and a client certificate, which is generated too. The command gets KAFKA_SSL_CERTIFICATE_LOCATION,
    /// KAFKA_SSL_KEY_LOCATION and KAFKA_SSL_KEYSTORE_LOCATION.
    #[arg(long, help_heading = HEADING)]
    mtls: bool,
    /// Require SASL with one of these mechanisms. The command gets the first as KAFKA_SASL_MECHANISM, with
    /// KAFKA_SASL_USERNAME, KAFKA_SASL_PASSWORD and KAFKA_SASL_JAAS_CONFIG.
    #[arg(long, value_name = "MECHANISM,...", value_parser = MECHANISMS, value_delimiter = ',', ignore_case = true)]
    #[arg(help_heading = HEADING)]
    sasl: Vec<String>,
    /// The SASL users, one `NAME=PASSWORD` per line. The command gets the first. Default: `faultline`, with a random
    /// password.
    #[arg(long, value_name = "FILE", requires = "sasl", help_heading = HEADING)]
    sasl_users: Option<PathBuf>,
    /// Write the certificates, `client.properties` and `librdkafka.properties` to this directory, which must be new,
    /// empty or from an earlier session. Default: a temporary one.
    #[arg(long, value_name = "DIR", help_heading = HEADING)]
    credentials: Option<PathBuf>,
}

/// Both sides of the security settings. Any number of servers can share them. Dropping them deletes temporary files.
#[derive(Default)]
pub(crate) struct Credentials {
    /// The value for `Options::security`.
    pub(crate) server: Security,
    /// The environment variables for a client. They hold its password.
    pub(crate) variables: Vec<(String, String)>,
    /// The directory of the files for clients, if they need any.
    pub(crate) directory: Option<PathBuf>,
    _temporary: Option<TempDir>,
}

impl SecurityArgs {
    /// Generates the keys for brokers that advertise `host`, and writes the files for their clients.
    ///
    /// # Errors
    /// The users cannot be read, or the files cannot be written.
    pub(crate) fn prepare(&self, host: &str) -> Result<Credentials, Failure> {
        let has_tls = self.tls || self.mtls;
        if !has_tls && self.sasl.is_empty() && self.credentials.is_none() {
            return Ok(Credentials::default());
        }
        let users = match &self.sasl_users {
            Some(path) => read_users(path)?,
            None => vec![(DEFAULT_USER.to_owned(), random_id()?)],
        };
        let mechanisms: Vec<String> = self.sasl.iter().map(|it| it.to_ascii_uppercase()).collect();
        let sasl = (!mechanisms.is_empty()).then(|| Sasl::new(&mechanisms, &users)).transpose()?;
        let tls = has_tls.then(|| Tls::generate(host, self.mtls)).transpose();
        let tls = tls.map_err(|error| Failure::Input(format!("cannot generate a certificate for {host}: {error}")))?;
        let server = Security { tls: tls.map(Arc::new), sasl: sasl.map(Arc::new) };

        let unwritable = |error| Failure::Input(format!("cannot write the credentials: {error}"));
        let (directory, temporary) = self.directory().map_err(unwritable)?;
        let settings = Settings { directory: &directory, java: Vec::new(), librdkafka: Vec::new() };
        let variables = settings.write(&server, &users[0]).map_err(unwritable)?;
        Ok(Credentials { server, variables, directory: Some(directory), _temporary: temporary })
    }

    fn directory(&self) -> io::Result<(PathBuf, Option<TempDir>)> {
        let Some(path) = &self.credentials else {
            let temporary = TempDir::with_prefix("faultline-")?;
            return Ok((temporary.path().to_owned(), Some(temporary)));
        };
        let claim = || {
            fs::create_dir_all(path)?;
            if !path.join(CREDENTIALS_MARKER).exists() && fs::read_dir(path)?.next().is_some() {
                return Err(io::Error::other("it holds other files; name a new or empty directory"));
            }
            fs::write(path.join(CREDENTIALS_MARKER), "")?;
            Ok((std::path::absolute(path)?, None))
        };
        claim().map_err(|error| io::Error::other(format!("{}: {error}", path.display())))
    }
}

/// Returns at least one name with its password. Errors do not quote the file.
fn read_users(path: &Path) -> Result<Vec<(String, String)>, Failure> {
    let invalid = |why: String| Failure::Input(format!("--sasl-users {}: {why}", path.display()));
    faultline_record::writer::ledger::add_input(path)?;
    let text = fs::read_to_string(path).map_err(|error| invalid(error.to_string()))?;
    let mut users: Vec<(String, String)> = Vec::new();
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty() && !line.starts_with('#'))
    {
        let is_valid = |part: &str| !part.is_empty() && !part.contains(char::is_control);
        let user = line.split_once('=').map(|(name, password)| (name.trim(), password.trim()));
        let user = user.filter(|(name, password)| is_valid(name) && is_valid(password));
        let (name, password) = user.ok_or_else(|| invalid(format!("line {number}: expected NAME=PASSWORD")))?;
        if users.iter().any(|(known, _)| known == name) {
            return Err(invalid(format!("line {number}: this user is listed twice")));
        }
        users.push((name.to_owned(), password.to_owned()));
    }
    if users.is_empty() { Err(invalid("expected at least one NAME=PASSWORD".to_owned())) } else { Ok(users) }
}

/// The configuration properties of the two families of clients.
struct Settings<'a> {
    directory: &'a Path,
    java: Vec<(String, String)>,
    librdkafka: Vec<(String, String)>,
}

impl Settings<'_> {
    /// Writes all files. Returns each property as a variable, named as in Kafka's container images.
    fn write(mut self, security: &Security, (name, password): &(String, String)) -> io::Result<Vec<(String, String)>> {
        self.add_to_both("security.protocol", security.protocol());
        if let Some(mechanism) = security.sasl.as_ref().and_then(|sasl| sasl.mechanisms().first()) {
            self.add_to_both("sasl.mechanism", mechanism);
            self.java.push(("sasl.jaas.config".to_owned(), jaas(mechanism, name, password)));
            self.librdkafka.push(("sasl.username".to_owned(), name.clone()));
            self.librdkafka.push(("sasl.password".to_owned(), password.clone()));
        }
        if let Some(tls) = &security.tls {
            self.add_pem("ca", "ca.pem", &tls.ca)?;
            self.add_store("truststore", &tls.truststore)?;
            if let Some(client) = &tls.client {
                self.add_pem("certificate", "client.pem", &client.certificate)?;
                self.add_pem("key", "client.key", &client.key)?;
                self.add_store("keystore", &client.keystore)?;
            }
        }
        let java: String = self.java.iter().map(|(name, value)| format!("{name}={}\n", escaped(value))).collect();
        let librdkafka: String = self.librdkafka.iter().map(|(name, value)| format!("{name}={value}\n")).collect();
        let mut all = BTreeMap::new();
        for (name, text) in [("client.properties", java), ("librdkafka.properties", librdkafka)] {
            all.insert(name.to_owned(), self.file(name, text.as_bytes())?);
        }
        all.extend(self.java.into_iter().chain(self.librdkafka));
        let variable = |name: &str| format!("KAFKA_{}", name.to_ascii_uppercase().replace('.', "_"));
        Ok(all.into_iter().map(|(name, value)| (variable(&name), value)).collect())
    }

    fn add_to_both(&mut self, name: &str, value: &str) {
        self.java.push((name.to_owned(), value.to_owned()));
        self.librdkafka.push((name.to_owned(), value.to_owned()));
    }

    fn add_pem(&mut self, kind: &str, file: &str, text: &str) -> io::Result<()> {
        self.librdkafka.push((format!("ssl.{kind}.location"), self.file(file, text.as_bytes())?));
        Ok(())
    }

    fn add_store(&mut self, kind: &str, bytes: &[u8]) -> io::Result<()> {
        let path = self.file(&format!("{kind}.p12"), bytes)?;
        let properties = [("location", &*path), ("type", "PKCS12"), ("password", STORE_PASSWORD)];
        self.java.extend(properties.map(|(name, value)| (format!("ssl.{kind}.{name}"), value.to_owned())));
        Ok(())
    }

    /// Writes a file that only its owner can read, and returns its path.
    fn file(&self, name: &str, bytes: &[u8]) -> io::Result<String> {
        let path = self.directory.join(name);
        faultline_record::writer::write_private(&path, bytes)?;
        path.into_os_string().into_string().map_err(|path| io::Error::other(format!("{} is not UTF-8", path.display())))
    }
}

fn jaas(mechanism: &str, name: &str, password: &str) -> String {
    let module = if mechanism == "PLAIN" { "plain.PlainLoginModule" } else { "scram.ScramLoginModule" };
    let [name, password] = [name, password].map(|text| text.replace('\\', r"\\").replace('"', "\\\""));
    format!(r#"org.apache.kafka.common.security.{module} required username="{name}" password="{password}";"#)
}

/// Escapes a value for `java.util.Properties`, which reads ISO 8859-1.
fn escaped(value: &str) -> String {
    let unit = |unit: u16| match u8::try_from(unit) {
        Ok(b'\\') => r"\\".to_owned(),
        Ok(byte @ b' '..=b'~') => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    value.encode_utf16().map(unit).collect()
}
