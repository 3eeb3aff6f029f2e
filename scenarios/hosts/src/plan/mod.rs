//! From a schedule and an inventory to steps for each host: a pure function.
//!
//! [`compile()`] decides what is done where, and refuses what a host cannot do. `cut`, `line` and `server` know the kinds of
//! faults; a [`Step`] is one change with what takes it back. [`script`](super::script) prints them.

mod cast;
mod compile;
mod cut;
mod line;
mod netem;
mod server;

use faultline_types::id::FaultId;
use faultline_types::time::Span;
use serde::Serialize;

use super::inventory::RealHost;

pub use cast::role;
pub use compile::{Purpose, address_variable, compile_for};
pub use compile::{check_hosts, compile};

/// What a schedule comes to on real hosts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The scenario's name.
    pub scenario: String,
    /// The hosts that have something to do, in the order of the inventory.
    pub hosts: Vec<HostPlan>,
    /// Faults that have no counterpart, or only one that could do harm.
    pub refused: Vec<Refusal>,
    /// What goes otherwise than in a simulation.
    pub remarks: Vec<String>,
    /// When the last step is taken back, since the beginning.
    pub end: Span,
}

/// What one host does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostPlan {
    /// Which.
    pub host: RealHost,
    /// By ascending beginning. A step's number is its position, from 1.
    pub steps: Vec<Step>,
}

/// A fault that is left out, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Refusal {
    /// Its id in the schedule.
    pub fault: FaultId,
    /// What it would do.
    pub text: String,
    /// Why it is not done, and what would come near.
    pub reason: String,
}

/// A change of a host, and what takes it back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Step {
    /// When it is made, since the beginning.
    pub at: Span,
    /// When it is taken back.
    pub until: Span,
    /// The faults that it is a part of.
    pub faults: Vec<FaultId>,
    /// What it is for.
    pub text: String,
    /// It is made only if all of these fill their roles when the fault begins.
    pub only_if: Vec<Holder>,
    /// What is done.
    pub deed: Deed,
}

/// Somebody in a role.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Holder {
    /// `controller`, `zk-leader` or `leader-of-topic-0-3`.
    pub role: String,
    /// The process, as the scenario calls it.
    pub process: String,
}

impl std::fmt::Display for Holder {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}={}", self.role, self.process)
    }
}

/// What is done to a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Deed {
    /// nftables handles packets that come in.
    Filter {
        /// Rules without the name of their chain.
        rules: Vec<String>,
        /// Addresses from which nothing new is heard any more.
        silences: Vec<String>,
    },
    /// tc handles packets that go out.
    Shape {
        /// netem's arguments.
        netem: String,
        /// Which packets: for each a protocol and the arguments of u32.
        matches: Vec<(&'static str, String)>,
    },
    /// There is no route there.
    LoseRoutes {
        /// `blackhole`, `unreachable` or `prohibit`.
        kind: &'static str,
        /// Prefixes.
        to: Vec<String>,
    },
    /// Open connections get RST, once: filters of `ss`.
    Reset(Vec<String>),
    /// A process gets SIGKILL, and is started again at the end.
    Kill {
        /// Its name.
        process: String,
    },
    /// A process gets SIGTERM, and SIGKILL if it has not ended in time.
    Stop {
        /// Its name.
        process: String,
        /// Seconds that it has.
        grace: u64,
        /// Seconds after which it is started again; without them, at the end.
        again: Option<u64>,
    },
    /// A process stands still.
    Pause {
        /// Its name.
        process: String,
    },
    /// A file takes the room on a disk.
    Fill {
        /// Where.
        directory: String,
        /// Bytes left.
        leave: u64,
    },
    /// A process reads and writes no faster than `io.max` of its cgroup says.
    LimitDisk {
        /// Its name.
        process: String,
        /// A directory on the disk.
        directory: String,
        /// As in that file: `rbps=1000000 wiops=10`.
        bounds: String,
    },
    /// The clock jumps, and back at the end.
    MoveClock {
        /// Nanoseconds; positive is into the future.
        by_ns: i64,
    },
}
