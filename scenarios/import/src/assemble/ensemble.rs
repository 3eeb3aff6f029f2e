//! Resolves `zookeeper.connect` entries to ZooKeeper servers.
//!
//! Broker and ZooKeeper files often refer to one machine differently: by address, by name, by a service that covers all
//! servers, or as `localhost`. Ambiguities are resolved once for all brokers and reported.

use std::collections::BTreeSet;

use faultline_scenario::census::Fact;

use crate::properties::address::{Endpoint, is_local, is_same};
use crate::properties::brokers::BrokerFile;
use crate::properties::zoo_cfg::{Server, ZooCfg};
use crate::remarks::findings::{Hidden, NoteKind};
use crate::{Findings, Place, UNKNOWN_SERVERS};

/// Maps each entry to the indices of its servers in the ensemble.
#[derive(Debug, Default)]
pub(super) struct Directory(Vec<(Endpoint, Vec<usize>)>);

impl Directory {
    /// Resolves the entries. If `zoo` has no `server.N` lines, adds the servers to it.
    pub(super) fn new(brokers: &[BrokerFile], zoo: &mut ZooCfg, findings: &mut Findings) -> Self {
        let mut endpoints: Vec<Endpoint> = Vec::new();
        for endpoint in brokers.iter().flat_map(|broker| &broker.connect) {
            if !endpoints.contains(endpoint) {
                endpoints.push(endpoint.clone());
            }
        }
        if zoo.is_damaged {
            return Self::default();
        }

        let Some(first) = brokers.first() else { return Self::default() };
        let place = first.source.place("zookeeper.connect");
        report_chroots(brokers, findings);
        // If each broker lists one server and there is one ZooKeeper file, all names refer to that server.
        let is_alone = zoo.files == 1 && brokers.iter().all(|broker| broker.connect.len() == 1);
        if zoo.servers.is_empty() {
            let known = endpoints.iter().find(|endpoint| endpoint.is_known()).or(endpoints.first());
            let known: Vec<Endpoint> = known.into_iter().cloned().collect();
            list_servers(if is_alone { &known } else { &endpoints }, place, zoo, findings);
        }

        if let ([server], [endpoint]) = (&mut zoo.servers[..], &endpoints[..])
            && server.host.is_empty()
        {
            // `server.1=0.0.0.0`: the only server is at the address that the brokers use.
            server.host.clone_from(&endpoint.host);
        }
        if !zoo.servers.iter().any(|server| is_local(&server.host)) {
            // `localhost` is a different server for each broker.
            endpoints.retain(|endpoint| !is_local(&endpoint.host));
        }

        let mut directory = Self::default();
        let mut unmatched = Vec::new();
        for (index, endpoint) in endpoints.iter().enumerate() {
            let before = endpoints[..index].iter().filter(|other| other.host == endpoint.host).count();
            match zoo.named(endpoint, before) {
                Some(server) => {
                    let answers = check_port(endpoint, server, brokers, zoo, findings);
                    directory.0.push((endpoint.clone(), if answers { vec![server] } else { Vec::new() }));
                }
                None => unmatched.push(endpoint.clone()),
            }
        }

        directory.match_unknown_entries(&unmatched, place, zoo, findings);
        for (index, server) in zoo.servers.iter_mut().enumerate().filter(|(_, server)| server.host.is_empty()) {
            let named = directory.0.iter().find(|(_, servers)| *servers == [index]);
            server.host = named.map_or_else(|| format!("zk{}", server.id), |(endpoint, _)| endpoint.host.clone());
        }
        directory
    }

    /// Matches the unknown entries to the servers that no entry refers to: either one entry per server, or a single
    /// entry for all servers.
    fn match_unknown_entries(
        &mut self,
        unmatched: &[Endpoint],
        place: Place<'_>,
        zoo: &ZooCfg,
        findings: &mut Findings,
    ) {
        let free: Vec<usize> =
            (0..zoo.servers.len()).filter(|server| !self.0.iter().any(|(_, named)| named.contains(server))).collect();
        let called = quoted(unmatched.iter().map(|stranger| stranger.host.as_str()));
        match unmatched {
            [] => {}
            _ if zoo.servers.len() == 1 && !self.0.is_empty() && zoo.files == 1 => {
                let host = &zoo.servers[0].host;
                findings.assume(place, format!("{called} in `zookeeper.connect` is another name for `{host}`"));
                self.0.extend(unmatched.iter().cloned().map(|stranger| (stranger, vec![0])));
            }
            [service] if self.0.is_empty() && free.len() > 1 => {
                findings.assume(place, format!("{called} resolves to all {} ZooKeeper servers", free.len()));
                self.0.push((service.clone(), free));
            }
            _ if !free.is_empty() && unmatched.len() <= free.len() => {
                let hosts = quoted(
                    free.iter()
                        .take(unmatched.len())
                        .map(|server| zoo.servers[*server].host.as_str())
                        .filter(|host| !host.is_empty()),
                );
                if !hosts.is_empty() {
                    findings.assume(
                        place,
                        format!(
                            "{called} in `zookeeper.connect` and {hosts} in {} are the same hosts, in this order",
                            zoo.file
                        ),
                    );
                }
                self.0.extend(unmatched.iter().cloned().zip(free.into_iter().map(|server| vec![server])));
            }
            _ if !self.0.is_empty() => {
                findings.assume(
                    place,
                    format!("{called} in `zookeeper.connect` is not a server in {}; skipping it", zoo.file),
                );
            }
            _ => {
                let hosts = quoted(zoo.servers.iter().map(|server| server.host.as_str()));
                findings.error(
                    place,
                    format!("`zookeeper.connect` lists {called}, but the servers in {} are {hosts}", zoo.file),
                );
            }
        }
    }

    /// Gives brokers that share a machine with a ZooKeeper server that server's host name.
    pub(super) fn name_machines(&self, brokers: &mut [BrokerFile], zoo: &ZooCfg) {
        for host in brokers.iter_mut().map(|broker| &mut broker.endpoint.host).filter(|host| !is_local(host)) {
            if let Some((_, servers)) = self.0.iter().find(|(endpoint, _)| is_same(&endpoint.host, host))
                && let [server] = servers[..]
                && !is_local(&zoo.servers[server].host)
            {
                host.clone_from(&zoo.servers[server].host);
            }
        }
    }

    /// Returns the servers that a broker connects to, in list order, or all servers if none match. `own` selects the
    /// servers on the broker's machine.
    pub(super) fn connect(&self, broker: &BrokerFile, own: impl Fn(usize) -> bool, servers: usize) -> Vec<usize> {
        let mut known = Vec::new();
        for endpoint in &broker.connect {
            let listed = self.0.iter().find(|(other, _)| other == endpoint).map(|(_, servers)| servers.clone());
            let meant = listed
                .unwrap_or_else(|| (0..servers).filter(|server| is_local(&endpoint.host) && own(*server)).collect());
            known.extend(meant);
        }
        let mut seen = BTreeSet::new();
        known.retain(|server| seen.insert(*server));
        if known.is_empty() { (0..servers).collect() } else { known }
    }
}

/// Lists host names for a message.
fn quoted<'a>(hosts: impl Iterator<Item = &'a str>) -> String {
    hosts.map(|host| format!("`{host}`")).collect::<Vec<_>>().join(", ")
}

impl ZooCfg {
    /// Returns the server that an entry refers to. Servers on one machine are distinguished by port, or else by order:
    /// `before` is the number of earlier entries for that machine.
    fn named(&self, endpoint: &Endpoint, before: usize) -> Option<usize> {
        let same: Vec<usize> =
            (0..self.servers.len()).filter(|server| is_same(&self.servers[*server].host, &endpoint.host)).collect();
        let by_port = same.iter().find(|server| self.servers[**server].client_port == Some(endpoint.port));
        by_port.or(same.get(before)).or(same.last()).copied()
    }

    /// Returns a server's client ports. Empty if they are unknown.
    fn ports(&self, server: usize) -> Vec<u16> {
        self.servers[server].client_port.map_or_else(|| self.client_ports.clone(), |port| vec![port])
    }
}

/// Reports brokers with different chroots. They would not see each other, which is usually a mistake.
fn report_chroots(brokers: &[BrokerFile], findings: &mut Findings) {
    let mut chroots = brokers.iter().filter_map(|broker| {
        let connect = broker.source.value("zookeeper.connect")?;
        Some((broker, connect.find('/').map_or("/", |at| &connect[at..])))
    });
    let Some((first, usual)) = chroots.next() else { return };
    if let Some((other, own)) = chroots.find(|(_, own)| *own != usual) {
        let text = format!(
            "the brokers do not form one cluster, since the `zookeeper.connect` chroot is `{own}` here and `{usual}` \
             on broker {}",
            first.config.broker_id
        );
        let hidden = Hidden::Facts(&Fact::ALL, "Pass the files of one cluster at a time.");
        findings.unread(other.source.place("zookeeper.connect"), hidden, text);
    }
}

/// Derives the ensemble from `zookeeper.connect` when no file has `server.N` lines.
fn list_servers(endpoints: &[Endpoint], place: Place<'_>, zoo: &mut ZooCfg, findings: &mut Findings) {
    let server = |(id, endpoint): (u64, &Endpoint)| Server {
        id,
        host: endpoint.host.clone(),
        client_port: Some(endpoint.port),
        file: place.file.to_owned(),
        line: place.line,
        ..Server::default()
    };
    zoo.servers = (1..).zip(endpoints).map(server).collect();
    let is_doubted = findings.assumptions.iter().any(|note| note.kind == NoteKind::DoubtedConnect);
    if !zoo.is_standalone && (endpoints.is_empty() || is_doubted) {
        let count = if endpoints.is_empty() { UNKNOWN_SERVERS } else { endpoints.len() };
        let guess = format!("The ZooKeeper ensemble is assumed to have a size of {count}; pass its zoo.cfg.");
        findings.evidence.has_assumed_ensemble = true;
        findings.evidence.guesses.push(guess);
    }

    if zoo.servers.is_empty() {
        // Without `server.N` lines, a server runs standalone.
        let count = if zoo.is_standalone { 1 } else { UNKNOWN_SERVERS };
        zoo.servers = (1..=count as u64)
            .map(|id| Server { id, file: place.file.to_owned(), line: place.line, ..Server::default() })
            .collect();
        let text = if zoo.is_standalone {
            format!("{} has no `server.N` lines; using one standalone ZooKeeper server", zoo.file)
        } else {
            format!("no file lists the ZooKeeper servers; using {UNKNOWN_SERVERS}")
        };
        findings.assume(place, text);
    } else if zoo.servers.len() > 1 {
        let servers = zoo.servers.len();
        if zoo.files > 1 {
            // Brokers on different standalone servers do not see each other.
            let text = format!(
                "runs take the {servers} ZooKeeper servers for an ensemble; without `server.N` lines, each would really \
                 run standalone and split the cluster"
            );
            findings.unread(place, Hidden::ENSEMBLE, text);
        } else {
            let text =
                format!("no `server.N` lines list the ensemble; using the {servers} servers in `zookeeper.connect`");
            findings.assume(place, text);
        }
    }
}

/// Whether the server listens on the entry's port. A broker that uses the wrong port cannot connect and tries the next
/// entry.
fn check_port(
    endpoint: &Endpoint,
    server: usize,
    brokers: &[BrokerFile],
    zoo: &ZooCfg,
    findings: &mut Findings,
) -> bool {
    let is_right = |endpoint: &Endpoint, server: usize| {
        let alone = zoo.servers.iter().filter(|other| is_same(&other.host, &endpoint.host)).count() == 1;
        let ports = zoo.ports(server);
        !alone || ports.is_empty() || ports.contains(&endpoint.port)
    };
    if is_right(endpoint, server) {
        return true;
    }

    let mut ports = zoo.ports(server);
    ports.sort_unstable();
    ports.dedup();
    let ports: Vec<String> = ports.iter().map(ToString::to_string).collect();
    let (port, host) = (endpoint.port, &endpoint.host);
    let message = format!("`zookeeper.connect`: port {port} of `{host}` is not `clientPort`, {}", ports.join(" or "));
    for broker in brokers.iter().filter(|broker| broker.connect.contains(endpoint)) {
        let place = broker.source.place("zookeeper.connect");
        let finds = |other: &Endpoint| zoo.named(other, 0).is_some_and(|server| is_right(other, server));
        if broker.connect.iter().any(finds) {
            findings.assume(place, format!("{message}: the broker can reach only the other servers"));
        } else {
            findings.error(place, message.clone());
        }
    }
    false
}
