//! Sites, hosts and the paths between them.

use faultline_types::id::HostId;
use faultline_types::process::{DiskState, WriteBack};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::netem::Netem;
use crate::scenario::Tcp;

/// A site (data centre or availability zone), as an index into the topology's list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SiteId(pub u16);

/// The sites and hosts of a scenario, and the links between them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Topology {
    /// Site names, indexed by [`SiteId`].
    pub sites: Vec<String>,
    /// Hosts, indexed by [`HostId`].
    pub hosts: Vec<Host>,
    /// The link between two hosts of one site.
    pub lan: Netem,
    /// The link from a host to itself.
    pub loopback: Netem,
    /// Links between sites, one per ordered pair.
    pub links: Vec<Link>,
}

/// A host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Host {
    /// Its name.
    pub name: String,
    /// Its site.
    pub site: SiteId,
    /// Its disk.
    pub disk: Disk,
    /// Its clock.
    pub clock: Clock,
    /// Maximum time that a runnable thread waits for a core; most waits are far shorter. Zero models a host with a core
    /// for every thread.
    pub thread_delay: Span,
    /// TCP settings that override those of the scenario.
    pub tcp: Option<Tcp>,
}

/// One direction of the link between two sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    /// The sender's site.
    pub from: SiteId,
    /// The receiver's site.
    pub to: SiteId,
    /// Delay, loss and other impairments.
    pub netem: Netem,
}

/// A healthy disk. The defaults model a data-centre SSD.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disk {
    /// Latency of an fsync with nothing to write.
    pub fsync: Span,
    /// Mean extra latency of an fsync. The extra latency is uniform between zero and twice this value.
    pub fsync_jitter: Span,
    /// Latency of a zero-length read.
    pub read: Span,
    /// Bytes per second, for both reads and writes.
    pub bandwidth: u64,
    /// Capacity in bytes.
    pub capacity: u64,
    /// Block size in bytes, a power of two from 512 to 65,536. Even the smallest file takes one block.
    #[serde(default = "default_block_size")]
    pub block: u64,
    /// Age at which the kernel has written data back without an fsync; `None` if it never does. Serialized scenarios
    /// that lack the field ran without write-back.
    #[serde(default)]
    pub write_back: Option<Span>,
}

/// Returns the block size for serialized scenarios that lack the field.
fn default_block_size() -> u64 {
    DiskState::BLOCK
}

impl Default for Disk {
    fn default() -> Self {
        Self {
            fsync: Span::from_ms(1),
            fsync_jitter: Span::from_us(500),
            read: Span::from_us(100),
            bandwidth: 1_000_000_000,
            capacity: 10_000_000_000_000,
            block: DiskState::BLOCK,
            write_back: Some(WriteBack::LINUX_AGE),
        }
    }
}

/// Deviation of a host's clock from true time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clock {
    /// Initial wall-clock offset in nanoseconds; positive is ahead.
    pub offset_ns: i64,
    /// Drift of the wall and monotonic clocks in parts per million; positive is fast.
    pub drift_ppm: i32,
    /// Initial value of the monotonic clock (the host's uptime). ZooKeeper aligns its expiry buckets to ticks of this
    /// clock.
    pub uptime: Span,
}

impl Host {
    /// Default [`Host::thread_delay`]: one time slice of the Linux scheduler.
    pub const THREAD_DELAY: Span = Span::from_ms(3);
}

impl Topology {
    /// Default one-way delay within a site.
    pub const LAN_DELAY: Span = Span::from_us(100);
    /// Default loopback delay.
    pub const LOOPBACK_DELAY: Span = Span::from_us(20);

    /// Returns the fault-free link from one host to another, or `None` if a host does not exist or the sites are not
    /// linked.
    pub fn path(&self, from: HostId, to: HostId) -> Option<&Netem> {
        let (a, b) = (self.hosts.get(from.0 as usize)?, self.hosts.get(to.0 as usize)?);
        if from == to {
            Some(&self.loopback)
        } else if a.site == b.site {
            Some(&self.lan)
        } else {
            self.links.iter().find(|link| link.from == a.site && link.to == b.site).map(|link| &link.netem)
        }
    }

    /// The hosts of a site.
    pub fn hosts_of(&self, site: SiteId) -> impl Iterator<Item = HostId> {
        self.host_ids().filter(move |host| self.hosts[host.0 as usize].site == site)
    }

    /// All hosts.
    pub fn host_ids(&self) -> impl Iterator<Item = HostId> {
        (0..self.hosts.len() as u16).map(HostId)
    }

    /// All sites.
    pub fn site_ids(&self) -> impl Iterator<Item = SiteId> + use<> {
        (0..self.sites.len() as u16).map(SiteId)
    }

    /// Looks up a site by name.
    pub fn site(&self, name: &str) -> Option<SiteId> {
        self.sites.iter().position(|site| site == name).map(|index| SiteId(index as u16))
    }

    /// Looks up a host by name.
    pub fn host(&self, name: &str) -> Option<HostId> {
        self.hosts.iter().position(|host| host.name == name).map(|index| HostId(index as u16))
    }

    /// A site's name, `?` if it does not exist.
    pub fn site_name(&self, site: SiteId) -> &str {
        self.sites.get(site.0 as usize).map_or("?", String::as_str)
    }

    /// A host's name, `?` if it does not exist.
    pub fn host_name(&self, host: HostId) -> &str {
        self.hosts.get(host.0 as usize).map_or("?", |host| host.name.as_str())
    }

    /// The name of a host's site, `?` if it does not exist.
    pub fn site_name_of(&self, host: HostId) -> &str {
        self.hosts.get(host.0 as usize).map_or("?", |host| self.site_name(host.site))
    }
}
