//! Joins nodes into a cluster, as an operator, a chart or a managed service does when it writes their configuration.

use super::separate::Group;
use crate::Place;
use crate::kubernetes::scheduling::Site;
use crate::properties::Property;
use crate::properties::release::Named;
use crate::properties::source::Source;

/// A broker, a controller or both.
pub(crate) struct Member {
    pub(crate) id: usize,
    pub(crate) is_broker: bool,
    pub(crate) is_controller: bool,
    /// Its options, without those that name the node and its cluster.
    pub(crate) source: Source,
}

/// A ZooKeeper server.
pub(crate) struct Server {
    pub(crate) id: usize,
    pub(crate) machine: String,
    pub(crate) site: Option<Site>,
}

/// Creates the configuration of a node on a machine of its own.
pub(crate) fn node(
    place: Place<'_>,
    machine: String,
    site: Option<Site>,
    release: Option<Named>,
    options: Vec<Property>,
) -> Source {
    Source { machine: Some(machine), site, is_counted: true, release, ..Source::new(place.file, place.line, options) }
}

impl Source {
    /// Sets a property that the deployment generates.
    pub(crate) fn set(&mut self, key: &str, value: impl Into<String>) {
        self.elsewhere.remove(key);
        self.properties.push(Property { line: self.end, key: key.to_owned(), value: value.into() });
    }

    /// Makes the node's site its `broker.rack`, as rack awareness does.
    pub(crate) fn set_rack_to_site(&mut self) {
        if let Some(site) = self.site.clone() {
            self.set("broker.rack", site.name);
        }
    }
}

/// Creates a KRaft cluster. A dynamic quorum (KIP-853) has bootstrap servers in place of a list of voters.
pub(crate) fn kraft(members: Vec<Member>, is_dynamic: bool) -> Group {
    let controllers = members.iter().filter(|member| member.is_controller).map(|member| {
        let address = format!("{}:9093", member.source.machine.as_deref().unwrap_or_default());
        if is_dynamic { address } else { format!("{}@{address}", member.id) }
    });
    let controllers = controllers.collect::<Vec<_>>().join(",");
    let key = if is_dynamic { "controller.quorum.bootstrap.servers" } else { "controller.quorum.voters" };

    let mut brokers = Vec::with_capacity(members.len());
    for Member { id, is_broker, is_controller, mut source } in members {
        let roles = match (is_broker, is_controller) {
            (true, true) => "broker,controller",
            (true, false) => "broker",
            (false, true) => "controller",
            (false, false) => "",
        };
        source.set("process.roles", roles);
        source.set("node.id", id.to_string());
        source.set(key, controllers.clone());
        brokers.push(source);
    }
    Group { brokers, ..Group::default() }
}

/// Creates the brokers of a cluster that finds ZooKeeper at `connect`.
pub(crate) fn brokers(members: Vec<Member>, connect: &str) -> Vec<Source> {
    let configure = |Member { id, mut source, .. }| {
        source.set("broker.id", id.to_string());
        source.set("zookeeper.connect", connect);
        source
    };
    members.into_iter().map(configure).collect()
}

/// Creates a cluster with its own ensemble. `limits` are the deployment's defaults for `initLimit` and `syncLimit`.
pub(crate) fn with_zookeeper(
    members: Vec<Member>,
    servers: Vec<Server>,
    mut settings: Source,
    limits: [u8; 2],
) -> Group {
    let connect = servers.iter().map(|server| server.machine.as_str()).collect::<Vec<_>>().join(",");
    let [init, sync] = limits.map(|ticks| ticks.to_string());
    for (key, value) in [("tickTime", "2000"), ("initLimit", &init), ("syncLimit", &sync), ("dataDir", "/data")] {
        if settings.option(key).is_none() {
            settings.set(key, value);
        }
    }

    for Server { id, machine, site } in servers {
        settings.set(&format!("server.{id}"), format!("{machine}:2888:3888"));
        settings.server_sites.extend(site.map(|site| (machine, site)));
    }
    Group { brokers: brokers(members, &connect), ensemble: vec![settings], ..Group::default() }
}
