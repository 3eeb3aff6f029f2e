//! `server.properties`, as `KafkaConfig` reads it.

use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::inter_broker_protocol::ProtocolVersion;
use faultline_types::kafka::release::KafkaRelease;
use faultline_types::options::{OptionError, OptionValue};

use super::address::{self, Endpoint};
use super::source::{Source, is_open, is_open_number, parts};
use super::{Findings, Place, Version, accepted, kraft, release};

/// What a `server.properties` says.
#[derive(Clone, Debug)]
pub(super) struct BrokerFile {
    pub(super) source: Source,
    pub(super) config: BrokerConfig,
    /// `broker.id`, unless the broker takes one from ZooKeeper or the deployment fills it in.
    pub(super) id: Id,
    /// Where other brokers reach it.
    pub(super) endpoint: Endpoint,
    /// The servers of `zookeeper.connect`.
    pub(super) connect: Vec<Endpoint>,
}

/// What a file says of the broker's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Id {
    Given(i32),
    /// ZooKeeper numbers the brokers from `reserved.broker.max.id` + 1 on (`broker.id.generation.enable`).
    Generated,
    /// A placeholder stands there.
    Open,
    /// The file is another broker's.
    Copy,
}

/// The port of `zookeeper.connect` entries that name none (`ConnectStringParser`).
pub(super) const CLIENT_PORT: u16 = 2181;
/// The port of a broker whose file names none.
const BROKER_PORT: u16 = 9092;
/// Options that are no settings of the model and are read all the same.
const READ_APART: &[&str] = &[
    "broker.id",
    "node.id",
    "zookeeper.connect",
    "listeners",
    "advertised.listeners",
    "host.name",
    "port",
    "advertised.host.name",
    "advertised.port",
    "inter.broker.listener.name",
    "security.inter.broker.protocol",
    "listener.security.protocol.map",
    "process.roles",
    "log.dir",
    "broker.id.generation.enable",
    "reserved.broker.max.id",
];
/// Options that name a broker's machine.
const ENDPOINTS: &[&str] = &["advertised.listeners", "listeners", "advertised.host.name", "host.name"];
const PROTOCOL: &str = "inter.broker.protocol.version";
/// Releases with protocols older than any whose rules the model has.
const EARLIER: &[&str] = &["0.8", "0.9", "0.10.0", "0.10.1"];
const EARLIEST: &str = "0.10.2";

impl BrokerFile {
    /// Reads what `source` says; the defaults are those of `version`, or else of the protocol that the file names.
    pub(super) fn read(source: Source, version: Option<Version<KafkaRelease>>, findings: &mut Findings) -> Self {
        let mut config = defaults(&source, version, findings);
        let in_kraft = kraft::is_kraft(&source);
        for property in source.options().filter(|property| !(in_kraft && kraft::reads(&property.key))) {
            let (place, key, value) = (source.place(&property.key), &*property.key, &*property.value);
            if in_kraft && key == PROTOCOL {
                // `metadata.version` replaces it, so any version is accepted (KIP-778).
                findings.applied(place, Err(OptionError::NotModelled(key.to_owned())), (key, value), []);
            } else {
                apply(place, key, value, &mut config, findings);
            }
        }
        // Kafka 4.2 made this a list that must not have empty entries (KIP-1161).
        let is_strict = source.release.as_ref().is_some_and(|named| release::is_since(named.release, "4.2.0"));
        if is_strict
            && source.value("log.dirs").is_some_and(|paths| paths.split(',').any(|path| path.trim().is_empty()))
        {
            findings.would_not_start(source.place("log.dirs"), "`log.dirs` has an empty entry".to_owned());
        }
        // `log.dir` is a list too. The name of a single directory makes no difference.
        if let (None, Some(paths)) = (source.option("log.dirs"), source.value("log.dir").filter(|it| it.contains(',')))
        {
            apply(source.place("log.dir"), "log.dirs", paths, &mut config, findings);
        }
        if let Err((option, message)) = config.validate() {
            let given = if source.option(option).is_some() { option } else { "replica.fetch.wait.max.ms" };
            findings.error(source.place(given), message);
        }
        let id = read_id(&source, findings);
        let connect = read_connect(&source, findings);
        let endpoint = read_endpoint(&source, findings);
        Self { source, config, id, endpoint, connect }
    }

    /// The number of brokers that topics need. `min.insync.replicas` implies as many, unless the deployment gives the
    /// number of brokers and the release works with fewer.
    pub(super) fn brokers_needed(&self) -> u32 {
        let least =
            if self.source.caps_min_isr && self.source.is_counted { 1 } else { self.config.min_insync_replicas };
        self.config.default_replication_factor.max(least)
    }

    /// The most replicas that the file asks for.
    pub(super) fn replicas(&self) -> u32 {
        let explicit = |key: &str| self.source.value(key).and_then(|value| value.parse().ok()).unwrap_or(1);
        self.brokers_needed()
            .max(explicit("offsets.topic.replication.factor"))
            .max(explicit("transaction.state.log.replication.factor"))
    }

    /// The least id that ZooKeeper gives out.
    pub(super) fn first_generated(&self) -> i32 {
        self.source.value("reserved.broker.max.id").and_then(|id| id.parse().ok()).unwrap_or(1_000i32).saturating_add(1)
    }

    /// Fills in the broker's id wherever its placeholder stands: `PLAINTEXT://kafka-${ID}:9092`.
    pub(super) fn fill_in_id(&mut self) {
        let key = if self.source.option("broker.id").is_none() { "node.id" } else { "broker.id" };
        let placeholder = self.source.option(key).map(|id| id.value.trim().to_owned());
        let Some(placeholder) = placeholder.filter(|id| is_open_number(id)) else { return };
        let id = self.config.broker_id.to_string();
        let mut is_named = false;
        for property in &mut self.source.properties {
            if let Some(value) = with_id(&property.value, &placeholder, &id)
                && ENDPOINTS.contains(&property.key.as_str())
            {
                property.value = value;
                is_named = true;
            }
        }
        if is_named {
            // What is wrong with it was said when it was read.
            self.endpoint = read_endpoint(&self.source, &mut Findings::default());
        }
    }

    /// Whether the deployment has to fill something in that brokers differ by.
    pub(super) fn is_template(&self) -> bool {
        self.id == Id::Open || ENDPOINTS.iter().filter_map(|key| self.source.option(key)).any(|p| is_open(&p.value))
    }
}

/// The defaults of the file's time: who sets an old protocol and no timeouts runs, or ran, the release that it belongs to.
fn defaults(source: &Source, version: Option<Version<KafkaRelease>>, findings: &mut Findings) -> BrokerConfig {
    if let Some(version) = version {
        return version.release().map_or_else(BrokerConfig::default, KafkaRelease::broker);
    }
    let protocol = source.value(PROTOCOL).and_then(|value| ProtocolVersion::parse(modelled_protocol(value)).ok());
    let Some(release) = protocol.map(KafkaRelease::of_protocol) else { return BrokerConfig::default() };
    let config = release.broker();
    let changed = config.values().into_iter().zip(BrokerConfig::default().values());
    let changed =
        changed.filter(|(then, now)| then != now && source.option(then.0).is_none() && !release.lacks(then.0));
    let changed: Vec<String> = changed.map(|((name, then), _)| format!("`{name}` {then}")).collect();
    if !changed.is_empty() {
        let text = format!(
            "the defaults of Kafka {release}, to match `inter.broker.protocol.version`: {}",
            changed.join(", ")
        );
        findings.assume(source.place(PROTOCOL), text);
    }
    config
}

/// The oldest protocol that the model has, for those before it.
pub(super) fn modelled_protocol(text: &str) -> &str {
    let of = |release: &str| {
        let rest = text.trim().strip_prefix(release);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '-']))
    };
    if EARLIER.iter().any(|release| of(release)) { EARLIEST } else { text }
}

fn apply(place: Place<'_>, key: &str, value: &str, config: &mut BrokerConfig, findings: &mut Findings) {
    match key {
        _ if READ_APART.contains(&key) => {}
        _ if is_open(value) && is_modelled(key) => {
            findings.filled_in(place, key);
        }
        PROTOCOL => findings.applied(place, config.set(key, modelled_protocol(value)), (key, value), []),
        _ => {
            let result = accepted::set(place, (key, value), |value| config.set(key, value), findings);
            if matches!(result, Err(OptionError::Invalid { .. })) && is_open_number(value) {
                return findings.filled_in(place, key);
            }
            let names = BrokerConfig::table();
            let names = names.iter().map(|option| option.name).chain(READ_APART.iter().copied());
            findings.applied(place, result, (key, value), names);
        }
    }
}

/// The text with the id in place of its placeholder, if that stands there: `$ID` does not in `$ID_OF_RACK`.
fn with_id(text: &str, placeholder: &str, id: &str) -> Option<String> {
    let mut parts = text.split(placeholder);
    let mut filled = parts.next()?.to_owned();
    let mut is_there = false;
    for part in parts {
        let goes_on = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let is_other = placeholder.ends_with(goes_on) && part.starts_with(goes_on);
        filled.extend([if is_other { placeholder } else { id }, part]);
        is_there |= !is_other;
    }
    is_there.then_some(filled)
}

pub(super) fn is_modelled(key: &str) -> bool {
    !matches!(BrokerConfig::default().set(key, ""), Err(OptionError::NotModelled(_)))
}

fn read_id(source: &Source, findings: &mut Findings) -> Id {
    let key = if source.option("broker.id").is_none() { "node.id" } else { "broker.id" };
    let Some(property) = source.option(key) else { return generated(source, findings) };
    if is_open_number(&property.value) {
        return Id::Open;
    }
    match i32::parse(&property.value) {
        Ok(id) if id < 0 => generated(source, findings),
        // The same range as a configuration has.
        _ => match BrokerConfig::default().set("broker.id", &property.value) {
            Ok(()) => Id::Given(property.value.trim().parse().unwrap_or_default()),
            Err(error) => {
                findings.applied(source.place(key), Err(error), (key, &property.value), []);
                Id::Open
            }
        },
    }
}

fn generated(source: &Source, findings: &mut Findings) -> Id {
    if source.value("broker.id.generation.enable") == Some("false") {
        findings.error(source.place("broker.id"), "`broker.id` is missing, and `broker.id.generation.enable` is false");
    }
    Id::Generated
}

/// The servers of `zookeeper.connect`: `host[:port],host[:port][/chroot]`.
pub(super) fn read_connect(source: &Source, findings: &mut Findings) -> Vec<Endpoint> {
    let key = "zookeeper.connect";
    let place = source.place(key);
    let Some(property) = source.option(key) else {
        if kraft::is_kraft(source) {
            return Vec::new();
        }
        findings.error(place, "missing required configuration `zookeeper.connect`, which has no default value");
        return Vec::new();
    };
    if is_open(&property.value) {
        findings.assume(place, "`zookeeper.connect` is a placeholder; using all ZooKeeper servers");
        return Vec::new();
    }
    // The chroot makes no difference to the model.
    let servers = property.value.trim().split('/').next().unwrap_or_default();
    let mut connect = Vec::new();
    for server in servers.split(',').map(str::trim).filter(|server| !server.is_empty()) {
        match Endpoint::parse(server, CLIENT_PORT) {
            // Who dials every interface reaches the own machine.
            Some(Endpoint { port, .. }) if server.starts_with("0.0.0.0") => {
                connect.push(Endpoint { host: "localhost".to_owned(), port });
            }
            Some(endpoint) => connect.push(endpoint),
            None => findings.invalid(place, key, server, "host:port"),
        }
    }
    if connect.is_empty() {
        findings.invalid(place, key, &property.value, "a list such as zk1:2181,zk2:2181");
    }
    connect
}

/// Where other brokers reach this one: the listener that `inter.broker.listener.name` or `security.inter.broker.protocol` names.
fn read_endpoint(source: &Source, findings: &mut Findings) -> Endpoint {
    // A node that is a controller alone may name a listener of the brokers, and has none of that name.
    let is_broker = !kraft::is_kraft(source) || kraft::roles(source).0;
    let explicit = source.value("inter.broker.listener.name").filter(|_| is_broker);
    let name = explicit.or(source.value("security.inter.broker.protocol")).unwrap_or("PLAINTEXT");
    let mut chosen: Option<Endpoint> = None;
    for key in ["advertised.listeners", "listeners"] {
        let Some(property) = source.option(key).filter(|property| !property.value.trim().is_empty()) else { continue };
        let listeners: Vec<(&str, &str)> = parts(&property.value)
            .map(str::trim)
            .filter(|text| !text.is_empty())
            .map(|text| text.split_once("://").unwrap_or(("", text)))
            .collect();
        let named = listeners.iter().find(|(listener, _)| listener.eq_ignore_ascii_case(name));
        if named.is_none() && explicit.is_some() && chosen.is_none() && !is_open(&property.value) {
            let names: Vec<&str> = listeners.iter().map(|(name, _)| *name).collect();
            let message = format!("`inter.broker.listener.name`: `{name}` is none of `{key}`: {}", names.join(", "));
            findings.error(source.place("inter.broker.listener.name"), message);
        }
        let Some((_, address)) = named.or(listeners.first()) else { continue };
        let Some(endpoint) = Endpoint::parse(address, BROKER_PORT)
            .or_else(|| address.trim_matches(':').split(':').any(is_open_number).then(Endpoint::default))
        else {
            findings.invalid(source.place(key), key, address, "NAME://host:port");
            continue;
        };
        // What is advertised goes before where it listens, as far as it names a host.
        let known = chosen.get_or_insert_with(|| endpoint.clone());
        if !known.is_known() && endpoint.is_known() {
            known.host = endpoint.host;
        }
    }
    chosen.unwrap_or_else(|| {
        let value = |keys: [&str; 2]| keys.into_iter().find_map(|key| source.value(key));
        let port = value(["advertised.port", "port"]).and_then(|port| port.parse().ok()).unwrap_or(BROKER_PORT);
        let host = value(["advertised.host.name", "host.name"]).unwrap_or_default();
        Endpoint { host: address::normal(host), port }
    })
}
