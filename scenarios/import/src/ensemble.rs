//! Which ZooKeeper servers the entries of `zookeeper.connect` mean.
//!
//! Brokers and servers often call a machine by different names: an address here and a name there, a service that stands for all
//! servers, `localhost`. What the files leave open is decided once for all brokers, and said.

use super::address::{Endpoint, is_local, is_same};
use super::brokers::BrokerFile;
use super::zoo_cfg::{Server, ZooCfg};
use super::{Findings, Place, UNKNOWN_SERVERS};

/// The servers that each entry means, as positions among those of the ensemble.
#[derive(Debug, Default)]
pub(super) struct Directory(Vec<(Endpoint, Vec<usize>)>);

impl Directory {
    /// Finds the servers, and lists in `zoo` those that no `server.N` does.
    pub(super) fn new(brokers: &[BrokerFile], zoo: &mut ZooCfg, findings: &mut Findings) -> Self {
        let mut endpoints: Vec<Endpoint> = Vec::new();
        for endpoint in brokers.iter().flat_map(|broker| &broker.connect) {
            if !endpoints.contains(endpoint) {
                endpoints.push(endpoint.clone());
            }
        }
        let Some(first) = brokers.first().filter(|_| !zoo.is_damaged) else { return Self::default() };
        let place = first.source.place("zookeeper.connect");
        tell_chroots(brokers, findings);
        // Brokers that name one server each, and all the same file: one server under several names.
        let is_alone = zoo.files == 1 && brokers.iter().all(|broker| broker.connect.len() == 1);
        if zoo.servers.is_empty() {
            let known = endpoints.iter().find(|endpoint| endpoint.is_known()).or(endpoints.first());
            let known: Vec<Endpoint> = known.into_iter().cloned().collect();
            list_servers(if is_alone { &known } else { &endpoints }, place, zoo, findings);
        }
        if let ([server], [endpoint]) = (&mut zoo.servers[..], &endpoints[..])
            && server.host.is_empty()
        {
            // `server.1=0.0.0.0`: the only one is where brokers look for it.
            server.host.clone_from(&endpoint.host);
        }
        if !zoo.servers.iter().any(|server| is_local(&server.host)) {
            // Each broker means the server on its own machine.
            endpoints.retain(|endpoint| !is_local(&endpoint.host));
        }
        let mut directory = Self::default();
        let mut strangers = Vec::new();
        for (index, endpoint) in endpoints.iter().enumerate() {
            let before = endpoints[..index].iter().filter(|other| other.host == endpoint.host).count();
            match zoo.named(endpoint, before) {
                Some(server) => {
                    let answers = check_port(endpoint, server, brokers, zoo, findings);
                    directory.0.push((endpoint.clone(), if answers { vec![server] } else { Vec::new() }));
                }
                None => strangers.push(endpoint.clone()),
            }
        }
        directory.introduce(&strangers, place, zoo, findings);
        for (index, server) in zoo.servers.iter_mut().enumerate().filter(|(_, server)| server.host.is_empty()) {
            let named = directory.0.iter().find(|(_, servers)| *servers == [index]);
            server.host = named.map_or_else(|| format!("zk{}", server.id), |(endpoint, _)| endpoint.host.clone());
        }
        directory
    }

    /// Entries that name no server stand for those that no entry names, one for one, or one of them for all.
    fn introduce(&mut self, strangers: &[Endpoint], place: Place<'_>, zoo: &ZooCfg, findings: &mut Findings) {
        let free: Vec<usize> =
            (0..zoo.servers.len()).filter(|server| !self.0.iter().any(|(_, named)| named.contains(server))).collect();
        let names = |hosts: &mut dyn Iterator<Item = &str>| {
            hosts.map(|host| format!("`{host}`")).collect::<Vec<_>>().join(", ")
        };
        let called = names(&mut strangers.iter().map(|stranger| stranger.host.as_str()));
        match strangers {
            [] => {}
            _ if zoo.servers.len() == 1 && !self.0.is_empty() && zoo.files == 1 => {
                let host = &zoo.servers[0].host;
                findings.assume(place, format!("{called} of `zookeeper.connect` is `{host}` under another name"));
                self.0.extend(strangers.iter().cloned().map(|stranger| (stranger, vec![0])));
            }
            [service] if self.0.is_empty() && free.len() > 1 => {
                findings.assume(place, format!("{called} resolves to all {} ZooKeeper servers", free.len()));
                self.0.push((service.clone(), free));
            }
            _ if !free.is_empty() && strangers.len() <= free.len() => {
                let hosts = names(
                    &mut free
                        .iter()
                        .take(strangers.len())
                        .map(|server| zoo.servers[*server].host.as_str())
                        .filter(|host| !host.is_empty()),
                );
                if !hosts.is_empty() {
                    findings.assume(
                        place,
                        format!(
                            "{called} of `zookeeper.connect` and {hosts} of {} are the same, in this order",
                            zoo.file
                        ),
                    );
                }
                self.0.extend(strangers.iter().cloned().zip(free.into_iter().map(|server| vec![server])));
            }
            _ if !self.0.is_empty() => {
                findings.assume(
                    place,
                    format!("{called} in `zookeeper.connect` is not a server in {}; skipping it", zoo.file),
                );
            }
            _ => {
                let hosts = names(&mut zoo.servers.iter().map(|server| server.host.as_str()));
                findings.error(
                    place,
                    format!("`zookeeper.connect` names {called}, but the servers of {} are {hosts}", zoo.file),
                );
            }
        }
    }

    /// Brokers on a server's machine have its name for that, where their files call it otherwise.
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

    /// The servers that a broker on the machine `own` knows, in the order of its list; all of them if it leaves that open.
    pub(super) fn connect(&self, broker: &BrokerFile, own: impl Fn(usize) -> bool, servers: usize) -> Vec<usize> {
        let mut known = Vec::new();
        for endpoint in &broker.connect {
            let listed = self.0.iter().find(|(other, _)| other == endpoint).map(|(_, servers)| servers.clone());
            let meant = listed
                .unwrap_or_else(|| (0..servers).filter(|server| is_local(&endpoint.host) && own(*server)).collect());
            known.extend(meant);
        }
        let mut seen = std::collections::BTreeSet::new();
        known.retain(|server| seen.insert(*server));
        if known.is_empty() { (0..servers).collect() } else { known }
    }
}

impl ZooCfg {
    /// The server that an entry names. Several on one machine are told apart by their ports, or else by the order: `before` entries
    /// name the machine already.
    fn named(&self, endpoint: &Endpoint, before: usize) -> Option<usize> {
        let same: Vec<usize> =
            (0..self.servers.len()).filter(|server| is_same(&self.servers[*server].host, &endpoint.host)).collect();
        let by_port = same.iter().find(|server| self.servers[**server].client_port == Some(endpoint.port));
        by_port.or(same.get(before)).or(same.last()).copied()
    }

    /// The ports at which a server takes clients; none if its file leaves them open.
    fn ports(&self, server: usize) -> Vec<u16> {
        self.servers[server].client_port.map_or_else(|| self.client_ports.clone(), |port| vec![port])
    }
}

/// Brokers below different paths of one ensemble do not see each other, which is mostly a slip.
fn tell_chroots(brokers: &[BrokerFile], findings: &mut Findings) {
    let mut chroots = brokers.iter().filter_map(|broker| {
        let connect = broker.source.value("zookeeper.connect")?;
        Some((broker, connect.find('/').map_or("/", |at| &connect[at..])))
    });
    let Some((first, usual)) = chroots.next() else { return };
    if let Some((other, own)) = chroots.find(|(_, own)| *own != usual) {
        let text = format!(
            "the brokers are one cluster; as it stands they are not, since `zookeeper.connect` has the path `{own}` here, and `{usual}` at broker {}",
            first.config.broker_id
        );
        findings.assume(other.source.place("zookeeper.connect"), text);
    }
}

/// The ensemble of `zookeeper.connect`, where no file lists it: one server runs by itself without a `server.N`.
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
    if zoo.servers.is_empty() {
        // Without a `server.N` a server runs by itself.
        let count = if zoo.is_standalone { 1 } else { UNKNOWN_SERVERS };
        zoo.servers = (1..=count as u64)
            .map(|id| Server { id, file: place.file.to_owned(), line: place.line, ..Server::default() })
            .collect();
        let text = match zoo.is_standalone {
            true => format!("{} has no `server.N`: there is one ZooKeeper server", zoo.file),
            false => format!("no file lists the ZooKeeper servers; there are {UNKNOWN_SERVERS}"),
        };
        findings.assume(place, text);
    } else if zoo.servers.len() > 1 {
        let servers = zoo.servers.len();
        let text = if zoo.files > 1 {
            // They would not be one: brokers that connect to different servers do not see each other.
            format!(
                "the {servers} ZooKeeper servers form an ensemble; without `server.N` lines each runs alone, and splits the cluster"
            )
        } else {
            format!("no `server.N` lists the ensemble; its {servers} servers are those of `zookeeper.connect`")
        };
        findings.assume(place, text);
    }
}

/// Whether a server answers there. A broker that knocks at another port than its server's finds nobody, and tries the next one of its list.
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
            findings.assume(place, format!("{message}: the broker finds the other servers only"));
        } else {
            findings.error(place, message.clone());
        }
    }
    false
}
