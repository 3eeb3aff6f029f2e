//! The scenario's network: a namespace for each host and for each site's router, and a link between every two sites.
//!
//! All names begin with [`PREFIX`], which `run` uses to clean up. The machine's own interfaces are not touched.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};
use models::id::HostId;
use models::time::Span;
use replay::bridge::inventory::{Inside, Inventory, RealHost, Way};
use scenarios::Scenario;
use scenarios::topology::SiteId;

use crate::report;

/// Prefix of every namespace.
pub(crate) const PREFIX: &str = "faultline-lab-";
/// The gateway of every host. Each host has its own link to its router.
const GATEWAY: &str = "169.254.1.1";

/// The hosts and routers that were built.
#[derive(Debug)]
pub(crate) struct Network {
    hosts: Vec<Host>,
    names: Vec<String>,
    sites: Vec<String>,
}

#[derive(Debug)]
struct Host {
    site: SiteId,
    address: String,
}

/// Returns the namespace of a host.
fn host_namespace(host: HostId) -> String {
    format!("{PREFIX}h{}", host.0)
}

impl Network {
    /// Builds the network. The links' sockets go in `work`.
    pub(crate) fn build(scenario: &Scenario, work: &Path) -> Result<Self> {
        let topology = &scenario.topology;
        let sites: Vec<_> = (0..topology.sites.len()).map(|site| format!("{PREFIX}s{site}")).collect();
        let hosts: Vec<_> = (1..)
            .zip(&topology.hosts)
            .map(|(number, host)| Host { site: host.site, address: format!("10.90.{}.{number}", host.site.0 + 1) })
            .collect();
        if hosts.len() > 250 || sites.len() > 250 {
            bail!("`{}` is too large: the lab has addresses for at most 250 hosts and 250 sites", scenario.name);
        }
        let names = topology.hosts.iter().map(|host| host.name.clone()).collect();
        let network = Self { hosts, names, sites };
        for host in topology.host_ids() {
            network.resolve(host, Some)?;
        }
        for namespace in network.sites.iter().cloned().chain(topology.host_ids().map(host_namespace)) {
            ip(&format!("netns add {namespace}"))?;
            ip(&format!("-n {namespace} link set lo up"))?;
        }
        for site in &network.sites {
            inside(site, "sysctl -qw net.ipv4.ip_forward=1")?;
            nft(site, "add table inet lab")?;
        }
        topology.host_ids().try_for_each(|host| network.connect(host))?;
        for link in topology.links.iter().filter(|link| link.from < link.to) {
            network.join(link.from, link.to, link.netem.delay, work)?;
        }
        Ok(network)
    }

    /// Returns the hosts as an inventory for `sim bridge`.
    pub(crate) fn inventory(&self) -> Inventory {
        let host = |((host, name), id): ((&Host, &String), HostId)| RealHost {
            name: name.clone(),
            way: Way { ssh: None, inside: Inside::Netns(host_namespace(id)) },
            addresses: host.address.parse().into_iter().collect(),
            interface: "eth0".to_owned(),
            disk: None,
            ports: Vec::new(),
            processes: Vec::new(),
            observer: None,
        };
        let hosts = self.hosts.iter().zip(&self.names).zip((0..).map(HostId)).map(host).collect();
        Inventory { hosts, ..Inventory::default() }
    }

    /// Returns the address of a host.
    pub(crate) fn address(&self, host: HostId) -> &str {
        &self.hosts[usize::from(host.0)].address
    }

    /// Makes each host name resolve on `host` as `answer` specifies. Names come from a hosts file; there is no DNS
    /// server.
    pub(crate) fn resolve(&self, host: HostId, answer: impl Fn(HostId) -> Option<HostId>) -> Result<()> {
        let folder = PathBuf::from("/etc/netns").join(host_namespace(host));
        fs::create_dir_all(&folder).with_context(|| folder.display().to_string())?;
        let mut names = "127.0.0.1 localhost\n".to_owned();
        for (other, name) in (0..).map(HostId).zip(&self.names) {
            if let Some(answer) = answer(other) {
                names += &format!("{} {name}\n", self.address(answer));
            }
        }
        // Write in place, because running processes have this file bind-mounted.
        fs::write(folder.join("hosts"), names)?;
        fs::write(folder.join("nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files\n")?;
        Ok(())
    }

    /// Links a host to its site's router, so that a rule on the router can isolate it.
    fn connect(&self, host: HostId) -> Result<()> {
        let Host { site, address } = &self.hosts[usize::from(host.0)];
        let (router, namespace, line) =
            (&self.sites[usize::from(site.0)], host_namespace(host), format!("h{}", host.0));
        ip(&format!("-n {router} link add {line} type veth peer name eth0 netns {namespace}"))?;
        ip(&format!("-n {router} addr add {GATEWAY}/32 dev {line}"))?;
        ip(&format!("-n {router} link set {line} up"))?;
        ip(&format!("-n {router} route add {address}/32 dev {line}"))?;
        ip(&format!("-n {namespace} addr add {address}/32 dev eth0"))?;
        ip(&format!("-n {namespace} link set eth0 up"))?;
        ip(&format!("-n {namespace} route add {GATEWAY}/32 dev eth0"))?;
        ip(&format!("-n {namespace} route add default via {GATEWAY} src {address}"))
    }

    /// Links two routers, with a one-way `delay` if this machine supports it.
    fn join(&self, a: SiteId, b: SiteId, delay: Span, work: &Path) -> Result<()> {
        let line = format!("w{}x{}", a.0, b.0);
        let ends = [(a, b, 1), (b, a, 2)];
        let [here, there] = [a, b].map(|site| &self.sites[usize::from(site.0)]);
        ip(&format!("-n {here} link add {line} type veth peer name {line} netns {there}"))?;
        let late = delay.as_ns().div_ceil(1_000);
        let delays = |site: &String| {
            inside(site, &format!("tc qdisc add dev {line} root netem delay {late}us limit 100000")).is_ok()
        };
        if delay > Span::ZERO && !(delays(here) && delays(there)) {
            ip(&format!("-n {here} link del {line}"))?;
            if !delay_by_wire(&line, [here, there], delay, work)? {
                report(
                    "this kernel lacks sch_netem, and vde's wirefilter is not installed: links between sites \
                     have no delay",
                );
                ip(&format!("-n {here} link add {line} type veth peer name {line} netns {there}"))?;
            }
        }
        for (site, other, end) in ends {
            let router = &self.sites[usize::from(site.0)];
            let (own, peer) =
                (format!("10.91.{}.{end}", a.0 * 16 + b.0), format!("10.91.{}.{}", a.0 * 16 + b.0, 3 - end));
            ip(&format!("-n {router} addr add {own} peer {peer} dev {line}"))?;
            ip(&format!("-n {router} link set {line} up"))?;
            ip(&format!("-n {router} route add 10.90.{}.0/24 via {peer}", other.0 + 1))?;
        }
        Ok(())
    }

    /// Returns a command that runs inside a host.
    pub(crate) fn command(&self, host: HostId, program: &str) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &host_namespace(host), program]);
        command
    }

    /// Silently drops all packets between these directed pairs of hosts, until [`Network::heal`] is called with the
    /// same arguments.
    pub(crate) fn cut(&self, number: u32, links: &[(HostId, HostId)]) -> Result<()> {
        for (site, links) in self.by_site(links) {
            let pair = |(from, to): &(HostId, HostId)| format!("{} . {}", self.address(*from), self.address(*to));
            let pairs = links.iter().map(pair).collect::<Vec<_>>().join(", ");
            // One transaction, so that the cut begins for all of them at once.
            let chain = format!("inet lab cut{number}");
            nft(
                site,
                &format!(
                    "add chain {chain} {{ type filter hook forward priority 0; }}; \
                     add rule {chain} ip saddr . ip daddr {{ {pairs} }} drop"
                ),
            )?;
        }
        Ok(())
    }

    /// Ends a cut.
    pub(crate) fn heal(&self, number: u32, links: &[(HostId, HostId)]) -> Result<()> {
        for site in self.by_site(links).into_keys() {
            let chain = format!("inet lab cut{number}");
            nft(site, &format!("flush chain {chain}; delete chain {chain}"))?;
        }
        Ok(())
    }

    /// Groups directed pairs of hosts by the sender's router.
    fn by_site(&self, links: &[(HostId, HostId)]) -> BTreeMap<&str, Vec<(HostId, HostId)>> {
        let mut sites: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for link in links {
            let site = self.hosts[usize::from(link.0.0)].site;
            sites.entry(&self.sites[usize::from(site.0)]).or_default().push(*link);
        }
        sites
    }
}

/// Joins two namespaces with vde's `wirefilter`, which delays packets in user space. Returns false if it is not
/// installed.
fn delay_by_wire(line: &str, ends: [&String; 2], delay: Span, work: &Path) -> Result<bool> {
    let found =
        |program: &str| Command::new("which").arg(program).stdout(Stdio::null()).status().is_ok_and(|it| it.success());
    if !found("wirefilter") || !found("vde_switch") {
        return Ok(false);
    }
    let sockets = ends.map(|end| work.join(format!("{line}-{end}")));
    for (end, socket) in ends.iter().zip(&sockets) {
        inside(end, &format!("vde_switch -d -s {} -tap {line}", socket.display()))?;
    }
    let [a, b] = sockets.map(|socket| socket.display().to_string());
    inside(ends[0], &format!("wirefilter --daemon -v {a}:{b} -d {}", delay.as_ms()))?;
    Ok(true)
}

fn ip(arguments: &str) -> Result<()> {
    run_checked(Command::new("ip").args(arguments.split(' ')))
}

fn inside(namespace: &str, command: &str) -> Result<()> {
    run_checked(Command::new("ip").args(["netns", "exec", namespace]).args(command.split(' ')))
}

fn nft(namespace: &str, rules: &str) -> Result<()> {
    run_checked(Command::new("ip").args(["netns", "exec", namespace, "nft", rules]))
}

fn run_checked(command: &mut Command) -> Result<()> {
    let done = command.stdin(Stdio::null()).output().with_context(|| format!("{command:?}"))?;
    if !done.status.success() {
        bail!("{command:?}: {}", String::from_utf8_lossy(&done.stderr).trim());
    }
    Ok(())
}
