//! Workloads for the criterion benches, and the other engines that ours is compared with.
//!
//! | bench | group | workload | an element is |
//! |---|---|---|---|
//! | `engine` | `w1-30s` | a tenth of [`w1`] on our engine, turmoil and nexosim | a delivered message |
//! | `engine` | `w1` | the whole of [`w1`] on our engine | a delivered message |
//! | `queues` | `hold` | each event queue alone: an event out, one in, some cancelled | an event |
//! | `queues` | `w1-30s` | a tenth of [`w1`] with each event queue | a delivered message |
//! | `cluster` | `zookeeper-30s` | the [`ensemble`] alone, 30 virtual seconds | an input given to a process |
//! | `cluster` | `stretch-cluster-60s` | that scenario, seed 7, with invariants, 60 virtual seconds | the same |
//! | `forks` | `w1-forks` | [`w1`] at 200 s: a clone, and a clone that runs for 100 virtual ms | a fork |
//! | `forks` | `stretch-cluster-forks` | the same for that scenario, with 100 and with 10 partitions | a fork |
//! | `travel` | `five-minutes` | jumps within a recorded run of `stretch-cluster`, and clones of it | |
//! | `serve` | | 20,000 records/s through `sim serve`, over 200 connections, for 30 s | |
//!
//! In `w1-30s`, our engine runs over datagrams and over streams, and turmoil over UDP.
//!
//! ```text
//! cargo bench -p benches                                   # everything
//! cargo bench -p benches --bench engine -- w1-30s          # side by side
//! cargo bench -p benches -- --warm-up-time 1 --measurement-time 3
//! cargo test -p benches                                    # check the workloads' counts
//! ```
//!
//! Compare figures only within one group and one invocation, since machines and their load differ. Each workload is
//! run once and checked against its expected counts before it is timed.

pub mod ensemble;
pub mod w1;

use std::sync::Arc;

use models::id::HostId;
use models::process::Process;
use models::time::Instant;
use sim::kernel::{HostSpec, LOOPBACK, ProcessSpec, RestartPolicy, Simulation, SimulationSpec};
use sim::net::tcp::TcpConfig;
use sim::net::topology::{LinkProfile, Site, SiteGraph};

/// Places each process on a host of its own, which is at the second site if `is_far` holds for its id.
fn two_sites<P: Process>(
    seed: u64,
    near: LinkProfile,
    far: LinkProfile,
    processes: Vec<P>,
    is_far: fn(u16) -> bool,
) -> Simulation<P> {
    let count = processes.len() as u16;
    let mut sites = SiteGraph::new();
    let [a, b] = ["a", "b"].map(|name| sites.add_node(Site { name: Arc::from(name), inside: near }));
    sites.add_edge(a, b, far);
    sites.add_edge(b, a, far);
    Simulation::new(SimulationSpec {
        seed,
        sites,
        loopback: LOOPBACK,
        tcp: TcpConfig::default(),
        hosts: (0..count).map(|id| HostSpec { site: u16::from(is_far(id)), ..HostSpec::default() }).collect(),
        processes: (0..count)
            .zip(processes)
            .map(|(id, process)| ProcessSpec {
                stream: None,
                process,
                host: HostId(id),
                restart: RestartPolicy::default(),
                start_at: Instant::ZERO,
                start_up: Default::default(),
            })
            .collect(),
    })
}
