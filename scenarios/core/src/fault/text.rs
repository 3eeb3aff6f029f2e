//! Human-readable descriptions of faults.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;

use super::{DiskOps, DnsAnswer, Errno, Fault, HostSelector, Mode, Place, Ports, ProcessSelector, Route, Unsynced};
use crate::deployment::Deployment;
use crate::scenario::Scenario;
use crate::units::{Share, display_signed_span, say_span, show_rate_of_bytes};

impl Route {
    pub(super) fn text(&self, names: &Names<'_>) -> String {
        let from = names.places_text(&self.from);
        let to = if self.to.is_empty() { "all others".to_owned() } else { names.places_text(&self.to) };
        format!("{from} {} {to}{}", if self.both_ways { "<->" } else { "->" }, self.ports.text())
    }
}

impl Ports {
    /// Returns a suffix such as `, port 9092`; empty if all ports match.
    fn text(&self) -> String {
        let list = |ports: &[faultline_types::id::Port]| {
            ports.iter().map(|port| port.0.to_string()).collect::<Vec<_>>().join("+")
        };
        match (self.src.is_empty(), self.dst.is_empty()) {
            (true, true) => String::new(),
            (false, false) if self.src == self.dst => format!(", port {}", list(&self.src)),
            (false, false) => format!(", from port {} and to port {}", list(&self.src), list(&self.dst)),
            (false, true) => format!(", from port {}", list(&self.src)),
            (true, false) => format!(", to port {}", list(&self.dst)),
        }
    }
}

impl Mode {
    /// Returns a suffix such as ` (new connections refused)`; empty for a silent cut.
    pub(super) fn text(self) -> &'static str {
        match self {
            Self::Silent => "",
            Self::Reset => " (answered by RST)",
            Self::Refuse => " (new connections refused)",
            Self::NewOnly => " (new connections only)",
        }
    }
}

impl Unsynced {
    pub(super) fn text(self) -> &'static str {
        match self {
            Self::Torn => "",
            Self::Lose => ", unflushed data lost",
            Self::Keep => ", unflushed data kept",
        }
    }
}

impl Fault {
    /// Returns a one-line description, such as `cut london <-> frankfurt`.
    pub fn text(&self, scenario: &Scenario) -> String {
        let deployment = scenario.deployment();
        self.describe(&Names { scenario, deployment: &deployment })
    }
}

pub(super) fn groups(groups: &[Vec<Place>], names: &Names<'_>) -> String {
    groups.iter().map(|group| names.places_text(group)).collect::<Vec<_>>().join(" | ")
}

pub(super) fn answer(answer: DnsAnswer, names: &Names<'_>) -> String {
    match answer {
        DnsAnswer::Host(other) => format!("the address of {}", names.of_host(other)),
        DnsAnswer::Error => "an error".to_owned(),
        DnsAnswer::Timeout => "no answer".to_owned(),
        DnsAnswer::Stale => "a stale address".to_owned(),
    }
}

pub(super) fn restart(process: &str, grace: Span, delay: Span) -> String {
    format!("restart {process} (SIGTERM, SIGKILL after {}; down for {})", say_span(grace), say_span(delay))
}

pub(super) fn fail_over(first: Span, last: Span, names: &Names<'_>) -> String {
    let (first, last) = (say_span(first), say_span(last));
    format!("an operator fails over{}; clients start within {first}..{last}", names.to_cluster())
}

pub(super) fn redirect(first: Span, last: Span, names: &Names<'_>) -> String {
    let (first, last) = (say_span(first), say_span(last));
    format!("the clients' DNS name switches{}; caches expire within {first}..{last}", names.to_cluster())
}

pub(super) fn fail_back(first: Span, last: Span, names: &Names<'_>) -> String {
    let (first, last) = (say_span(first), say_span(last));
    format!(
        "an operator moves the clients back{}; they start within {first}..{last} after the mirrors catch up",
        names.to_cluster()
    )
}

pub(super) fn slow_disk(host: &str, read: Span, sync: Span) -> String {
    if read == sync {
        return format!("slow disk of {host}: +{}", say_span(read));
    }
    format!("slow disk of {host}: read +{}, sync +{}", say_span(read), say_span(sync))
}

pub(super) fn disk_rate(host: &str, read: Option<u64>, write: Option<u64>, iops: Option<u32>) -> String {
    let rate = |name: &str, rate: Option<u64>| rate.map(|rate| format!("{name} {}", show_rate_of_bytes(rate)));
    let parts = [rate("read", read), rate("write", write), iops.map(|iops| format!("{iops} iops"))];
    format!("disk of {host} limited: {}", parts.into_iter().flatten().collect::<Vec<_>>().join(", "))
}

pub(super) fn fail_disk(host: &str, dir: Option<&str>, errno: Errno, ops: DiskOps, share: Share) -> String {
    if let Some(dir) = dir {
        return format!("failing {dir} of {host}");
    }
    if (errno, ops, share) == (Errno::Io, DiskOps::ALL, Share::ALL) {
        return format!("failing disk of {host}");
    }
    let share = if share == Share::ALL { String::new() } else { format!("{share} of ") };
    format!("failing disk of {host}: {} on {share}{}", errno.word(), ops.words().join("+"))
}

pub(super) fn clock_strobe(host: &str, by_ns: i64, period: Span) -> String {
    format!("clock of {host} jumps by {} and back every {}", display_signed_span(by_ns), say_span(period))
}

pub(super) fn reconfigure(servers: &[Sid], names: &Names<'_>) -> String {
    let servers: Vec<String> = servers.iter().map(|sid| names.in_cluster(format!("zk{sid}"))).collect();
    format!("reconfigure {} as a separate ensemble", servers.join("+"))
}

/// Formats selectors with the names that scenario files use.
pub(crate) struct Names<'a> {
    pub(crate) scenario: &'a Scenario,
    pub(crate) deployment: &'a Deployment,
}

impl Names<'_> {
    pub(crate) fn process(&self, selector: ProcessSelector) -> String {
        let own = match selector {
            ProcessSelector::Process(process) => return self.deployment.name(process).to_owned(),
            ProcessSelector::Broker(broker) => format!("broker{broker}"),
            ProcessSelector::ZooKeeper(sid) => format!("zk{sid}"),
            ProcessSelector::Role(role) => (*self.deployment.roles().get(usize::from(role)).unwrap_or(&"?")).to_owned(),
            ProcessSelector::Controller => "controller".to_owned(),
            ProcessSelector::ZooKeeperLeader => "zk-leader".to_owned(),
            ProcessSelector::LeaderOf(partition) => {
                let known = partition.topic.is_internal().then(|| self.scenario.coordinated(self.deployment));
                match known.into_iter().flatten().find(|(_, own)| *own == partition) {
                    Some((name, _)) => format!("coordinator-of {name}"),
                    None => format!("leader-of {}", self.scenario.workload.partition_name(partition)),
                }
            }
        };
        self.in_cluster(own)
    }

    /// Returns a suffix such as ` of east`; empty if there is only one cluster.
    pub(super) fn of_cluster(&self) -> String {
        let cluster = &self.scenario.cluster_name;
        if cluster.is_empty() { String::new() } else { format!(" of {cluster}") }
    }

    /// Returns a suffix such as ` to east`; empty if there is only one cluster.
    fn to_cluster(&self) -> String {
        let cluster = &self.scenario.cluster_name;
        if cluster.is_empty() { String::new() } else { format!(" to {cluster}") }
    }

    /// Prefixes a name with the cluster's name, if it has one.
    pub(crate) fn in_cluster(&self, name: String) -> String {
        let cluster = &self.scenario.cluster_name;
        if cluster.is_empty() { name } else { format!("{cluster}.{name}") }
    }

    pub(crate) fn of_host(&self, host: HostId) -> &str {
        self.scenario.topology.host_name(host)
    }

    pub(crate) fn host(&self, selector: HostSelector) -> String {
        match selector {
            HostSelector::Host(host) => self.scenario.topology.host_name(host).to_owned(),
            HostSelector::Of(process) => format!("host-of {}", self.process(process)),
        }
    }

    pub(crate) fn place(&self, place: Place) -> String {
        match place {
            Place::Site(site) => self.scenario.topology.site_name(site).to_owned(),
            Place::Host(host) => self.host(host),
        }
    }

    /// Formats a host for display: `controller's host`.
    pub(super) fn host_text(&self, selector: HostSelector) -> String {
        match selector {
            HostSelector::Host(_) => self.host(selector),
            HostSelector::Of(process) => format!("{}'s host", self.process(process)),
        }
    }

    fn places_text(&self, places: &[Place]) -> String {
        let text = |place: &Place| match *place {
            Place::Site(site) => self.scenario.topology.site_name(site).to_owned(),
            Place::Host(host) => self.host_text(host),
        };
        places.iter().map(text).collect::<Vec<_>>().join("+")
    }
}

/// Describes the stalls of a process's threads. A long list of methods is only counted.
pub(super) fn stall_threads(process: &str, longest: Span, methods: &[String]) -> String {
    let places = match methods.len() {
        0 => String::new(),
        1..=super::FEW_METHODS => format!(" in {}", methods.join(", ")),
        count => format!(" in {count} methods"),
    };
    format!("threads of {process} stall for up to {}{places}", say_span(longest))
}
