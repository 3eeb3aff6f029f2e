//! Parses `zoo.cfg` the way `QuorumPeerConfig.parseProperties` does.

use faultline_scenario::not_simulated::{NotSimulated, OBSERVERS};
use faultline_types::id::Sid;
use faultline_types::options::OptionError;
use faultline_types::zk::config::ZooKeeperConfig;
use faultline_types::zk::release::ZooKeeperRelease;

use super::address::{self, split_host};
use super::source::{Source, is_number_placeholder};
use super::{Property, accepted};
use crate::container::zookeeper_variables;
use crate::kubernetes::scheduling::Site;
use crate::remarks::findings::Hidden;
use crate::{Findings, NoteKind, Place};

/// The parsed files of an ensemble.
pub(crate) struct ZooCfg {
    /// The noun for a server in messages: "controller" in KRaft mode.
    pub(crate) called: &'static str,
    pub(crate) file: String,
    pub(crate) config: ZooKeeperConfig,
    /// Number of servers that have their own file.
    pub(crate) files: usize,
    /// Servers in ascending order of sid.
    pub(crate) servers: Vec<Server>,
    /// `clientPort` and `secureClientPort`. Empty if no file sets them.
    pub(crate) client_ports: Vec<u16>,
    /// Whether a file exists and neither it nor its template lists servers.
    pub(crate) is_standalone: bool,
    /// Whether a `server.N` line was invalid. Follow-up errors are suppressed then.
    pub(crate) is_damaged: bool,
    /// Machine and site of the servers that a deployment places.
    sites: Vec<(String, Site)>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Server {
    /// `N` of `server.N`.
    pub(crate) id: u64,
    /// Lower-case host name. Empty for the wildcard address, which a server may use for itself.
    pub(crate) host: String,
    /// The client port after `;` in the `server.N` line.
    pub(crate) client_port: Option<u16>,
    /// The site in which the deployment runs a controller.
    pub(crate) site: Option<Site>,
    /// `broker.rack` of a controller.
    pub(crate) rack: Option<String>,
    /// File and line of its declaration.
    pub(crate) file: String,
    pub(crate) line: usize,
}

impl Server {
    pub(crate) fn place(&self) -> Place<'_> {
        Place { file: &self.file, line: self.line }
    }
}

/// The default in `QuorumPeerConfig`. The sample file that most people start from has 2000.
const DEFAULT_TICK_TIME: u32 = 3000;
const FORCE_SYNC: &str = "forceSync";
/// Locations, which do not affect the model. The `dynamicConfigFile` is read as a separate file.
const LOCATIONS: &[&str] =
    &["dataDir", "dataLogDir", "dynamicConfigFile", "clientPortAddress", "secureClientPortAddress"];

impl ZooCfg {
    /// Reads the files of an ensemble. Settings come from the first file; any file may list servers.
    pub(crate) fn read(sources: &[Source], release: Option<ZooKeeperRelease>, findings: &mut Findings) -> Self {
        let defaults = release.map_or_else(ZooKeeperConfig::default, ZooKeeperRelease::server);
        let config = ZooKeeperConfig { tick_time: DEFAULT_TICK_TIME, ..defaults };
        let file = sources.first().map_or_else(String::new, |source| source.file.clone());
        let files = sources.len();
        let mut zoo = Self {
            called: "ZooKeeper server",
            file,
            config,
            files,
            servers: Vec::new(),
            client_ports: Vec::new(),
            is_standalone: sources.iter().any(|source| source.is_standalone),
            is_damaged: false,
            sites: sources.iter().flat_map(|source| source.server_sites.clone()).collect(),
        };
        for (index, source) in sources.iter().enumerate() {
            for property in source.options() {
                let place = source.place(&property.key);
                if let Some(id) = property.key.strip_prefix("server.") {
                    zoo.server(id, property, place, findings);
                } else if matches!(property.key.as_str(), "clientPort" | "secureClientPort") {
                    zoo.client_port(property, place, findings);
                } else if property.key == FORCE_SYNC {
                    zoo.force_sync(property, place, findings);
                } else if index == 0 {
                    zoo.option(property, place, findings);
                } else if source.value(&property.key) != sources[0].value(&property.key) {
                    report_difference(property, place, findings);
                }
            }
        }

        report_disagreements(sources, findings);
        if let Some(source) = sources.first() {
            zoo.check(source, findings);
        }
        zoo.servers.sort_by_key(|server| server.id);
        zoo
    }

    /// Wraps KRaft controllers so that they can be used in place of ZooKeeper servers.
    pub(crate) fn of_controllers(controllers: &[Server]) -> Self {
        Self {
            called: "controller",
            file: String::new(),
            config: ZooKeeperConfig::default(),
            files: 0,
            servers: controllers.to_vec(),
            client_ports: Vec::new(),
            is_standalone: false,
            is_damaged: false,
            sites: Vec::new(),
        }
    }

    /// Returns the site in which the deployment runs a server. The machine name `zk-0.east` also matches the host name
    /// `zk-0.zk.east.svc`. A service name such as `zk` matches its pod if there is only one.
    pub(crate) fn site<'a>(&'a self, server: &'a Server) -> Option<&'a Site> {
        let (first, domain) = server.host.split_once('.').unwrap_or((&server.host, ""));
        let is_it = |machine: &str| {
            let machine = machine.to_ascii_lowercase();
            let (pod, region) = machine.split_once('.').unwrap_or((&machine, ""));
            let is_pod = pod == first || pod.strip_suffix("-0") == Some(first);
            machine == server.host || is_pod && (region.is_empty() || domain.split('.').any(|label| label == region))
        };
        server.site.as_ref().or_else(|| self.sites.iter().find(|(machine, _)| is_it(machine)).map(|(_, site)| site))
    }

    /// Uses the settings of `zoo_sample.cfg`, for imports without a ZooKeeper file.
    pub(crate) fn assume_sample(&mut self, broker: &Source, findings: &mut Findings) {
        self.config.tick_time = ZooKeeperConfig::default().tick_time;
        let ZooKeeperConfig { tick_time, init_limit, sync_limit, .. } = self.config;
        let text = format!(
            "no zoo.cfg was given; using tickTime {tick_time}, initLimit {init_limit}, syncLimit {sync_limit} \
             from zoo_sample.cfg"
        );
        findings.assume(broker.place("zookeeper.connect"), text);
    }

    /// Returns the servers' ids, renumbered if they do not fit the model's range.
    pub(crate) fn sids(&self, findings: &mut Findings) -> Vec<Sid> {
        let own: Option<Vec<Sid>> =
            self.servers.iter().map(|server| u8::try_from(server.id).ok().filter(|id| *id > 0).map(Sid)).collect();
        if let Some(own) = own {
            return own;
        }

        let text =
            format!("the ZooKeeper servers are numbered from 1 to {} in the order of their ids", self.servers.len());
        if let Some(first) = self.servers.first() {
            findings.assume(first.place(), text);
        }
        (1..=255).map(Sid).take(self.servers.len()).collect()
    }

    /// Applies the checks of `QuorumPeerConfig`, which requires `initLimit` and `syncLimit` only for two or more
    /// servers.
    fn check(&self, source: &Source, findings: &mut Findings) {
        let limits: &[&str] = if self.servers.len() > 1 { &["initLimit", "syncLimit"] } else { &[] };
        for key in ["dataDir"].iter().chain(limits).filter(|key| source.option(key).is_none()) {
            findings.error(source.place(key), format!("`{key}` is not set; ZooKeeper does not start without it"));
        }
        if let (Some(min), Some(max)) = (self.config.min_session_timeout, self.config.max_session_timeout)
            && min > max
        {
            let message = format!("`minSessionTimeout` ({min}) must not be larger than `maxSessionTimeout` ({max})");
            findings.error(source.place("minSessionTimeout"), message);
        }
    }

    fn client_port(&mut self, property: &Property, place: Place<'_>, findings: &mut Findings) {
        match property.value.trim() {
            value if is_number_placeholder(value) => {}
            value => match value.parse() {
                Ok(port) => self.client_ports.push(port),
                Err(_) => findings.invalid(place, &property.key, value, "a port from 0 to 65535"),
            },
        }
    }

    /// Applies one server's `forceSync`. The simulated servers share their settings, so `no` on any counts for all.
    fn force_sync(&mut self, property: &Property, place: Place<'_>, findings: &mut Findings) {
        findings.note(NoteKind::StatesForceSync, place, String::new());
        if self.config.force_sync.0 {
            self.option(property, place, findings);
        }
    }

    fn option(&mut self, property: &Property, place: Place<'_>, findings: &mut Findings) {
        let (key, value) = (property.key.as_str(), property.value.trim());
        match key {
            _ if LOCATIONS.contains(&key) => {}
            "peerType" if value.eq_ignore_ascii_case("observer") => {
                findings.assume(place, "this is an observer's file; using its settings for all ZooKeeper servers");
                findings.unsimulated(place, NotSimulated::new(key, OBSERVERS));
            }
            "peerType" => {}
            _ => {
                // Keys that `QuorumPeerConfig` does not know become system properties with this prefix.
                let known = match accepted::set(place, key, value, |value| self.config.set(key, value), findings) {
                    Err(OptionError::NotModelled(_)) => self.config.set(&format!("zookeeper.{key}"), value),
                    result => result,
                };
                match known {
                    Err(OptionError::Invalid { .. }) if is_number_placeholder(value) => {
                        findings.filled_in(place, key);
                    }
                    result => {
                        let names = ZooKeeperConfig::table();
                        findings.applied(place, result, key, value, names.iter().map(|option| option.name));
                    }
                }
            }
        }
    }

    /// Parses `server.N=host:port:port[:role][;[address:]port]`. Several addresses are separated by `|`.
    fn server(&mut self, id: &str, property: &Property, place: Place<'_>, findings: &mut Findings) {
        let before = findings.errors.len();
        let read = server(id, property, place, findings);
        self.is_damaged |= findings.errors.len() > before;
        let Some(server) = read else { return };
        // Each server's own file lists all of them, and may call itself 0.0.0.0.
        match self.servers.iter_mut().find(|known| known.id == server.id) {
            Some(known) if known.host.is_empty() => known.host = server.host,
            Some(_) => {}
            None => self.servers.push(server),
        }
    }
}

/// Reports the servers that disagree on `forceSync`, or on whether one of them votes.
fn report_disagreements(sources: &[Source], findings: &mut Findings) {
    // A `dynamicConfigFile` has nothing but servers.
    let syncs = |source: &Source| source.option("dataDir").is_some() && source.value(FORCE_SYNC) != Some("no");
    if let Some(weak) = sources.iter().find(|source| source.value(FORCE_SYNC) == Some("no"))
        && sources.iter().any(syncs)
    {
        findings
            .assume(weak.place(FORCE_SYNC), "the ZooKeeper servers differ in `forceSync`; using no for all of them");
    }

    let is_observer = |property: &Property| property.value.to_ascii_lowercase().contains(":observer");
    for source in sources {
        for own in source.options().filter(|property| property.key.starts_with("server.") && is_observer(property)) {
            if sources.iter().filter_map(|other| other.option(&own.key)).any(|other| !is_observer(other)) {
                let problem = format!("the ZooKeeper servers disagree on whether `{}` votes", own.key);
                return findings.unread(source.place(&own.key), Hidden::ENSEMBLE, problem);
            }
        }
    }
}

/// Reports a setting in which a server differs from the first one, whose settings all simulated servers have.
fn report_difference(Property { key, value, .. }: &Property, place: Place<'_>, findings: &mut Findings) {
    if let Some(what) = NotSimulated::of(key, value) {
        findings.unsimulated(place, what);
    } else if zookeeper_variables::is_modelled(key) {
        findings.assume(place, format!("the ZooKeeper servers differ in `{key}`; using the first server's value"));
    } else if !LOCATIONS.contains(&key.as_str()) {
        findings.applied(place, Err(OptionError::NotModelled(key.clone())), key, value, []);
    }
}

fn server(id: &str, property: &Property, place: Place<'_>, findings: &mut Findings) -> Option<Server> {
    let Ok(id) = id.parse() else {
        findings.error(place, format!("`server.{id}`: expected a number, the server's `myid`"));
        return None;
    };
    let value = property.value.trim();
    let (quorum, client) = value.split_once(';').unwrap_or((value, ""));

    // A secure client address may follow the plain one.
    let client = client.split(';').find(|address| !address.trim().is_empty()).unwrap_or_default();
    let first = quorum.split('|').next().unwrap_or_default();
    let (host, rest) = split_host(first);
    let parts: Vec<&str> = rest.split(':').collect();
    let ports =
        parts.iter().take(2).filter(|port| port.trim().parse::<u16>().is_ok() || is_number_placeholder(port)).count();
    if host.is_empty() || ports != 2 || parts.len() > 3 {
        findings.invalid(place, &property.key, value, "host:quorum-port:election-port, such as zk1:2888:3888");
        return None;
    }

    match parts.get(2).map(|role| role.trim().to_ascii_lowercase()).as_deref() {
        None | Some("participant") => {}
        Some("observer") => {
            findings.assume(place, format!("`{}` is an observer and does not vote; skipping it", property.key));
            findings.unsimulated(place, NotSimulated::new(&property.key, OBSERVERS));
            return None;
        }
        Some(role) => {
            findings.invalid(place, &property.key, role, "participant or observer");
            return None;
        }
    }

    let client_port = match client.rsplit(':').next().map(str::trim).filter(|port| !port.is_empty()) {
        None => None,
        Some(port) => match port.parse() {
            Ok(port) => Some(port),
            Err(_) => {
                findings.invalid(place, &property.key, client, "a client port from 0 to 65535 after `;`");
                return None;
            }
        },
    };
    Some(Server {
        id,
        host: address::normal(host),
        client_port,
        file: place.file.to_owned(),
        line: property.line,
        ..Server::default()
    })
}
