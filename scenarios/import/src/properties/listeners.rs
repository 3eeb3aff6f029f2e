//! Validates a node's listeners as Kafka does (`KafkaConfig.validateValues`, `CoreUtils.listenerListToEndPoints`).
//!
//! The model has no listeners, and images and scripts often complete them at start-up. Problems are therefore only
//! warnings, and are reported only if they are certain to occur.

use faultline_scenario::census::Fact;

use super::address::{is_local, split_host};
use super::source::{Source, has_placeholder};
use crate::Findings;
use crate::assemble::kraft;
use crate::remarks::findings::Hidden;

/// The extent to which a source determines the configuration that the process starts with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Known {
    /// Any property may be overwritten.
    #[default]
    Roughly,
    /// The given properties stay, but others may be added.
    Partly,
    /// Only `listeners` may be added, derived from the advertised listeners (Confluent's images).
    ButListeners,
    /// Complete: Kafka's defaults apply to everything else.
    Wholly,
}

const LISTENERS: &str = "listeners";
const ADVERTISED: &str = "advertised.listeners";
const MAP: &str = "listener.security.protocol.map";
const INTER_BROKER_LISTENER: &str = "inter.broker.listener.name";
const PROTOCOL: &str = "security.inter.broker.protocol";
const CONTROLLER_LISTENERS: &str = "controller.listener.names";
const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/// The property that stops Kafka from starting, and the reason.
type Refusal = (&'static str, String);

#[derive(Clone)]
struct Listener {
    name: String,
    host: String,
    port: u16,
}

/// A node's listener properties. Each is `None` if its value at start-up is unknown.
struct Node<'a> {
    source: &'a Source,
    listeners: Option<Vec<Listener>>,
    advertised: Option<Vec<Listener>>,
    controllers: Option<Vec<String>>,
    is_broker: bool,
    is_controller: bool,
}

/// Reports the first problem that would stop Kafka from starting.
pub(crate) fn check(source: &Source, findings: &mut Findings) {
    if source.known == Known::Roughly
        || source.option("process.roles").is_some_and(|roles| has_placeholder(&roles.value))
    {
        return;
    }
    let node = Node::new(source);
    let rules = [Node::distinct, Node::protocols, Node::of_controllers, Node::of_brokers, Node::routable];
    if let Some((key, cause)) = rules.into_iter().find_map(|rule| rule(&node)) {
        findings.would_not_start(source.place(key), cause);
    }
}

/// Reports a broker that advertises a loopback address to brokers on other machines. They connect to themselves, so no
/// follower replicates, whereas simulated brokers always reach each other.
pub(crate) fn check_reach(nodes: &[Source], findings: &mut Findings) {
    let brokers = Vec::from_iter(nodes.iter().map(Node::new).filter(|node| node.is_broker));
    for broker in brokers.iter().filter(|broker| broker.source.known != Known::Roughly) {
        let Some(machine) = &broker.source.machine else { continue };
        let has_remote_peer =
            brokers.iter().any(|other| other.source.machine.as_ref().is_some_and(|own| own != machine));
        if has_remote_peer && let Some(key) = broker.loopback_property() {
            let problem = format!(
                "`{machine}` advertises a loopback address to the other brokers, so they cannot replicate from it"
            );
            let remedy = "Advertise each broker's own host name on the inter-broker listener.";
            return findings.unread(broker.source.place(key), Hidden::Facts(&[Fact::Placement], remedy), problem);
        }
    }
}

fn names(listeners: &[Listener]) -> Vec<&str> {
    listeners.iter().map(|listener| listener.name.as_str()).collect()
}

fn parts(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|part| !part.is_empty())
}

/// Parses a listener list whose names and ports are known. Hosts may still be placeholders.
fn read(source: &Source, key: &str) -> Option<Vec<Listener>> {
    let listener = |text: &str| {
        let (name, address) = text.split_once("://")?;
        let port = address.rsplit_once(':')?.1.parse().ok()?;
        let is_name =
            name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-')) && !has_placeholder(name);
        if is_name {
            Some(Listener { name: name.to_uppercase(), host: split_host(address).0.to_owned(), port })
        } else {
            None
        }
    };
    parts(&source.option(key)?.value).map(listener).collect::<Option<Vec<_>>>().filter(|list| !list.is_empty())
}

impl<'a> Node<'a> {
    fn new(source: &'a Source) -> Self {
        let (is_broker, is_controller) = if kraft::is_kraft(source) { kraft::roles(source) } else { (true, false) };
        let mut node = Self {
            source,
            listeners: read(source, LISTENERS),
            advertised: read(source, ADVERTISED),
            controllers: None,
            is_broker,
            is_controller,
        };

        let named = source.value(CONTROLLER_LISTENERS).map(|list| parts(list).map(str::to_uppercase).collect());
        node.controllers = if node.lacks(CONTROLLER_LISTENERS) { Some(Vec::new()) } else { named };
        if node.lacks(LISTENERS) && source.known == Known::Wholly {
            node.listeners = Some(vec![Listener { name: PROTOCOLS[0].to_owned(), host: String::new(), port: 9092 }]);
        }

        // Before 3.0, `advertised.host.name` and `advertised.port` can replace `advertised.listeners`.
        if [ADVERTISED, "advertised.host.name", "advertised.port"].iter().all(|key| node.lacks(key)) {
            let own = |(all, others): (&Vec<Listener>, &Vec<String>)| {
                all.iter().filter(|listener| !others.contains(&listener.name)).cloned().collect()
            };
            node.advertised = node.listeners.as_ref().zip(node.controllers.as_ref()).map(own);
        }
        node
    }

    /// Whether the property is known to be unset at start-up.
    fn lacks(&self, key: &str) -> bool {
        self.source.known != Known::Partly && self.source.option(key).is_none()
    }

    /// Returns the property that determines the advertised listeners.
    fn advertising(&self) -> &'static str {
        if self.source.option(ADVERTISED).is_some() { ADVERTISED } else { LISTENERS }
    }

    fn lists(&self) -> impl Iterator<Item = (&'static str, &Vec<Listener>)> {
        [(LISTENERS, &self.listeners), (self.advertising(), &self.advertised)]
            .into_iter()
            .filter_map(|(key, list)| Some((key, list.as_ref()?)))
    }

    /// Checks that no two listeners share a name or a port.
    fn distinct(&self) -> Option<Refusal> {
        for (key, list) in self.lists() {
            for (index, b) in list.iter().enumerate() {
                for a in &list[..index] {
                    if a.name == b.name {
                        return Some((key, format!("`{key}` has two listeners called {}", a.name)));
                    }
                    // Later versions let an IPv4 and an IPv6 listener share a port. Advertised listeners may always
                    // share one.
                    let may_share =
                        key != LISTENERS || a.port == 0 || [a, b].iter().any(|listener| listener.host.contains(':'));
                    if a.port == b.port && !may_share {
                        return Some((key, format!("`{key}`: {} and {} both have port {}", a.name, b.name, a.port)));
                    }
                }
            }
        }
        None
    }

    /// Checks that every listener has a security protocol.
    fn protocols(&self) -> Option<Refusal> {
        let mut mapped: Vec<String> = Vec::new();
        if self.lacks(MAP) {
            mapped.extend(PROTOCOLS.map(str::to_owned));
            let is_secured = self.lists().flat_map(|(_, list)| names(list)).any(|name| PROTOCOLS[1..].contains(&name));
            let controllers = self.controllers.as_ref()?;
            if !is_secured {
                mapped.extend_from_slice(controllers);
            }
        } else {
            for entry in parts(self.source.value(MAP)?) {
                let (name, protocol) = entry.rsplit_once(':')?;
                if !PROTOCOLS.contains(&protocol.trim().to_uppercase().as_str()) {
                    return Some((MAP, format!("`{MAP}`: `{protocol}` is not one of {}", PROTOCOLS.join(", "))));
                }
                mapped.push(name.trim().to_uppercase());
            }
        }

        let listed = self.lists().flat_map(|(key, list)| list.iter().map(move |listener| (key, &listener.name)));
        let of_controllers = match &self.controllers {
            Some(names) if kraft::is_kraft(self.source) => names.as_slice(),
            _ => &[],
        };
        let (key, name) = listed
            .chain(of_controllers.iter().map(|name| (CONTROLLER_LISTENERS, name)))
            .find(|(_, name)| !mapped.contains(name))?;
        Some((
            if self.source.option(key).is_some() { key } else { MAP },
            format!("the listener {name} has no protocol in `{MAP}`"),
        ))
    }

    /// Checks that a KRaft node's listeners match its roles.
    fn of_controllers(&self) -> Option<Refusal> {
        let controllers = self.controllers.as_ref()?;
        if !kraft::is_kraft(self.source) {
            return None;
        }
        if controllers.is_empty() {
            return Some((
                "process.roles",
                format!("`{CONTROLLER_LISTENERS}` is missing; every KRaft node requires it"),
            ));
        }

        let listeners = names(self.listeners.as_ref()?);
        let wrong = controllers.iter().find(|name| listeners.contains(&name.as_str()) != self.is_controller);
        let cause = match (wrong, listeners.iter().find(|name| !controllers.iter().any(|own| own == *name))) {
            (Some(name), _) if self.is_controller => {
                format!("{name} is in `{CONTROLLER_LISTENERS}` but not in `listeners`: {}", listeners.join(", "))
            }
            (Some(name), _) => {
                format!("the node is not a controller, but {name} is in both `listeners` and `{CONTROLLER_LISTENERS}`")
            }
            (None, Some(name)) if !self.is_broker => {
                format!("the node is not a broker, but its listener {name} is not in `{CONTROLLER_LISTENERS}`")
            }
            (None, _) => return None,
        };
        Some((LISTENERS, cause))
    }

    /// Checks that a broker advertises its inter-broker listener, and only listeners that it has.
    fn of_brokers(&self) -> Option<Refusal> {
        if !self.is_broker {
            return None;
        }

        let source = self.source;
        if source.value(INTER_BROKER_LISTENER).is_some() && source.value(PROTOCOL).is_some() {
            return Some((PROTOCOL, format!("only one of `{INTER_BROKER_LISTENER}` and `{PROTOCOL}` may be set")));
        }

        let key = self.advertising();
        let advertised = names(self.advertised.as_ref()?);
        if let Some(own) = self.inter_broker_listener().map(str::to_uppercase)
            && !advertised.contains(&own.as_str())
        {
            let cause = format!(
                "the inter-broker listener {own} is not advertised; advertise it or select another with \
                 `{INTER_BROKER_LISTENER}`"
            );
            return Some((key, cause));
        }

        let listeners = names(self.listeners.as_ref()?);
        let is_of_controllers = |name: &str| self.controllers.iter().flatten().any(|own| own == name);
        let stranger = advertised.into_iter().find(|name| !listeners.contains(name) && !is_of_controllers(name))?;
        Some((key, format!("{stranger} is advertised but is not in `listeners`: {}", listeners.join(", "))))
    }

    /// Returns the property that advertises the inter-broker listener at a loopback address, if one certainly does.
    fn loopback_property(&self) -> Option<&'static str> {
        const HOST: &str = "advertised.host.name";
        if self.source.option(ADVERTISED).is_none() {
            return is_local(self.source.value(HOST)?).then_some(HOST);
        }

        let mut advertised = self.advertised.clone()?;
        // An image may choose the listener, so without a name all must be local.
        if let Some(name) = self.inter_broker_listener() {
            advertised.retain(|listener| listener.name.eq_ignore_ascii_case(name));
        }
        (!advertised.is_empty() && advertised.iter().all(|listener| is_local(&listener.host))).then_some(ADVERTISED)
    }

    /// Returns the name of the inter-broker listener, if its value at start-up is known.
    fn inter_broker_listener(&self) -> Option<&str> {
        if !self.lacks(INTER_BROKER_LISTENER) {
            self.source.value(INTER_BROKER_LISTENER)
        } else if !self.lacks(PROTOCOL) {
            self.source.value(PROTOCOL)
        } else {
            Some(PROTOCOLS[0])
        }
    }

    /// Checks that no listener is advertised at the wildcard address.
    fn routable(&self) -> Option<Refusal> {
        let key = self.advertising();
        let listener = self.advertised.as_ref()?.iter().find(|listener| listener.host == "0.0.0.0")?;
        let hint = if key == LISTENERS { ", because `advertised.listeners` is not set" } else { "" };
        Some((key, format!("{} is advertised at 0.0.0.0, which is not routable{hint}", listener.name)))
    }
}
