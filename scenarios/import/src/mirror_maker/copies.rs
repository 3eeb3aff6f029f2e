//! Replication between clusters that is declared in files other than `mm2.properties`.

use faultline_scenario::census::Platform;
use faultline_scenario::mirror::{LagBound, Mirror};
use faultline_scenario::scenario::Scenario;
use faultline_types::id::ClusterId;

use crate::assemble::separate::Group;
use crate::properties::address::{Endpoint, is_same, normal, split_host};
use crate::properties::source::{Source, has_placeholder};
use crate::{Findings, Place, container, mirror_maker};

/// Default broker port.
const BROKER_PORT: u16 = 9092;
/// Common names for a source cluster.
const ORIGINS: &[&str] = &["source", "src", "origin", "primary", "active", "main", "prod", "production"];

/// A process that replicates records from one cluster to another.
pub(crate) enum Replicator {
    /// A MirrorMaker 2 configuration that the user passed explicitly.
    Specified(Source),
    /// A MirrorMaker 2 configuration that other files refer to.
    Found(Source),
    /// Another replication tool.
    Other(Other),
}

/// Replication by a tool other than MirrorMaker 2.
#[derive(Debug)]
pub(crate) struct Other {
    /// Name of the process.
    pub(crate) name: String,
    pub(crate) file: String,
    pub(crate) line: usize,
    /// Bootstrap servers of the source cluster. Empty if unknown.
    pub(crate) from: Vec<String>,
    /// Bootstrap servers of the target cluster. Empty if unknown.
    pub(crate) to: Vec<String>,
}

/// An `Other` whose source and target clusters have been resolved.
#[derive(Debug)]
pub(crate) struct Copy {
    file: String,
    line: usize,
    from: ClusterId,
    to: ClusterId,
    /// The assumption to report.
    text: String,
    /// Name of the process.
    name: String,
    /// Whether a mirror that was not read may be its configuration.
    pub(crate) is_unread: bool,
}

impl Other {
    /// Resolves the source and target among the imported clusters. Returns `None` if there is only one cluster.
    pub(crate) fn between(self, parts: &[(String, Group)], findings: &mut Findings) -> Option<Copy> {
        let place = Place { file: &self.file, line: self.line };
        let find = |servers: &[String]| parts.iter().position(|(_, group)| is_reached(group, servers));
        let other = |one: usize| (parts.len() == 2).then(|| 1 - one);
        let (from, to) = (find(&self.from), find(&self.to));
        let (from, to) = match (from, to) {
            (Some(from), to) => (Some(from), to.or_else(|| other(from))),
            (None, Some(to)) => (other(to), Some(to)),
            (None, None) if parts.len() == 2 => (Some(0), Some(1)),
            (None, None) => (None, None),
        };
        if parts.len() < 2 {
            return None;
        }
        let (Some(from), Some(to)) = (from, to.filter(|to| Some(*to) != from)) else {
            findings.assume(place, format!("skipping `{}`: no file specifies what it replicates", self.name));
            return None;
        };
        // Workers that specify only their own cluster may be at either end of the flow. Reverse the flow if that
        // cluster's name suggests a source.
        let is_origin = |part: usize| ORIGINS.contains(&parts[part].0.as_str());
        let is_turned = self.from.is_empty() && is_origin(to) && !is_origin(from);
        let (from, to) = if is_turned { (to, from) } else { (from, to) };
        let text = format!(
            "simulating `{}` as a MirrorMaker 2 flow of all topics from {} to {}",
            self.name, parts[from].0, parts[to].0
        );
        let [from, to] = [from, to].map(|part| ClusterId(part as u8));
        Some(Copy { file: self.file, line: self.line, from, to, text, name: self.name, is_unread: false })
    }
}

impl Copy {
    /// Returns the equivalent flow, or `None` if one already exists between these clusters, or it is unread or cannot work.
    pub(crate) fn mirror(&self, scenario: &mut Scenario, findings: &mut Findings) -> Option<Mirror> {
        let (from, to) = (self.from, self.to);
        if scenario.mirrors.iter().any(|mirror| (mirror.from, mirror.to) == (from, to)) {
            return None;
        }
        if self.is_unread {
            let text = format!("skipping `{}`: its configuration may be the mirror that is not imported", self.name);
            findings.assume(Place { file: &self.file, line: self.line }, text);
            return None;
        }

        let source = Source::new(&self.file, self.line, Vec::new());
        let brokers = scenario.seen_from(to).cluster.kafka.brokers.len();
        let replicas = usize::from(scenario.seen_from(from).workload.replication_factor).min(brokers).max(1);
        let mut config = scenario.mirror_defaults(to);
        config.connect.replication_factor = replicas as _;
        let workers = vec![mirror_maker::worker_host(scenario, to, findings, &source)];
        let mirror = Mirror { from, to, workers, config, lag: LagBound::default(), stands_by: false };
        let mut wrong = Findings::default();
        mirror_maker::check(&source, mirror_maker::FACTOR, scenario, &mirror, &mut wrong);
        let works = wrong.errors.is_empty();
        if works {
            findings.assume(Place { file: &self.file, line: self.line }, self.text.clone());
        }
        findings.merge_optional(wrong);
        works.then_some(mirror)
    }
}

/// Whether any broker of `group` listens on a port in `servers`, regardless of host name.
pub(super) fn shares_port(group: &Group, servers: &[String]) -> bool {
    let port = |text: &str| Endpoint::parse(text.rsplit("://").next()?, BROKER_PORT).map(|endpoint| endpoint.port);
    let listeners = |broker: &Source| -> Vec<Option<u16>> {
        let options = ["advertised.listeners", "listeners"].iter().filter_map(|option| broker.value(option));
        options.flat_map(|text| text.split(',')).map(port).collect()
    };
    let ports: Vec<Option<u16>> = group.brokers.iter().flat_map(listeners).collect();
    servers.iter().any(|server| ports.contains(&port(server)))
}

/// Whether a client that bootstraps from `servers` reaches a broker of `group`.
pub(super) fn is_reached(group: &Group, servers: &[String]) -> bool {
    servers.iter().any(|server| {
        let server = server.rsplit("://").next().unwrap_or_default();
        is_operator_service(group, server)
            || is_msk_broker(group, server)
            || group.brokers.iter().any(|broker| answers(broker, server))
    })
}

/// Whether `server` is an operator's bootstrap service: Strimzi's `NAME-kafka-bootstrap.NAMESPACE` or Confluent's
/// `NAME.NAMESPACE`.
fn is_operator_service(group: &Group, server: &str) -> bool {
    let Some((name, namespace)) = group.called.as_deref().and_then(|called| called.split_once('/')) else {
        return false;
    };
    let mut labels = split_host(server).0.split('.');
    let service = labels.next().unwrap_or_default();
    let is_its = service.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with("-kafka-"));
    // The host of an OpenShift route is `NAME-kafka-bootstrap-NAMESPACE.DOMAIN`.
    let is_route = service.split_once("-bootstrap-").is_some_and(|(_, rest)| rest == namespace);
    let is_anywhere = namespace.is_empty() || has_placeholder(namespace);
    is_its && (is_route || is_anywhere || labels.next().is_none_or(|label| label == namespace))
}

/// Whether `server` is a broker of an MSK cluster: `b-1.NAME.ID.c2.kafka.REGION.amazonaws.com`.
fn is_msk_broker(group: &Group, server: &str) -> bool {
    // AWS may drop the hyphens of the name.
    let plain = |name: &str| name.to_lowercase().replace(['-', '/'], "");
    let host = split_host(server).0;
    let name = host.split('.').nth(1).filter(|_| host.starts_with("b-") && host.contains(".amazonaws.com"));
    group.brokers.iter().all(|broker| broker.platform == Platform::Msk)
        && name.zip(group.called.as_deref()).is_some_and(|(name, called)| plain(name) == plain(called))
}

fn answers(broker: &Source, server: &str) -> bool {
    let addresses = ["advertised.listeners", "listeners", "advertised.host.name", "host.name"];
    let mut advertised = addresses.iter().filter_map(|option| broker.value(option)).flat_map(|text| text.split(','));
    let Some(endpoint) = Endpoint::parse(server, BROKER_PORT) else { return false };
    if !endpoint.is_known() {
        // All brokers are on `localhost`, so only the port distinguishes them.
        let listeners = ["advertised.listeners", "listeners"].iter().filter_map(|option| broker.value(option));
        let mut listeners = listeners.flat_map(|text| text.split(',')).peekable();
        let plain = || broker.value("port").map_or(Some(BROKER_PORT), |port| port.parse().ok());
        let is_it = |text: &str| {
            let listens = Endpoint::parse(text.rsplit("://").next().unwrap_or_default(), BROKER_PORT);
            listens.is_some_and(|listens| !listens.is_known() && listens.port == endpoint.port)
        };
        return if listeners.peek().is_none() { plain() == Some(endpoint.port) } else { listeners.any(is_it) };
    }
    let host = endpoint.host.as_str();
    let is_pod = |machine: &str| {
        // A Kubernetes Service usually has the same name as its StatefulSet, whose pods are called `NAME-ORDINAL`.
        let number =
            machine.strip_prefix(host.split('.').next().unwrap_or_default()).and_then(|rest| rest.strip_prefix('-'));
        number.is_some_and(|number| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let machine = broker.machine.as_deref().map(normal);
    machine.is_some_and(|machine| is_same(&machine, host) || is_pod(&machine))
        || broker.aliases.iter().any(|alias| is_same(&normal(alias), host))
        || advertised
            .any(|text| is_same(&normal(split_host(text.trim().rsplit("://").next().unwrap_or_default()).0), host))
}

impl Replicator {
    /// Returns it as a mirror that is skipped if it cannot work.
    pub(crate) fn optional(self) -> Self {
        if let Self::Specified(source) = self { Self::Found(source) } else { self }
    }

    /// Replaces host aliases with service names.
    pub(crate) fn rename(&mut self, aliases: &std::collections::BTreeMap<String, String>) {
        let renamed = |text: &mut String| *text = container::rename(text, aliases);
        match self {
            Self::Specified(source) | Self::Found(source) => {
                let servers =
                    source.properties.iter_mut().filter(|property| property.key.ends_with(".bootstrap.servers"));
                servers.for_each(|property| renamed(&mut property.value));
            }
            Self::Other(other) => other.from.iter_mut().chain(&mut other.to).for_each(renamed),
        }
    }
}
