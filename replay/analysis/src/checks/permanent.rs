//! Translates permanent faults into their effect on a cluster.

use faultline_invariants::{Damage, Impairment};
use faultline_scenario::deployment::{Deployment, Process};
use faultline_scenario::fault::{Fault, Mode, Ports};
use faultline_scenario::netem::{Correlated, Loss};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::Share;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{FaultId, HostId, ProcessId};
use faultline_types::observation::{FaultScope, Observation};

use super::pace::Load;

/// The effect of a permanent fault.
#[derive(Clone, Debug)]
pub(super) enum Effect {
    Damage(Damage),
    Impairment(Impairment),
}

/// The permanent faults of a schedule, and the processes to consider when assessing their effect.
#[derive(Clone, Debug)]
pub(super) struct PermanentFaults {
    faults: ChunkedMap<FaultId, Fault>,
    processes: Vec<(ProcessId, HostId)>,
    load: Load,
}

impl PermanentFaults {
    /// Creates an empty set. Only processes that the predicate `concerns` accepts are considered.
    pub(super) fn new(deployment: &Deployment, load: Load, concerns: impl Fn(&Process) -> bool) -> Self {
        let processes = deployment.processes.iter().filter(|process| concerns(process));
        Self {
            load,
            faults: ChunkedMap::new(),
            processes: processes.map(|process| (process.id, process.host)).collect(),
        }
    }

    pub(super) fn set_schedule(&mut self, schedule: &Schedule) {
        let permanent = schedule.faults.iter().filter(|timed| timed.is_permanent());
        self.faults = permanent.map(|timed| (timed.id, timed.fault.clone())).collect();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.faults.is_empty()
    }

    /// Returns the fault and its scope if `what` is the beginning of a permanent fault.
    pub(super) fn begun<'a>(&'a self, what: &'a Observation) -> Option<(&'a Fault, &'a FaultScope)> {
        let Observation::FaultBegin { fault, scope, .. } = what else { return None };
        Some((self.faults.get(fault)?, scope))
    }

    /// Returns the effect of a permanent fault; `None` if it is mild or touches none of the processes concerned.
    pub(super) fn effect(&self, fault: &Fault, scope: &FaultScope) -> Option<Effect> {
        let is_used = |host: &HostId| self.processes.iter().any(|(_, own)| own == host);
        let links: Vec<_> = scope.links.iter().copied().filter(|(from, to)| is_used(from) && is_used(to)).collect();
        let hit = self.processes.iter().filter(|(id, host)| scope.processes.contains(id) || scope.hosts.contains(host));
        let hit: Vec<ProcessId> = hit.map(|(id, _)| *id).collect();
        if links.is_empty() && hit.is_empty() || self.load.tolerates(fault) {
            return None;
        }
        Some(match fault {
            Fault::Kill { .. }
            | Fault::Stop { .. }
            | Fault::Pause { .. }
            | Fault::LoseDisk { .. }
            | Fault::HostCrash { .. } => Effect::Damage(Damage::Stopped(hit)),
            _ if blocks_all_packets(fault) => Effect::Damage(Damage::Severed(links)),
            Fault::Dns { name, .. } => {
                let links = scope.hosts.iter().map(|host| (*host, *name)).collect();
                Effect::Impairment(Impairment { processes: Vec::new(), links })
            }
            _ => Effect::Impairment(Impairment { processes: hit, links }),
        })
    }
}

/// Returns whether no packet passes the links of a fault. One that stops only new connections leaves a server working
/// over those that it has, so that server is not lost.
fn blocks_all_packets(fault: &Fault) -> bool {
    if fault.route().is_some_and(|route| route.ports != Ports::default()) {
        return false;
    }

    match fault {
        Fault::Cut { mode, .. } | Fault::Partition { mode, .. } => matches!(mode, Mode::Silent | Mode::Reset),
        Fault::RouteLost { .. } | Fault::LinkDown { .. } => true,
        Fault::FlowLoss { flows, packets, .. } => *flows == Share::ALL && *packets == Share::ALL,
        Fault::Impair { netem, .. } => {
            let all = Correlated::independent(Share::ALL);
            netem.loss == Loss::Random(all) || netem.corrupt == all
        }
        _ => false,
    }
}

/// Returns, for each broker in ZooKeeper mode, its process and the servers in its `zookeeper.connect`.
pub(super) fn connect_strings(
    scenario: &faultline_scenario::Scenario,
    deployment: &Deployment,
) -> Vec<(ProcessId, Vec<ProcessId>)> {
    let brokers = scenario.cluster.kafka.brokers.iter().filter(|broker| !broker.zookeeper_connect.is_empty());
    let servers = |sids: &[_]| sids.iter().filter_map(|sid| deployment.zookeeper(*sid)).collect();
    brokers.filter_map(|broker| Some((deployment.broker(broker.id)?, servers(&broker.zookeeper_connect)))).collect()
}
