//! The parts that all rigs share. Every lab ran on one machine, with a network namespace for each host.

use faultline_scenario::Scenario;
use faultline_scenario::cluster::Cluster;
use faultline_scenario::expect::Expect;
use faultline_scenario::fault::Place;
use faultline_scenario::monitoring::Monitoring;
use faultline_scenario::netem::Netem;
use faultline_scenario::scenario::{Phases, Restart, Rollback, Tcp};
use faultline_scenario::topology::{Disk, Host, Link, SiteId, Topology};
use faultline_scenario::units::Share;
use faultline_scenario::workload::Workload;
use faultline_types::id::{ClusterId, HostId};
use faultline_types::time::Span;

/// The intended leader is started first; the others this much later.
pub(super) const HEAD_START: Span = Span::from_secs(4);
/// Range of process startup times: a JVM loading on a shared machine.
pub(super) const START_UP: (Span, Span) = (Span::from_ms(1_000), Span::from_ms(3_000));
/// One-way latency between two network namespaces on one machine.
pub(super) const BRIDGE: Span = Span::from_us(50);
/// The rig kept its data on tmpfs.
pub(super) const RAM_DISK: Disk = Disk {
    fsync: Span::from_us(20),
    fsync_jitter: Span::from_us(10),
    read: Span::from_us(10),
    bandwidth: 1_000_000_000,
    capacity: 100_000_000_000,
    block: 4_096,
    write_back: None,
};
/// The sites of a rig that has two.
pub(super) const SITES: [Place; 2] = [Place::Site(SiteId(0)), Place::Site(SiteId(1))];

/// Parses the rig of `case`, and gives it the lab's disks.
pub(super) fn parse(case: &str, yaml: &str) -> Result<Scenario, String> {
    let mut scenario = Scenario::parse("rig.yaml", yaml)
        .map_err(|errors| errors.first().map_or_else(String::new, ToString::to_string))?;
    for host in &mut scenario.topology.hosts {
        host.disk = RAM_DISK;
    }
    Ok(as_rig(case, scenario))
}

/// Assembles the rig of `case`, without faults and without a supervisor.
pub(super) fn assemble(case: &str, topology: Topology, cluster: Cluster, workload: Workload) -> Scenario {
    let scenario = Scenario {
        name: "rig".to_owned(),
        description: String::new(),
        topology,
        cluster,
        workload,
        supervisor: Restart::Never,
        start_up: START_UP,
        broker_start_up: None,
        tcp: Tcp::default(),
        phases: Phases::default(),
        faults: Vec::new(),
        chaos: None,
        expect: Expect::default(),
        monitoring: Monitoring::default(),
        rollback: Rollback::default(),
        demonstrates: None,
        not_simulated: Vec::new(),
        cluster_id: ClusterId::default(),
        cluster_name: String::new(),
        others: Vec::new(),
        mirrors: Vec::new(),
        applications: None,
        guests: Default::default(),
    };
    as_rig(case, scenario)
}

/// Describes a scenario as the rig of `case`, and removes its expectations and its metrics scrapers.
fn as_rig(case: &str, scenario: Scenario) -> Scenario {
    let monitoring = Monitoring { hosts: Some(Vec::new()), ..Monitoring::default() };
    let description = format!("The rig of the measured case {case}.");
    Scenario { description, expect: Expect::default(), monitoring, ..scenario }
}

/// Returns two sites that `wan` connects. `lan` is the one-way latency within a site.
pub(super) fn two_sites(names: [&str; 2], hosts: Vec<Host>, lan: Span, wan: &Netem) -> Topology {
    let link = |from, to| Link { from: SiteId(from), to: SiteId(to), netem: wan.clone() };
    Topology {
        sites: names.map(str::to_lowercase).into(),
        hosts,
        lan: Netem::delay(lan),
        loopback: Netem::delay(Topology::LOOPBACK_DELAY),
        links: vec![link(0, 1), link(1, 0)],
    }
}

pub(super) fn no_workload() -> Workload {
    Workload {
        topics: 0,
        partitions: 0,
        replication_factor: 0,
        records_per_second: 0,
        bursts: None,
        record_size: 1,
        end_offsets_every: None,
        skew: Share::NONE,
        auto_create_topics: false,
        stands_by: false,
        admin: HostId(0),
        producers: Vec::new(),
        consumers: Vec::new(),
        sessions: Vec::new(),
        named_topics: Vec::new(),
    }
}
