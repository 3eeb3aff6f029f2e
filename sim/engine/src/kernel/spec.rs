//! The specification of a simulation.

use faultline_types::id::HostId;
use faultline_types::time::{Instant, Span};

use crate::clock::ClockProfile;
use crate::disk::DiskProfile;
use crate::net::tcp::TcpConfig;
use crate::net::topology::SiteGraph;

/// All inputs that determine a run, apart from external operations.
#[derive(Clone, Debug)]
pub struct SimulationSpec<P> {
    /// Seed of all RNG streams.
    pub seed: u64,
    /// The sites and the links between them. Sites are numbered by their node index, from 0 without gaps.
    pub sites: SiteGraph,
    /// Packet latency within one host.
    pub loopback: Span,
    /// TCP settings of hosts without their own.
    pub tcp: TcpConfig,
    /// The hosts, by [`HostId`].
    pub hosts: Vec<HostSpec>,
    /// The processes, by [`faultline_types::id::ProcessId`].
    pub processes: Vec<ProcessSpec<P>>,
}

/// A host.
#[derive(Clone, Copy, Debug, Default)]
pub struct HostSpec {
    /// Key of the RNG streams of the host and its links, such as [`faultline_types::random::named`] derives from a
    /// name. `None` uses the host's index. Must be unique among hosts.
    pub stream: Option<u64>,
    /// The host's site.
    pub site: u16,
    /// Its disk.
    pub disk: DiskProfile,
    /// Its clock.
    pub clock: ClockProfile,
    /// Maximum scheduling delay of a runnable thread ([`faultline_types::random::Random::wait`]).
    pub thread_delay: Span,
    /// TCP settings that override the simulation's.
    pub tcp: Option<TcpConfig>,
}

/// A process.
#[derive(Clone, Debug)]
pub struct ProcessSpec<P> {
    /// Key of the process's RNG streams, as for hosts. Must be unique among processes.
    pub stream: Option<u64>,
    /// The process's state before its first start.
    pub process: P,
    /// The host that it runs on.
    pub host: HostId,
    /// The supervisor's policy when it exits.
    pub restart: RestartPolicy,
    /// Time of the first start; [`Instant::MAX`] if it must be started explicitly.
    pub start_at: Instant,
    /// Minimum and maximum start-up time of every later start, uniformly distributed.
    pub start_up: (Span, Span),
}

/// The supervisor's policy when a process exits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RestartPolicy {
    /// Restart it after this delay.
    After(Span),
    /// Do not restart it.
    Never,
}

impl Default for RestartPolicy {
    /// Restarts after 5 s, like the systemd unit files of Kafka and ZooKeeper packages (`RestartSec=5`).
    fn default() -> Self {
        Self::After(Span::from_secs(5))
    }
}

/// Loopback latency of an idle machine.
pub const LOOPBACK: Span = Span::from_us(20);
