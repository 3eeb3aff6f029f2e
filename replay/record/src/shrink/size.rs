//! The size of a case, in the dimensions that shrinking reduces.

use faultline_scenario::Scenario;
use faultline_types::time::Span;

/// The size of a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// Faults of the schedule.
    pub faults: usize,
    /// Hosts.
    pub hosts: usize,
    /// Brokers.
    pub brokers: usize,
    /// ZooKeeper servers.
    pub zookeepers: usize,
    /// KRaft controllers.
    pub controllers: usize,
    /// Producers, consumers, and applications with a ZooKeeper session.
    pub clients: usize,
    /// Partitions of all topics.
    pub partitions: u32,
    /// Replication factor.
    pub replicas: u16,
    /// Records per second.
    pub records_per_second: u32,
    /// Length of the fault phase.
    pub phase: Span,
    /// Total duration of all faults.
    pub faulty: Span,
    /// Settings that are not the default.
    pub settings: usize,
}

impl Size {
    /// The size of a scenario.
    pub fn of(scenario: &Scenario) -> Self {
        let all = scenario.cluster_ids().map(|cluster| Self::of_cluster(&scenario.seen_from(cluster)));
        let add = |a: Self, b: Self| Self {
            brokers: a.brokers + b.brokers,
            zookeepers: a.zookeepers + b.zookeepers,
            controllers: a.controllers + b.controllers,
            clients: a.clients + b.clients,
            partitions: a.partitions + b.partitions,
            replicas: a.replicas.max(b.replicas),
            records_per_second: a.records_per_second + b.records_per_second,
            settings: a.settings + b.settings,
            ..a
        };
        all.reduce(add).expect("a scenario has a cluster")
    }

    /// Returns the size of the current cluster, with the faults and hosts of the whole scenario.
    fn of_cluster(scenario: &Scenario) -> Self {
        let workload = &scenario.workload;
        let consumers: usize = workload.consumers.iter().map(|group| usize::from(group.count)).sum();
        let sessions: usize = workload.sessions.iter().map(|group| usize::from(group.count)).sum();
        Self {
            faults: scenario.faults.len(),
            hosts: scenario.topology.hosts.len(),
            brokers: scenario.cluster.kafka.brokers.len(),
            zookeepers: scenario.cluster.zookeeper.servers.len(),
            controllers: scenario.cluster.kafka.quorum.as_ref().map_or(0, |quorum| quorum.controllers.len()),
            clients: workload.producer_count() as usize + consumers + sessions,
            partitions: workload.partition_count(),
            replicas: workload.replication_factor,
            records_per_second: workload.records_per_second,
            phase: scenario.phases.faults,
            faulty: scenario
                .faults
                .iter()
                .fold(Span::ZERO, |sum, fault| sum + fault.duration.min(scenario.phases.faults)),
            settings: scenario.settings().len(),
        }
    }
}
